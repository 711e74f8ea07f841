package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Batch holds up to 100,000 writes, of 8 MiB in total, for one request. With Session.Do each write succeeds or fails
// independently; with Session.Atomic all succeed or fail together. The zero Batch is empty.
type Batch struct {
	encodedWrites                  bytes.Buffer
	err                            error   // the first error in validating or encoding a write
	nextWriteOptions               options // the options for the next write that is added
	deletingOrExpiringWriteIndexes []int   // ascending indexes of the writes that delete, set an expiry or use IfExists

	keys              []string // the key of each write, for choosing a region; "" for the claim or release of a name
	claimsAndReleases []claimOrRelease
}

// Len returns the number of writes.
func (b *Batch) Len() int { return len(b.keys) }

// Next sets the options Until, Forever or IfExists for the next write that is added to b, and returns b. Options passed
// to Do or Atomic apply to each write that has no options of its own.
//
//	b.Next(client.Until(end)).PutProfile("session:17", user)
func (b *Batch) Next(opts ...Option) *Batch {
	if b.nextWriteOptions = b.nextWriteOptions.with(opts); b.nextWriteOptions.idempotencyKey != "" || b.nextWriteOptions.ack != "" {
		b.recordError(errors.New("the options Once and With are for the whole batch: give them to Do or Atomic"))
	}
	return b
}

func (b *Batch) encodeValue(value any) json.RawMessage {
	text, err := json.Marshal(value)
	b.recordError(err)
	return text
}

// recordError stores err in b.err unless an earlier error is stored.
func (b *Batch) recordError(err error) {
	if err != nil && b.err == nil {
		b.err = fmt.Errorf("client: write %d of the batch: %w", b.Len(), err)
	}
}

func (b *Batch) appendLine(l batchLine) {
	b.recordError(checkUTF8(l.Key, l.Tag))
	if l.Expires = b.nextWriteOptions.expires; b.nextWriteOptions.ifExists {
		l.IfMatch = "*"
	}
	if b.nextWriteOptions.hasExpiryOrIfExists() || strings.HasSuffix(l.Op, deleteOpSuffix) {
		b.deletingOrExpiringWriteIndexes = append(b.deletingOrExpiringWriteIndexes, b.Len())
	}
	if b.keys = append(b.keys, l.Key); l.Op == claimOp || l.Op == releaseOp {
		b.keys[len(b.keys)-1] = ""
	}
	b.nextWriteOptions = options{}
	_ = json.NewEncoder(&b.encodedWrites).Encode(l) // encodeValue has already recorded any encoding error
}

// Result is the result of one write of a batch.
type Result struct {
	Count int64 // the new value of a counter, or the remaining units of a stock record
	Err   error // nil if the write took effect; see the errors of this package

	// Repeated is set if Atomic found that an earlier attempt, whose response was lost, had committed the batch. Count
	// is then unknown, and 0.
	Repeated bool
}

// Do sends the writes of the batch, and returns their results in order. The returned error concerns the whole batch:
// ErrUnknown means that some writes may have taken effect.
//
// If the batch was retried after a lost response, a refused write may have succeeded the first time. Its Result.Err
// then also matches ErrUnknown.
func (s *Session) Do(ctx context.Context, b *Batch, opts ...Option) ([]Result, error) {
	if b.err != nil || b.Len() == 0 {
		return nil, b.err
	}
	if len(b.claimsAndReleases) > 0 {
		return nil, errors.New("client: a batch with Claim or Release is for Atomic, not for Do")
	}
	r := request.Batch(b.encodedWrites.Bytes())
	if len(b.deletingOrExpiringWriteIndexes) > 0 {
		r.MinBatchFormat = format.Deletion
	}
	results, err := s.sendBatch(ctx, r, b.Len(), opts)
	if err == nil {
		s.resendToHomeRegions(ctx, b, results, opts)
	}
	return results, err
}

// resendToHomeRegions retries the writes that were refused because their keys are pinned to another region. It sends
// each write to that region, if the client has an address there, and updates results.
func (s *Session) resendToHomeRegions(ctx context.Context, b *Batch, results []Result, opts []Option) {
	pinned := map[string][]int{} // the indexes of the refused writes, by the region to which their keys are pinned
	for i, r := range results {
		if p := (*Problem)(nil); errors.As(r.Err, &p) && errors.Is(p, ErrPinned) {
			pinned[p.Home] = append(pinned[p.Home], i)
		}
	}
	if len(pinned) == 0 {
		return
	}
	lines := slices.Collect(bytes.Lines(b.encodedWrites.Bytes()))
	for home, indexes := range pinned {
		if !s.client.hasEndpointIn(home) {
			continue
		}
		r := b.requestForSubset(lines, indexes)
		r.Region = home
		there, err := s.sendBatch(ctx, r, len(indexes), opts)
		for n, i := range indexes {
			if results[i].Err = err; n < len(there) {
				results[i] = there[n]
			}
		}
	}
}

// requestForSubset returns a batch request that contains only the writes at the given indexes.
func (b *Batch) requestForSubset(lines [][]byte, indexes []int) request.Request {
	r := request.Batch(nil)
	for _, i := range indexes { // send each write's original index as its id, from which the server derives the write's idempotency key
		r.Body = append(fmt.Appendf(r.Body, `{"id":"%d",`, i), lines[i][1:]...)
		if _, newer := slices.BinarySearch(b.deletingOrExpiringWriteIndexes, i); newer {
			r.MinBatchFormat = format.Deletion
		}
	}
	return r
}

// sendBatch sends the batch request r, which has count writes, and returns their results.
func (s *Session) sendBatch(ctx context.Context, r request.Request, count int, opts []Option) ([]Result, error) {
	t := &call{request: r, keys: []string{routingKeyFromPath(r.Path)}}
	response, err := s.runCall(ctx, t, opts)
	if err != nil {
		return nil, err
	}
	results, err := s.parseResults(response, count)
	for i := range results {
		results[i].Err = t.wrapBatchLineError(results[i].Err)
	}
	return results, err
}

// parseResults parses the response to a batch of count writes.
func (s *Session) parseResults(response request.Response, count int) ([]Result, error) {
	results := make([]Result, 0, count)
	for text := range bytes.Lines(response.NDJSONBody) {
		result, err := s.parseResult(text)
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	if len(results) != count {
		return results, &unknownOutcomeError{errors.New("the response ends before the last write")}
	}
	return results, nil
}

// parseResult parses one line of a batch response, and merges its version vector into the session.
func (s *Session) parseResult(text []byte) (r Result, err error) {
	var line struct {
		request.Problem
		Value  json.RawMessage `json:"value"`
		Vector string          `json:"version_vector"`
	}
	if err := json.Unmarshal(text, &line); err != nil {
		return r, &unknownOutcomeError{fmt.Errorf("read the response: %w", err)}
	}
	s.mergeVector(line.Vector)
	if line.Status >= 400 {
		return Result{Err: &line.Problem}, nil
	}
	value, _ := strconv.ParseInt(string(line.Value), 10, 64) // writes that return no number yield 0
	return Result{Count: cmp.Or(value, line.Left)}, nil
}
