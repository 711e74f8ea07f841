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

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Batch is many writes in one request: up to 100,000, of 8 MiB together. With Do each succeeds or fails by
// itself, with Atomic all do together. The zero Batch is empty.
type Batch struct {
	lines bytes.Buffer
	count int
	err   error   // the first of a write that cannot be sent
	next  options // of the next write
	newer []int   // the places of the writes that need format.Deletion, ascending

	keys    []string // of each write; "" of a handle, which is never pinned
	handles []handleLine
}

// Len returns the number of writes.
func (b *Batch) Len() int { return b.count }

// Next gives the next write that is added to b the options Until, Forever or IfExists, and returns b. Those given to Do or
// Atomic hold for each write that has none of its own.
//
//	b.Next(client.Until(end)).PutProfile("session:17", user)
func (b *Batch) Next(changes ...Option) *Batch {
	if b.next = b.next.changed(changes); b.next.once != "" || b.next.ack != "" {
		b.check(errors.New("the options Once and With are for the whole batch: give them to Do or Atomic"))
	}
	return b
}

func (b *Batch) encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	b.check(err)
	return text
}

// check keeps the first error.
func (b *Batch) check(err error) {
	if err != nil && b.err == nil {
		b.err = fmt.Errorf("client: write %d of the batch: %w", b.count, err)
	}
}

func (b *Batch) write(l line) {
	b.check(checkNames(l.Key, l.Tag))
	if l.Expires = b.next.expires; b.next.ifExists {
		l.IfMatch = "*"
	}
	if b.next.aboutRecord() || strings.HasSuffix(l.Op, deleteOp) {
		b.newer = append(b.newer, b.count)
	}
	if b.keys = append(b.keys, l.Key); l.Op == claimOp || l.Op == releaseOp {
		b.keys[b.count] = ""
	}
	b.count, b.next = b.count+1, options{}
	_ = json.NewEncoder(&b.lines).Encode(l) // a line fails by its value only, which is noted
}

// Result is the result of one write of a batch.
type Result struct {
	Count int64 // the new value of a counter, or the pieces that are left of a stock
	Err   error // nil if the write stands; see the errors of this package

	// Repeated says that Atomic has found the batch made by an attempt whose answer was lost. Count is then unknown, and 0.
	Repeated bool
}

// Do makes the writes of a batch, and returns their results in order. An error is about all of
// them: ErrUnknown says that some may have happened. If an attempt got no response, the error of each write
// that its repeat refuses is also ErrUnknown.
func (s *Session) Do(ctx context.Context, b *Batch, changes ...Option) ([]Result, error) {
	if b.err != nil || b.count == 0 {
		return nil, b.err
	}
	if len(b.handles) > 0 {
		return nil, errors.New("client: a batch with Claim or Release is for Atomic, not for Do")
	}
	r := request.Batch(b.lines.Bytes())
	if len(b.newer) > 0 {
		r.LineFormat = format.Deletion
	}
	results, err := s.send(ctx, r, b.count, changes)
	if err == nil {
		s.sendHome(ctx, b, results, changes)
	}
	return results, err
}

// sendHome makes the writes whose keys stay in other regions, in those of which the client has an address.
func (s *Session) sendHome(ctx context.Context, b *Batch, results []Result, changes []Option) {
	pinned := map[string][]int{} // by region, the places in the batch
	for i, r := range results {
		if p := (*Problem)(nil); errors.As(r.Err, &p) && errors.Is(p, ErrPinned) {
			pinned[p.Home] = append(pinned[p.Home], i)
		}
	}
	if len(pinned) == 0 {
		return
	}
	lines := slices.Collect(bytes.Lines(b.lines.Bytes()))
	for home, places := range pinned {
		if !s.client.knows(home) {
			continue
		}
		r := b.part(lines, places)
		r.Region = home
		there, err := s.send(ctx, r, len(places), changes)
		for n, i := range places {
			if results[i].Err = err; n < len(there) {
				results[i] = there[n]
			}
		}
	}
}

// part returns the request for some of b's lines.
func (b *Batch) part(lines [][]byte, places []int) request.Request {
	r := request.Batch(nil)
	for _, i := range places { // an id, so that a named line keeps its name if others are pinned next time
		r.Body = append(fmt.Appendf(r.Body, `{"id":"%d",`, i), lines[i][1:]...)
		if _, newer := slices.BinarySearch(b.newer, i); newer {
			r.LineFormat = format.Deletion
		}
	}
	return r
}

// send sends count writes, and returns their results.
func (s *Session) send(ctx context.Context, r request.Request, count int, changes []Option) ([]Result, error) {
	t := &try{request: r, keys: []string{keyIn(r.Path)}}
	answer, err := s.run(ctx, t, changes)
	if err != nil {
		return nil, err
	}
	results, err := s.results(answer, count)
	for i := range results {
		results[i].Err = t.lineError(results[i].Err)
	}
	return results, err
}

// results reads the answer to count writes.
func (s *Session) results(answer request.Answer, count int) ([]Result, error) {
	results := make([]Result, 0, count)
	for text := range bytes.Lines(answer.Lines) {
		result, err := s.result(text)
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	if len(results) != count {
		return results, &unknownError{errors.New("the answer ends before the last write")}
	}
	return results, nil
}

// result reads a line of the answer, and notes what it shows.
func (s *Session) result(text []byte) (r Result, err error) {
	var line struct {
		request.Problem
		Value  json.RawMessage `json:"value"`
		Vector string          `json:"version_vector"`
	}
	if err := json.Unmarshal(text, &line); err != nil {
		return r, &unknownError{fmt.Errorf("read the answer: %w", err)}
	}
	if shown, err := crdt.ParseVector(line.Vector); err == nil {
		s.saw(shown)
	}
	if line.Status >= 400 {
		return Result{Err: &line.Problem}, nil
	}
	value, _ := strconv.ParseInt(string(line.Value), 10, 64) // other classes have none
	return Result{Count: cmp.Or(value, line.Left)}, nil
}
