package writer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
)

// commit writes c, which applies the merged entries, in one transaction. Then it tells the tracker and, if c
// has an entry of the own log, the shipper.
func (w *Writer) commit(ctx context.Context, c *store.Commit, merged ...*region.Entry) error {
	if c.Entry != nil && !w.mayAppend() {
		return fmt.Errorf("invariant I14 is broken: entry %d would be appended to a log that is %s: %w", c.Entry.Seq, w.ownLog.State, recovery.ErrInvariant)
	}
	if err := checkPositions(c.Positions); err != nil {
		return err
	}
	c.Account.Unlist(&w.erasing)
	if err := w.session.Commit(ctx, c); err != nil {
		return err
	}
	w.noteErasures(c)
	w.hasRoom()
	w.metrics.book(c.Account)
	w.cfg.Committed(c.Rows)
	w.collected.Add(c.Rows)
	w.noteOffer(c.Entry)
	w.noteLostTills(c.Rows)
	w.readApplied()
	if c.Entry != nil {
		merged = append(merged, c.Entry)
	}
	w.learn(merged...)
	if e := c.Entry; e != nil && !e.Quiet {
		w.awaited = region.Position{Origin: e.Origin, Seq: e.Seq}
	}
	w.advance(c.Inbox...)
	w.cfg.Publish(w.applied, merged)
	if e := c.Entry; e != nil { // after advance: no peer may report the entry before this region does
		if !e.Traced { // else its group logs it
			region.Follow(w.cfg.Logger, region.Committed, e.Origin, e.Seq, e.Seq)
		}
		w.ship(region.Record{Seq: e.Seq, Payload: e.Payload, Quiet: e.Quiet, Traced: e.Traced})
	}
	return nil
}

// readApplied updates applied from the session. It replaces the vector, which others share.
func (w *Writer) readApplied() {
	head, positions := w.session.Head(), w.session.Positions()
	w.applied = make(crdt.Vector, len(positions)+1)
	w.applied[head.Origin] = head.Seq
	for log, p := range positions {
		w.applied[log] = p.Applied
	}
}

// advance tells the tracker what is committed. Peers hear of it at once, unless all entries that it stores are quiet. If a
// stored entry depends on more of the own log than there is, the log is no longer proven (I14).
func (w *Writer) advance(stores ...*region.Entry) {
	head, positions := w.session.Head(), w.session.Positions()
	n := len(positions) + 1
	stored, ordinals, sums := make(crdt.Vector, n), make(crdt.Vector, n), make(map[crdt.Origin]region.Checksum, n)
	stored[head.Origin], ordinals[head.Origin] = head.Seq, head.Ordinal
	for log, p := range positions {
		stored[log], ordinals[log], sums[log] = p.Stored, p.Ordinal, p.Checksum
	}
	waiting := w.forget()
	rests := w.rests(waiting, stored)
	if rests[head.Origin] > head.Seq {
		w.noteEvent(recovery.RollbackHinted, w.session)
	}
	state := w.ownLog.State
	w.tracker.Advance(&position.Local{
		Origin: head.Origin, Till: w.session.Till().Name, Head: head.Head, Stored: stored, Applied: w.applied, Ordinals: ordinals, Sums: sums,
		Waiting: waiting, Rests: rests, Causes: w.causes, World: w.session.World(),
		Log: state, Doubt: w.ownLog.Suspicion, Synced: w.session.Synced() && !state.StreamUnchecked() && !state.RollbackDetected(),
		Full: !w.disk.since.IsZero(), Format: head.Format,
		Quiet:   len(stores) > 0 && !slices.ContainsFunc(stores, func(e *region.Entry) bool { return !e.Quiet }),
		Awaited: w.awaited,
	})
}

// learn records, for each region, the first applied entry of its latest log. The region had applied all
// its earlier logs when it wrote that entry (position.View.Shorten).
func (w *Writer) learn(applied ...*region.Entry) {
	for _, e := range applied {
		if w.cfg.IgnoreDeps || e.Origin.Epoch <= w.causes[e.Origin.Region].At.Origin.Epoch {
			continue
		}
		deps := crdt.Vector{}
		for log, seq := range e.Deps {
			deps[log] = min(seq, w.applied[log]) // some may be permanently lost
		}
		w.causes = maps.Clone(w.causes) // readers share the last one
		w.causes[e.Origin.Region] = position.Cause{At: region.Position{Origin: e.Origin, Seq: e.Seq}, Deps: deps}
	}
}

// relearn reads the last applied entry of each region from the database for learn. It ignores errors,
// which only make vectors longer.
func (w *Writer) relearn(ctx context.Context) {
	w.causes = map[string]position.Cause{}
	last := map[string]crdt.Origin{}
	for log, seq := range w.applied {
		if seq > 0 && log.Epoch > last[log.Region].Epoch {
			last[log.Region] = log
		}
	}
	for _, log := range last {
		if e, known, err := w.session.Entry(ctx, log, w.applied[log]); known && err == nil {
			w.learn(e)
		}
	}
}

// ship hands an entry to the shipper. If that is behind, it will read the outbox.
func (w *Writer) ship(r region.Record) {
	select {
	case w.commits <- r:
	default:
	}
}

// settle answers the group that the last session left open (I1). The new session holds the lock, and what it
// has read is durable, so the answer is final.
func (w *Writer) settle() {
	g := w.unsettled
	if g == nil {
		return
	}
	wrote, err := w.session.Wrote(g.entry, g.head)
	switch {
	case err != nil:
		g.fail(fmt.Errorf("%w: %w", region.ErrUnknown, err))
	case wrote:
		g.logCommitted(g.entry)
		g.answer()
	default:
		g.fail(fmt.Errorf("%w: the connection broke before the commit", region.ErrUnavailable))
	}
	w.unsettled = nil
}
