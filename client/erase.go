package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Subject is what an erasure takes: 1 to 1,000 prefixes and keys, of at most 64 KiB as JSON. Those that are pinned have one home.
type Subject struct {
	// Prefixes end with a slash. Each takes the records under it, and the handles whose name or claimant is under it, or whose
	// claimant is the prefix without its slash.
	Prefixes []string
	// Keys take the records of all classes that have them, and no handles.
	Keys []string
}

// Erasure says how far an erasure has come.
type Erasure struct {
	ID string `json:"id"`
	// Done says that no table, log, stream or conflict of any region has the subject. Stage, WaitsFor and Detail are then zero.
	Done bool `json:"done"`
	// Stage is "deleting" while regions delete the subject and refuse writes to it, and then "aging" while older log entries
	// and idempotency keys still have it.
	Stage    string   `json:"stage,omitempty"`
	WaitsFor []string `json:"waits_for,omitempty"` // regions
	Detail   string   `json:"detail,omitempty"`    // what is waited for, in words
	// Matched is nil if the count has failed, or if the order or this status comes from build 528b526a.
	Matched *Matched `json:"matched,omitempty"`
	Warning string   `json:"warning,omitempty"` // set if nothing matched
}

// Matched counts what one region stored of a subject when it got the request. An erasure also deletes what only other regions had then.
type Matched struct {
	Records int  `json:"records"`
	Handles int  `json:"handles"`
	More    bool `json:"more,omitempty"` // the count was cut short after a second, so there may be more
	// Unmatched is the number of prefixes and keys that matched nothing, if others did and the count is complete.
	Unmatched int `json:"unmatched,omitempty"`
}

// PreviewErasure counts what Erase would match, and erases nothing. It needs the role operator. The error is ErrOlderBuild if
// no address has a build that can count.
func (c *Client) PreviewErasure(ctx context.Context, subject Subject) (Matched, error) {
	t := &try{request: request.Erase(subject.Prefixes, subject.Keys), keys: slices.Concat(subject.Prefixes, subject.Keys)}
	t.request.Path = request.PreviewPath
	if err := checkNames(t.keys...); err != nil {
		return Matched{}, fmt.Errorf("client: %w", err)
	}
	answer, err := c.do(ctx, t)
	if err != nil {
		return Matched{}, err
	}
	var told Erasure
	if err := json.Unmarshal(answer.Value, &told); err != nil || told.Matched == nil {
		return Matched{}, fmt.Errorf("client: the response is not a preview: %.200q", answer.Value)
	}
	return *told.Matched, nil
}

// Erase orders all regions to erase a subject, and returns the id of the erasure. It needs the role operator. It returns when a
// peer has stored the order, if the world has one. Of the options only With applies.
//
// To order the same twice is harmless, so an order that gets no answer is repeated at the next address. With ErrNotAcknowledged
// the order stands in one region, and the id is returned too. After ErrUnknown no region has told an id: call Erase again.
func (c *Client) Erase(ctx context.Context, subject Subject, changes ...Option) (id string, err error) {
	keys, o := slices.Concat(subject.Prefixes, subject.Keys), options{ack: Peer}
	if c.cfg.Ack == All {
		o.ack = All
	}
	if o = o.changed(changes); o.once != "" || o.aboutRecord() {
		return "", errors.New("client: the options Once, Until, Forever and IfExists are not for erasures")
	}
	if err := checkNames(keys...); err != nil {
		return "", fmt.Errorf("client: %w", err)
	}
	t := &try{request: request.Erase(subject.Prefixes, subject.Keys), keys: keys, anywhere: true}
	if err := o.apply(&t.request); err != nil {
		return "", err
	}
	answer, err := c.do(ctx, t)
	if p := (*Problem)(nil); errors.Is(err, ErrNotAcknowledged) && errors.As(err, &p) {
		return p.ID, err
	}
	if err != nil && t.unknown != nil && !errors.Is(err, ErrUnknown) { // only the repeat was refused
		return "", &unknownError{err}
	}
	e, err := erasureIn(answer, err)
	return e.ID, err
}

// Erasure returns how far an erasure has come. It is ErrNotFound if no region that answers has heard of it.
func (c *Client) Erasure(ctx context.Context, id string) (Erasure, error) {
	return erasureIn(c.do(ctx, &try{request: request.Erasure(id)}))
}

// AwaitErasure asks each second until an erasure is done, a region refuses the question, or ctx ends. That can take a day, so
// Config.Timeout does not bound it, and it goes on while no region answers. Unless changed is nil, it calls it with the first
// status and each one that differs from the last.
func (c *Client) AwaitErasure(ctx context.Context, id string, changed func(Erasure)) error {
	for last := (Erasure{}); ; {
		asking, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
		now, err := c.Erasure(asking, id)
		cancel()
		switch {
		case err != nil && ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, context.DeadlineExceeded):
			now = Erasure{ID: id, Stage: last.Stage, Detail: "No region says how far the erasure has come."}
		case err != nil:
			return err
		}
		if changed != nil && !now.equal(last) {
			changed(now)
		}
		if last = now; now.Done {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

func (e Erasure) equal(f Erasure) bool {
	return e.Done == f.Done && e.Stage == f.Stage && e.Detail == f.Detail && slices.Equal(e.WaitsFor, f.WaitsFor)
}

// erases reports whether the request orders an erasure, or asks about one.
func (t *try) erases() bool { return request.AboutErasure(t.request.Path) }

// readErasure is Request.Read for such a request. The whole body is the answer's value.
func (e *endpoint) readErasure(resp *http.Response, body []byte) (request.Answer, error) {
	answer, err := request.Request{}.Read(resp, body)
	if errors.Is(err, request.Reason("no-route")) {
		err = fmt.Errorf("%w: the region at %s knows no erasures", ErrOlderBuild, e.address)
	} else if errors.Is(err, request.Reason("wrong-method")) {
		err = fmt.Errorf("%w: the region at %s cannot preview an erasure; upgrade it", ErrOlderBuild, e.address)
	}
	answer.Value = body
	return answer, err
}

func erasureIn(answer request.Answer, err error) (Erasure, error) {
	if err != nil {
		return Erasure{}, err
	}
	var told struct {
		Erasure
		Status string `json:"status"`
	}
	if err := json.Unmarshal(answer.Value, &told); err != nil || told.ID == "" {
		return Erasure{}, fmt.Errorf("client: the answer is not about an erasure: %.200q", answer.Value)
	}
	told.Done = told.Status == "done"
	return told.Erasure, nil
}
