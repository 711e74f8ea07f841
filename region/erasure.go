package region

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// ErrErased is the error of a write to what is being erased. Nothing was written.
var ErrErased = errors.New("the key is being erased")

// ErrMovedOn is the error of work for an erasure that is not in the stage which the worker saw.
var ErrMovedOn = fmt.Errorf("%w: the erasure has moved on, or the database was replaced", ErrUnavailable)

// Stage is how far an erasure has come. It moves on when every region has finished the stage (I17).
type Stage uint8

const (
	Deleting Stage = iota + 1 // regions refuse writes to the subject, and delete what they have of it
	Aging                     // logs, streams and answers from before still have it
	Erased                    // only the id and the counts are left
)

// Erasure is the state of an order to erase a subject, or a step of it: regions join steps in any order. It is never changed. nil is
// an erasure that is not known.
type Erasure struct {
	Stage    Stage         `json:"stage"`
	Subject                // while Deleting
	Traces   crdt.Vector   `json:"traces,omitempty"`   // while Aging: covers every entry that may have the subject
	Finished []crdt.Origin `json:"finished,omitempty"` // the logs in which regions have said that they have finished the stage, in order
	Matched  *Matched      `json:"matched,omitempty"`  // set by the order only, and kept in all stages; build 528b526a drops it
}

// Matched counts what one region stored of a subject when it got the order to erase it, or a request for a preview.
type Matched struct {
	Records int  `json:"records"`
	Handles int  `json:"handles"`
	More    bool `json:"more,omitempty"` // the count was cut short, so there may be more
	// Unmatched is the number of prefixes and keys that matched nothing, if others did and the count is complete.
	Unmatched int `json:"unmatched,omitempty"`
}

// Warning returns a text for people if a prefix or key has matched nothing, and otherwise "".
func (m *Matched) Warning() string {
	const advice = " in the region that received the request, which may lack the latest writes of others. Unless they were deleted before, check the spelling: a prefix ends with /."
	switch {
	case m == nil:
	case *m == Matched{}:
		return "No record or handle matched" + advice
	case m.Unmatched > 0:
		return fmt.Sprintf("%d of the prefixes and keys matched nothing%s", m.Unmatched, advice)
	}
	return ""
}

// In reports whether e is known, and in that stage.
func (e *Erasure) In(s Stage) bool { return e != nil && e.Stage == s }

// FinishedBy reports whether one of the logs of a region says that it has finished the stage.
func (e *Erasure) FinishedBy(name string) bool {
	return slices.ContainsFunc(e.Finished, func(log crdt.Origin) bool { return log.Region == name })
}

// Join returns the later of two states, or the union of two of one stage. It keeps the counts of either.
func (e *Erasure) Join(f *Erasure) *Erasure {
	switch {
	case e == nil || f == nil:
		return cmp.Or(e, f)
	case f.Stage > e.Stage:
		return f.Join(e)
	case f.Stage < e.Stage && (e.Matched != nil || f.Matched == nil):
		return e
	case f.Stage < e.Stage:
		f = &Erasure{Matched: f.Matched}
	}
	both := &Erasure{Stage: e.Stage, Subject: e.Subject.Join(f.Subject), Finished: slices.Concat(e.Finished, f.Finished), Matched: cmp.Or(e.Matched, f.Matched)}
	slices.SortFunc(both.Finished, crdt.Origin.Compare)
	both.Finished = slices.Compact(both.Finished)
	if len(e.Traces)+len(f.Traces) > 0 {
		both.Traces = e.Traces.Clone()
		both.Traces.Join(f.Traces)
	}
	return both
}

// Shared returns e without the prefixes and keys that stay in this region (I11).
func (e *Erasure) Shared(pins Pins) *Erasure {
	shared, stays := *e, func(key string) bool { return pins.Keep(Profile, key) }
	shared.Prefixes, shared.Keys = slices.DeleteFunc(slices.Clone(e.Prefixes), stays), slices.DeleteFunc(slices.Clone(e.Keys), stays)
	return &shared
}

// String is e as entries, snapshots and the database have it: JSON.
func (e *Erasure) String() string {
	text, _ := json.Marshal(e) // it has only strings and numbers
	return string(text)
}

// ParseErasure reads what String returns.
func ParseErasure(text string) (*Erasure, error) {
	var e Erasure
	if err := json.Unmarshal([]byte(text), &e); err != nil {
		return nil, err
	}
	if e.Stage < Deleting || e.Stage > Erased || slices.ContainsFunc(e.Prefixes, func(p string) bool { return !IsPrefix(p) }) {
		return nil, errors.New("the erasure has an unknown stage, or a prefix that does not end with a slash")
	}
	return &e, nil
}

// ErasureStatus is the answer of GET /erasures/{id}.
type ErasureStatus struct {
	ID       string   `json:"id"`
	Status   string   `json:"status"`              // "waiting" or "done"
	Stage    string   `json:"stage,omitempty"`     // while it waits: "deleting" or "aging"
	WaitsFor []string `json:"waits_for,omitempty"` // regions
	Detail   string   `json:"detail,omitempty"`    // the same for people
	Matched  *Matched `json:"matched,omitempty"`   // nil if it is not known
	Warning  string   `json:"warning,omitempty"`
}
