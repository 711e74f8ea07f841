package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

const atomicPath = "/batch?atomic=true"

// Atomic calls Session.Atomic in a new, empty session.
func (c *Client) Atomic(ctx context.Context, b *Batch, opts ...Option) ([]Result, error) {
	return (&Session{client: c, versionVector: crdt.Vector{}}).Atomic(ctx, b, opts...)
}

// Atomic commits all writes of the batch or none, and returns their results in order. In every region the writes become
// visible together. If a write is refused, the error is a *LineError.
//
// The batch may have at most 2,000 writes, of about 500 KiB in total. It must not mix keys that are pinned to different
// regions.
//
// A batch that claims a handle (a unique name) commits at most once across all regions, as long as the handle is not
// released. If such a batch gets no response, it is therefore retried in other regions:
//
//   - If the retry finds the handle held by the batch's own claimant, Atomic succeeds and sets Result.Repeated. So two
//     different batches must not claim the same handle for the same claimant.
//   - Any other refusal of the retry is ErrUnknown, because the earlier attempt may still arrive. The error also
//     matches ErrTaken if another claimant holds the handle.
func (s *Session) Atomic(ctx context.Context, b *Batch, opts ...Option) ([]Result, error) {
	if b.err != nil || b.Len() == 0 {
		return nil, b.err
	}
	r := request.AtomicBatch(b.encodedWrites.Bytes())
	r.MinFormat = max(r.MinFormat, slices.Max(b.formats))
	claims := b.claimsThatPreventDuplicates()
	t := &call{request: r, keys: b.keys, canRetryInAnyRegion: len(claims) > 0, hasConditionalLines: b.conditional}
	response, err := s.runCall(ctx, t, opts)
	if err == nil {
		return s.parseAtomicResults(response, b.outcomes)
	}
	refusal := (*LineError)(nil)
	if errors.As(err, &refusal) && refusal.Line <= b.Len() {
		refusal.Key = b.keyAt(refusal.Line - 1)
	}
	if t.canRetryInAnyRegion && t.unknownOutcomeErr != nil && !errors.Is(err, ErrUnknown) {
		return s.resolveRefusedRetry(t, claims, b.Len(), err)
	}
	return nil, err
}

// parseAtomicResults parses the response to a committed atomic batch. If any write reports
// ErrNotAcknowledged, the whole batch returns that error.
func (s *Session) parseAtomicResults(response request.Response, outcomes []*Outcome) ([]Result, error) {
	results, err := s.parseResults(response, outcomes)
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

// LineError identifies the write that caused an atomic batch to be refused. It wraps the reason.
type LineError struct {
	Line int    // the position of the write in the batch, starting at 1
	Key  string // the key of the write, or the unique name that it claims or releases
	Err  error  // why the write was refused; always a *Problem
}

func (e *LineError) Error() string {
	return fmt.Sprintf("line %d of the batch, for %q: %v", e.Line, e.Key, e.Err)
}

func (e *LineError) Unwrap() error { return e.Err }

// parseAtomicResponse parses the HTTP response to an atomic batch. It returns a *LineError if the response identifies
// the write that was refused.
func parseAtomicResponse(resp *http.Response, body []byte) (request.Response, error) {
	response, err := request.Batch(nil).ParseResponse(resp, body)
	if err == nil {
		return response, nil
	}
	var refused struct{ Line int }
	if json.Unmarshal(body, &refused) == nil && refused.Line > 0 {
		err = &LineError{Line: refused.Line, Err: err}
	}
	if resp.Header.Get("X-Repeated") == "true" {
		err = routerRetryError{err}
	}
	return response, err
}
