package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// These errors follow a write that was committed in this region, but not stored by the peers that Ack requires.
var (
	ErrNotAcknowledged = errors.New("too few peers have stored the write in time")
	ErrMayBeLost       = fmt.Errorf("%w, and the database was rolled back", ErrNotAcknowledged)
)

// Write commits w, and waits for the peers that Ack requires. After a failed condition, the result has the vector of the
// state that the condition saw. Handles are written by WriteEach or Atomic, and values are set only by WriteEach.
func (r *Request) Write(ctx context.Context, w region.Write) (region.Result, error) {
	if w.Op.SetsValue() || w.ChangesHandles() {
		return region.Result{}, errors.ErrUnsupported
	}
	if err := r.checkWrite(&w); err != nil {
		return region.Result{}, err
	}
	if err := r.WaitApplied(ctx, w.BaseVersion); err != nil {
		return region.Result{}, err
	}
	return r.commit(ctx, &w)
}

func (r *Request) checkWrite(w *region.Write) error {
	return cmp.Or(r.s.CheckRecord(region.Ref{Class: w.Class(), Key: w.Key}), contract.CheckRole(r.Role, w.Op), r.s.CheckReleaser(w.Op, w.Key))
}

// ReleaserError means that only Region may put the frozen units of a stock on sale (I18).
type ReleaserError struct{ Region string }

func (e *ReleaserError) Error() string { return "stock is released by " + e.Region }

// CheckReleaser returns a *ReleaserError if op releases stock, and this region may not.
func (s *Service) CheckReleaser(op region.Op, key string) error {
	if op == region.ReleaseFrozenStock && s.Releaser() != s.Region && !s.Topology().Pins.IsPinned(region.Stock, key) {
		return &ReleaserError{s.Releaser()}
	}
	return nil
}

// commit fetches the escrow that a write or an atomic batch needs, commits it, and waits for peers.
func (r *Request) commit(ctx context.Context, w *region.Write) (result region.Result, err error) {
	w.AwaitsReplication = r.Ack != AckLocal
	for i := range w.BatchWrites {
		w.BatchWrites[i].AwaitsReplication = w.AwaitsReplication
	}
	sales := w.BatchWrites
	if w.Op == region.TakeStock {
		sales = []region.Write{*w}
	}
	err = r.s.Escrow.Sell(ctx, sales, time.Now().Add(r.AckTimeout), func() (err error) {
		if w.ChangesHandles() {
			result, err = r.s.Handles.CommitBatch(ctx, *w, r.HandleAck())
		} else {
			result, err = r.s.Writer.Do(ctx, *w)
		}
		return err
	})
	if err != nil {
		return result, err
	}
	r.Vector = result.Vector
	// Wait even if a quorum has accepted a batch's handles. That may be just this region and the witness, which stores no data.
	return result, r.waitForPeers(ctx, []region.Result{result}, []error{nil})
}

// waitForPeers waits until the peers that Ack requires have stored the writes whose error is nil. Normally that is a
// write's own entry. A no-op has no entry, but its result may depend on any earlier write. It therefore waits for all of
// this region's entries; other regions already store their own.
func (r *Request) waitForPeers(ctx context.Context, results []region.Result, errs []error) error {
	if r.Ack == AckLocal {
		return nil
	}
	entries := crdt.Vector{}
	for i := range results {
		switch p := results[i].Position; {
		case errs[i] != nil:
		case p != region.Position{}:
			entries[p.Origin] = max(entries[p.Origin], p.Seq)
		default:
			for log, seq := range results[i].Vector {
				if log.Region == r.s.Region {
					entries[log] = max(entries[log], seq)
				}
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, r.AckTimeout)
	defer cancel()
	if r.WaitsForUnreachable && r.s.Positions.WaitStored(ctx, entries, r.Ack == AckAll) == nil {
		return nil
	}
	err := r.s.Positions.WaitStoredOrUnreachable(ctx, entries, r.Ack == AckAll)
	switch {
	case err == nil:
		return nil
	case r.checkRollback() != nil:
		return ErrMayBeLost
	}
	return fmt.Errorf("%w: %w", ErrNotAcknowledged, err)
}

// Atomic commits the writes of all lines in one log entry, or none of them (I15). If one line is the cause, the error is a
// *region.BatchLineError.
func (r *Request) Atomic(ctx context.Context, lines []Line, once region.Idempotency) (region.Result, error) {
	all, size := region.Write{Op: region.AtomicBatch, BatchWrites: make([]region.Write, len(lines)), Idempotency: once}, 0
	for i := range lines {
		w, err := &lines[i].Write, lines[i].Err
		if w.Op.SetsValue() {
			err = contract.Unprocessable.WithDetail("Send counter.set and stock.set in a batch that is not atomic.")
		}
		if err = cmp.Or(contract.CheckRole(r.Role, w.Op), err, contract.CheckKey(w.Key)); err != nil { // The role comes first, as in a router.
			return region.Result{}, &region.BatchLineError{Line: i, Err: err}
		}
		all.BatchWrites[i], size = *w, size+minEncodedSize(w)
	}
	if size > region.MaxEntryBytes || len(lines) > region.MaxBatchWrites { // Reject the batch before the writer spends time loading its rows.
		return region.Result{}, region.ErrBatchTooLarge
	}
	line, err := r.s.checkOneHome(all.BatchWrites, func(first int, home, other string) error {
		return contract.Unprocessable.WithDetail("Send two batches: this key is pinned to %s, and the key of line %d to %s.", other, first+1, home)
	})
	if err != nil {
		return region.Result{}, &region.BatchLineError{Line: line, Err: err}
	}
	return r.commit(ctx, &all)
}

// minEncodedSize estimates a lower bound of the bytes that w occupies in a log entry.
func minEncodedSize(w *region.Write) int {
	const perField = 10
	n := len(w.Member) + len(w.Value)
	for _, f := range w.Fields {
		n += perField + len(f.Name) + len(f.Value)
	}
	return n
}
