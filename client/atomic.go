package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

const atomicPath = "/batch?atomic=true"

// Atomic is Session.Atomic for a user who has seen nothing.
func (c *Client) Atomic(ctx context.Context, b *Batch, changes ...Option) ([]Result, error) {
	return (&Session{client: c, seen: crdt.Vector{}}).Atomic(ctx, b, changes...)
}

// Atomic makes all writes of a batch or none, and returns their results in order. Each region shows them from one moment on.
// The batch has at most 2,000 writes, of about 500 KiB together, and its pinned keys have one home. If a write is refused, the
// error is a *LineError.
//
// A batch that claims a handle happens once in the world, for as long as the handle is not released. So if it gets no answer, it
// is repeated in other regions. A repeat that finds the handle with the batch's own claimant succeeds, with Result.Repeated:
// each claimant must be one that no other batch gives that handle to. Any other refusal of a repeat is ErrUnknown, as the
// earlier attempt may still arrive; it is ErrTaken too if another claimant holds the handle.
func (s *Session) Atomic(ctx context.Context, b *Batch, changes ...Option) ([]Result, error) {
	if b.err != nil || b.count == 0 {
		return nil, b.err
	}
	r := request.Batch(b.lines.Bytes())
	r.Path, r.LineFormat = atomicPath, format.Atomic
	claims := b.claims()
	t := &try{request: r, keys: b.keys, anywhere: len(claims) > 0}
	answer, err := s.run(ctx, t, changes)
	if err == nil {
		return s.atomicResults(answer, b.count)
	}
	refusal := (*LineError)(nil)
	if errors.As(err, &refusal) && refusal.Line <= b.count {
		refusal.Key = b.key(refusal.Line - 1)
	}
	if t.anywhere && t.unknown != nil && !errors.Is(err, ErrUnknown) {
		return s.afterRepeat(t, claims, b.count, err)
	}
	return nil, err
}

// atomicResults reads the answer to a batch that was made. Its writes have one error, if any: too few regions have stored them.
func (s *Session) atomicResults(answer request.Answer, count int) ([]Result, error) {
	results, err := s.results(answer, count)
	if err != nil {
		return nil, err
	}
	for _, r := range results {
		if r.Err != nil {
			return nil, r.Err
		}
	}
	return results, nil
}

// LineError is the error of an atomic batch of which a write was refused. errors.Is and errors.As find the reason as in the error
// of a single write.
type LineError struct {
	Line int    // the place of the write in the batch, from 1
	Key  string // its key, or the name of its handle
	Err  error  // a *Problem
}

func (e *LineError) Error() string {
	return fmt.Sprintf("line %d of the batch, for %q: %v", e.Line, e.Key, e.Err)
}

func (e *LineError) Unwrap() error { return e.Err }

// readAtomic is Request.Read for an atomic batch.
func readAtomic(resp *http.Response, body []byte) (request.Answer, error) {
	answer, err := request.Batch(nil).Read(resp, body)
	if err == nil {
		return answer, nil
	}
	var refused struct{ Line int }
	if json.Unmarshal(body, &refused) == nil && refused.Line > 0 {
		err = &LineError{Line: refused.Line, Err: err}
	}
	if resp.Header.Get("X-Repeated") == "true" {
		err = routersRepeat{err}
	}
	return answer, err
}
