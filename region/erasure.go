package region

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// ErrErased rejects a write to a key that is being erased. Nothing was written.
var ErrErased = errors.New("the key is being erased")

// ErrErasureStageChanged rejects work for an erasure that is no longer in the stage that the caller observed.
var ErrErasureStageChanged = fmt.Errorf("%w: the erasure is in another stage, or the database was replaced", ErrUnavailable)

// ErasureStage is the progress of an erasure. An erasure advances when every region has finished the current stage (I17).
type ErasureStage uint8

const (
	StageDeleting ErasureStage = iota + 1 // regions reject writes to the erased keys, and delete their records
	StageAgingOut                         // regions wait until retention has removed the erased data from logs, streams and stored responses
	StageErased                           // the erasure is complete; only its ID and the counts of matched records remain
)

// Erasure is the replicated state of a request to erase personal data from all regions. The same type holds an update
// (a step) to that state; Join merges updates in any order. An Erasure is immutable, and nil stands for an unknown
// erasure.
type Erasure struct {
	Stage           ErasureStage        `json:"stage"`
	Subject                             // the keys and prefixes to erase; discarded once the records are deleted
	AffectedEntries crdt.Vector         `json:"traces,omitempty"`   // an upper bound on the log entries that may contain the erased data; set only in StageAgingOut
	StageFinishedIn []crdt.Origin       `json:"finished,omitempty"` // the regions that have finished the current stage, each identified by its log; sorted
	Matched         *ErasureMatchCounts `json:"matched,omitempty"`  // how much data matched when the erasure was requested; nil if an older build has dropped the counts
}

// ErasureMatchCounts counts the records and handles (unique names) that matched an erasure request, or its preview, in the
// region that received the request.
type ErasureMatchCounts struct {
	Records int  `json:"records"`
	Handles int  `json:"handles"`
	More    bool `json:"more,omitempty"` // the count was cut short, so there may be more
	// Unmatched is the number of prefixes and keys that matched no data. It is left at 0 if nothing matched at all, or
	// if counting stopped early.
	Unmatched int `json:"unmatched,omitempty"`
}

// Warning returns a human-readable warning if a prefix or key matched nothing, and otherwise "".
func (m *ErasureMatchCounts) Warning() string {
	const advice = " in the region that received the request, which may lack the latest writes of others. Unless they were deleted before, check the spelling: a prefix ends with /."
	switch {
	case m == nil:
	case *m == ErasureMatchCounts{}:
		return "No record or handle matched" + advice
	case m.Unmatched > 0:
		return fmt.Sprintf("%d of the prefixes and keys matched nothing%s", m.Unmatched, advice)
	}
	return ""
}

// InStage reports whether e is non-nil and in stage s.
func (e *Erasure) InStage(s ErasureStage) bool { return e != nil && e.Stage == s }

// StageFinishedBy reports whether the named region has recorded, in any of its logs, that it finished the current stage.
func (e *Erasure) StageFinishedBy(regionName string) bool {
	return slices.ContainsFunc(e.StageFinishedIn, func(log crdt.Origin) bool { return log.Region == regionName })
}

// Join merges two replicas of an erasure's state. The later stage wins. Within one stage, the progress of both is
// combined.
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
	both := &Erasure{Stage: e.Stage, Subject: e.Subject.Join(f.Subject), StageFinishedIn: slices.Concat(e.StageFinishedIn, f.StageFinishedIn), Matched: cmp.Or(e.Matched, f.Matched)}
	slices.SortFunc(both.StageFinishedIn, crdt.Origin.Compare)
	both.StageFinishedIn = slices.Compact(both.StageFinishedIn)
	if len(e.AffectedEntries)+len(f.AffectedEntries) > 0 {
		both.AffectedEntries = e.AffectedEntries.Clone()
		both.AffectedEntries.Join(f.AffectedEntries)
	}
	return both
}

// WithoutPinnedKeys returns a copy of e without the pinned prefixes and keys, which must not leave this region (I11).
func (e *Erasure) WithoutPinnedKeys(pins Pins) *Erasure {
	shared, isPinned := *e, func(key string) bool { return pins.IsPinned(Profile, key) }
	shared.Prefixes, shared.Keys = slices.DeleteFunc(slices.Clone(e.Prefixes), isPinned), slices.DeleteFunc(slices.Clone(e.Keys), isPinned)
	return &shared
}

// String returns e as JSON, the form used in entries, snapshots and the database.
func (e *Erasure) String() string {
	text, _ := json.Marshal(e) // cannot fail: e contains only strings and numbers
	return string(text)
}

// ParseErasure parses and validates the output of Erasure.String.
func ParseErasure(text string) (*Erasure, error) {
	var e Erasure
	if err := json.Unmarshal([]byte(text), &e); err != nil {
		return nil, err
	}
	if e.Stage < StageDeleting || e.Stage > StageErased || slices.ContainsFunc(e.Prefixes, func(p string) bool { return !IsErasurePrefix(p) }) {
		return nil, errors.New("the erasure has an unknown stage, or a prefix that does not end with a slash")
	}
	return &e, nil
}

// ErasureStatus is the response of GET /erasures/{id}.
type ErasureStatus struct {
	ID       string              `json:"id"`
	Status   string              `json:"status"`              // "waiting" or "done"
	Stage    string              `json:"stage,omitempty"`     // "deleting" or "aging"; empty once the erasure is done
	WaitsFor []string            `json:"waits_for,omitempty"` // the regions that delay the erasure
	Detail   string              `json:"detail,omitempty"`    // a human-readable explanation of the status
	Matched  *ErasureMatchCounts `json:"matched,omitempty"`   // nil if the counts are unknown
	Warning  string              `json:"warning,omitempty"`
}
