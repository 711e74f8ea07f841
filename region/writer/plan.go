package writer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// planCommit prepares a group commit in memory. It applies the peers' entries and then the local writes to the affected
// rows, and builds log entries from the writes. It returns nil if there is nothing to commit.
func (w *Writer) planCommit(ctx context.Context, g *commitGroup) (*store.Commit, error) {
	rows, err := w.readRows(ctx, g.piggybackedMerge, g.writes)
	if err != nil {
		return nil, err
	}
	rows.IsBulk = g.kind == schedule.Batches || g.piggybackedMerge.hasBulkEntry()
	tx, c := w.applyEntries(rows, g.piggybackedMerge)
	head := w.session.Head()
	p := state.NewPlan(tx, region.Entry{
		Origin: head.Origin, Seq: head.Seq + 1, Deps: w.appliedVectorAfter(c.Positions),
		FirstOrdinal: head.Ordinal + 1, CommittedAt: w.cfg.Now().Truncate(time.Microsecond),
	}, head.MaxPurgedStamp, w.cfg.Clock)
	p.Entry.Events = make([]region.Event, 0, g.rows)
	view := w.tracker.View()
	p.ActiveErasures = w.activeErasures
	p.EscrowAccounts, p.PurgedTextDeletions = view.EscrowAccounts(), &w.purgedTextDeletions
	p.EscrowAccounts.Own = w.session.EscrowAccount().Name
	if c.LocalEntries, err = w.planEntries(p, view, g.writes); err != nil {
		return nil, err
	}
	if remembered := setResultVectors(p, g.writes); !remembered && len(c.LocalEntries) == 0 && g.piggybackedMerge.empty() {
		return nil, nil
	}
	return c, nil
}

// planEntries plans the writes, and returns their encoded entries. Each write is in one entry.
func (w *Writer) planEntries(p *state.Plan, view position.View, writes []groupedWrite) (entries []*region.Entry, err error) {
	checksum, rows := w.session.Head().Checksum, 0
	buffer := make([]byte, 0, 64*min(len(writes)+2, w.cfg.RowsPerEntry))
	add := func(e *region.Entry) {
		e.Encode(buffer, checksum)
		buffer, e.Payload = e.Payload, slices.Clone(e.Payload)
		entries, checksum, rows = append(entries, e), e.Checksum, 0
	}
	for i := range writes {
		if rows >= w.cfg.RowsPerEntry && len(p.Entry.Events) > 0 {
			setResultVectors(p, writes[:i])
			add(p.EndEntry())
		}
		if w.planWrite(p, view, &writes[i]); errors.Is(writes[i].err, state.ErrPartialBatch) {
			return nil, writes[i].err
		}
		rows += rowsOf(writes[i].write)
	}
	if len(p.Entry.Events) > 0 {
		add(&p.Entry)
	}
	return entries, nil
}

// setResultVectors puts the version vector of the current entry into each result that has none, including those saved
// for idempotent retries. A response thus names the same entry as the write's event in the feed.
// It reports whether any new idempotency key must be saved.
func setResultVectors(p *state.Plan, writes []groupedWrite) (hasNewIdempotencyKey bool) {
	vector := p.VectorAfterCommit()
	for i := range writes {
		if writes[i].result.Vector == nil {
			writes[i].result.Vector = vector
		}
	}
	for _, cell := range p.Rows.Idempotency {
		if cell.New.KeyAlreadyUsed() && cell.New.Result.Vector == nil {
			cell.New.Result.Vector, hasNewIdempotencyKey = vector, true
		}
	}
	return hasNewIdempotencyKey
}

// appliedVectorAfter returns the region's applied vector as it will be once pendingProgress is committed.
func (w *Writer) appliedVectorAfter(pendingProgress map[crdt.Origin]region.LogProgress) crdt.Vector {
	if len(pendingProgress) == 0 {
		return w.applied
	}
	applied := w.applied.Clone()
	for log, p := range pendingProgress {
		applied[log] = p.Applied
	}
	return applied
}

// planWrite adds one client write to the transaction plan p. It checks again that the write is permitted, because that
// may have changed while the write was queued.
func (w *Writer) planWrite(p *state.Plan, view position.View, m *groupedWrite) {
	if m.err = w.checkPermitted(view, m.write); m.err != nil {
		return
	}
	m.result, m.err = p.PlanWrite(m.write)
	write, err := m.write, &m.err
	if refusal, ok := errors.AsType[*region.BatchLineError](m.err); ok {
		write, err = &m.write.BatchWrites[refusal.Line], &refusal.Err
	}
	if _, later := errors.AsType[*region.RetryLaterError](*err); later && write.Class() == region.Text && p.Entry.Deps.Covers(view.WithoutLostEntries(write.BaseVersion)) {
		*err = text.ErrSeen // The edit's base version includes permanently lost entries, so a retry cannot succeed.
	}
}
