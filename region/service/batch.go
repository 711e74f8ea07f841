package service

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Line is one write of a batch, with its result or error. A line that already has an error is not written.
type Line struct {
	ID     string // the client's name for the line, or ""
	Write  region.Write
	Result region.Result
	Err    error
}

// IsHandle reports whether the line claims or releases a handle (unique name).
func (l *Line) IsHandle() bool {
	return l.Write.Op == region.ClaimHandle || l.Write.Op == region.ReleaseHandle
}

// Front is what a Batch needs from the protocol that carries it.
type Front interface {
	// StepContext returns a context with a new deadline, because a batch may take any time while it makes progress.
	StepContext() context.Context
	// Metadata returns what accompanies the lines that are forwarded to the owner of a handle.
	Metadata() map[string][]string
}

// Batch is a request with independent writes, which may arrive in several chunks.
type Batch struct {
	*Request
	Front   Front
	Refusal error // if set, the error of all further lines, which must not overtake those that have failed
	begun   bool
}

// SetBlockedError means that a value was not set, because Peer may have changes of it that this region lacks.
type SetBlockedError struct{ Peer string }

func (e *SetBlockedError) Error() string { return "region " + e.Peer + " prevents setting values" }

// WriteEach commits the next chunk, in order per key, and sets the Result or Err of each line. It reports whether the
// writer has refused the chunk as overload, so that no line has had an effect.
func (b *Batch) WriteEach(lines []Line) (overloaded bool) {
	for i := range lines {
		if l := &lines[i]; l.Err == nil {
			l.Err = cmp.Or(b.checkWrite(&l.Write), b.Refusal)
		}
	}
	ctx := b.Front.StepContext()
	endSets := b.beginSets(ctx, lines)
	defer endSets()
	ctx = b.commitRecords(ctx, lines)
	if overloaded = allRefusedAsOverload(lines); overloaded {
		b.Refusal = region.ErrOverloaded
	}
	b.commitHandles(ctx, lines)
	b.begun = true
	return overloaded
}

// pending yields and numbers the lines without an error that write handles, or else those that write other records.
func pending(lines []Line, handles bool) iter.Seq2[int, *Line] {
	return func(yield func(int, *Line) bool) {
		for i, n := 0, 0; i < len(lines); i++ {
			if l := &lines[i]; l.Err == nil && l.IsHandle() == handles {
				if !yield(n, l) {
					return
				}
				n++
			}
		}
	}
}

// commitRecords commits the lines that write no handle. It returns the context for the rest of the chunk.
func (b *Batch) commitRecords(ctx context.Context, lines []Line) context.Context {
	writes := make([]region.Write, 0, len(lines))
	for _, l := range pending(lines, false) {
		l.Write.AwaitsReplication, l.Write.ContinuesBatch = b.Ack != AckLocal, b.begun
		writes = append(writes, l.Write)
	}
	if len(writes) == 0 {
		return ctx
	}
	results, errs := b.s.Escrow.SellEach(ctx, writes, time.Now().Add(b.AckTimeout), b.s.Writer.DoAll)
	ctx, b.Refusal = b.Front.StepContext(), region.RefusalAfter(errs[len(errs)-1])
	ackErr := b.waitForPeers(ctx, results, errs)
	for i, l := range pending(lines, false) {
		l.Result, l.Err = results[i], cmp.Or(errs[i], ackErr)
	}
	return ctx
}

// commitHandles has the owners decide the lines that write handles, each as a single request.
func (b *Batch) commitHandles(ctx context.Context, lines []Line) {
	var claims []region.Write
	for _, l := range pending(lines, true) {
		claims, l.Err = append(claims, l.Write), b.Refusal
	}
	if len(claims) == 0 || b.Refusal != nil {
		return
	}
	results, errs := b.s.Handles.ClaimOrReleaseEach(ctx, claims, b.Front.Metadata(), b.HandleAck())
	for i, l := range pending(lines, true) {
		l.Write, l.Result, l.Err = claims[i], results[i], errs[i]
	}
}

func allRefusedAsOverload(lines []Line) (refused bool) {
	for i := range lines {
		if lines[i].Result.Outcome != 0 || errors.Is(lines[i].Err, region.ErrUnknownOutcome) {
			return false
		}
		refused = refused || errors.Is(lines[i].Err, region.ErrOverloaded)
	}
	return refused
}

// beginSets waits until the region may compute the differences for the lines that set a counter or stock, or else fails
// those lines. Pinned keys need no peers. The caller must call end after the commit.
func (b *Batch) beginSets(ctx context.Context, lines []Line) (end func()) {
	var sets []*Line
	for i := range lines {
		if l := &lines[i]; l.Err == nil && l.Write.Op.SetsValue() && !b.s.Topology().Pins.IsPinned(l.Write.Class(), l.Write.Key) {
			sets = append(sets, l)
		}
	}
	if len(sets) == 0 {
		return func() {}
	}
	ctx, cancel := context.WithTimeout(ctx, b.AckTimeout)
	defer cancel()
	if peer := b.s.Positions.BeginSet(ctx); peer != "" {
		for _, l := range sets {
			l.Err = &SetBlockedError{peer}
		}
	}
	return func() {
		b.s.Positions.EndSet(slices.ContainsFunc(sets, func(l *Line) bool { return errors.Is(l.Err, region.ErrUnknownOutcome) }))
	}
}
