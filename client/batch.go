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
	"github.com/pangea-db/pangea/internal/rawjson"
	"github.com/pangea-db/pangea/internal/request"
)

// Batch holds up to 100,000 writes, of 8 MiB in total, for one request. With Session.Do each write succeeds or fails
// independently; with Session.Atomic all succeed or fail together. The zero Batch is empty.
type Batch struct {
	encodedWrites    bytes.Buffer
	err              error            // the first error in validating or encoding a write
	nextWriteOptions options          // the options for the next write that is added
	formats          []format.Version // for each write, the oldest format that supports it
	outcomes         []*Outcome       // for each write, the argument of Report, or nil
	conditional      bool             // whether any write has IfMatch or IfAbsent

	keys              []string // the key of each write, for choosing a region; "" for the claim or release of a name
	claimsAndReleases []claimOrRelease
}

// Len returns the number of writes.
func (b *Batch) Len() int { return len(b.keys) }

// Next sets an expiry, a condition or Report for the next write that is added to b, and returns b. Options passed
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
	if raw, ok := value.(json.RawMessage); ok && len(raw) > 0 {
		return raw // appendLine validates and compacts it
	}
	text, err := marshal(value)
	b.recordError(err)
	return text
}

func marshal(value any) ([]byte, error) {
	var text bytes.Buffer
	err := rawjson.WriteLine(&text, value)
	return bytes.TrimSpace(text.Bytes()), err
}

// recordError stores err in b.err unless an earlier error is stored.
func (b *Batch) recordError(err error) {
	if err != nil && b.err == nil {
		b.err = fmt.Errorf("client: write %d of the batch: %w", b.Len(), err)
	}
}

func (b *Batch) appendLine(l batchLine) {
	b.recordError(checkUTF8(l.Key, l.Tag))
	o := b.nextWriteOptions
	if l.Expires, l.IfMatch, l.IfNoneMatch = o.expires, o.ifMatch, o.ifNoneMatch; o.ifExists {
		l.IfMatch = cmp.Or(l.IfMatch, "*")
	}
	b.conditional = b.conditional || o.ifMatch != "" || o.ifNoneMatch != ""
	required := o.requiredFormat()
	if strings.HasSuffix(l.Op, expireOpSuffix) || strings.HasSuffix(l.Op, ".set") {
		required = format.Conditional
	} else if strings.HasSuffix(l.Op, deleteOpSuffix) {
		required = max(required, format.Deletion)
	}
	b.recordError(rawjson.WriteLine(&b.encodedWrites, l))
	b.formats, b.outcomes = append(b.formats, required), append(b.outcomes, o.outcome)
	if b.keys = append(b.keys, l.Key); l.Op == claimOp || l.Op == releaseOp {
		b.keys[len(b.keys)-1] = ""
	}
	b.nextWriteOptions = options{}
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
	r := request.Batch(b.encodedWrites.Bytes())
	if r.MinFormat = slices.Max(b.formats); len(b.claimsAndReleases) > 0 {
		r.MinFormat = format.Conditional
	}
	results, err := s.sendBatch(ctx, b, r, b.outcomes, opts)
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
		if p, ok := errors.AsType[*Problem](r.Err); ok && errors.Is(p, ErrPinned) {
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
		r, outcomes := b.requestForSubset(lines, indexes)
		r.Region = home
		there, err := s.sendBatch(ctx, b, r, outcomes, opts)
		for n, i := range indexes {
			if results[i].Err = err; n < len(there) {
				results[i] = there[n]
			}
		}
	}
}

// requestForSubset returns a batch request that contains only the writes at the given indexes, and their outcomes.
func (b *Batch) requestForSubset(lines [][]byte, indexes []int) (r request.Request, outcomes []*Outcome) {
	r = request.Batch(nil)
	for _, i := range indexes { // send each write's original index as its id, from which the server derives the write's idempotency key
		r.Body = append(fmt.Appendf(r.Body, `{"id":"%d",`, i), lines[i][1:]...)
		r.MinFormat, outcomes = max(r.MinFormat, b.formats[i]), append(outcomes, b.outcomes[i])
	}
	return r, outcomes
}

// sendBatch sends the batch request r, which has one write of b for each of outcomes, and returns their results.
func (s *Session) sendBatch(ctx context.Context, b *Batch, r request.Request, outcomes []*Outcome, opts []Option) ([]Result, error) {
	t := &call{request: r, keys: []string{routingKeyFromPath(r.Path)}, hasConditionalLines: b.conditional, repeatable: options{}.with(opts).repeatable}
	response, err := s.runCall(ctx, t, opts)
	if err != nil {
		return nil, err
	}
	results, err := s.parseResults(response, outcomes)
	for i := range results {
		results[i].Err = t.wrapBatchLineError(results[i].Err)
	}
	return results, err
}

// parseResults parses the response to a batch with one write for each of outcomes, and fills those that are not nil.
func (s *Session) parseResults(response request.Response, outcomes []*Outcome) ([]Result, error) {
	results := make([]Result, 0, len(outcomes))
	var line resultLine
	for text := range bytes.Lines(response.NDJSONBody) {
		result, err := s.parseResult(text, &line)
		if err != nil {
			return results, err
		}
		if i := len(results); i < len(outcomes) && outcomes[i] != nil {
			*outcomes[i] = Outcome{}
			_ = json.Unmarshal(text, outcomes[i]) // parseResult has checked the line
		}
		results = append(results, result)
	}
	if len(results) != len(outcomes) {
		return results, &unknownOutcomeError{errors.New("the response ends before the last write")}
	}
	return results, nil
}

// resultLine is one line of a batch response.
type resultLine struct {
	request.Problem
	Value  json.RawMessage `json:"value"`
	Vector string          `json:"version_vector"`
}

// parseResult parses text into line, which holds the previous line, and merges its version vector into the session.
func (s *Session) parseResult(text []byte, line *resultLine) (r Result, err error) {
	merged := line.Vector
	*line = resultLine{}
	if err := json.Unmarshal(text, line); err != nil {
		return r, &unknownOutcomeError{fmt.Errorf("read the response: %w", err)}
	}
	if line.Vector != merged {
		s.mergeVector(line.Vector)
	}
	if line.Status >= 400 {
		return Result{Err: new(line.Problem)}, nil
	}
	value, _ := strconv.ParseInt(string(line.Value), 10, 64) // writes that return no number yield 0
	return Result{Count: cmp.Or(value, line.Left)}, nil
}
