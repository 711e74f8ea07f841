package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Join is the transaction that merges another region's snapshot, with its positions.
type Join struct {
	session *Session
	tx      pgx.Tx
	format  format.Version // as in state.Rows
}

// BeginJoin starts a join. End it with Commit or Rollback before using the session further.
func (w *Session) BeginJoin(ctx context.Context) (*Join, error) {
	if err := w.loadPartitions(ctx); err != nil {
		return nil, err
	}
	tx, err := w.conn.Begin(ctx)
	if err != nil {
		return nil, unavailable("begin a join", err)
	}
	w.store.cache.Clear() // a join may change any row
	j := &Join{session: w, tx: tx}
	batch := &pgx.Batch{}
	batch.Queue(wholeTables)
	w.queueHead(batch, w.head)
	if err := j.send(ctx, batch); err != nil {
		j.Rollback(ctx)
		return nil, err
	}
	return j, nil
}

// Rollback ends the join without a change. After Commit it does nothing.
func (j *Join) Rollback(ctx context.Context) {
	j.session.store.changes.Add(1)
	if j.tx.Rollback(ctx) == nil {
		j.session.Share()
	}
}

// Rows writes rows and their account.
func (j *Join) Rows(ctx context.Context, rows *state.Rows, account *state.Account) error {
	batch := &pgx.Batch{}
	j.session.queueRows(batch, rows)
	j.format = max(j.format, rows.Format)
	queueAccount(batch, account)
	return j.send(ctx, batch)
}

// Inbox stores new entries of other logs.
func (j *Join) Inbox(ctx context.Context, entries []*region.Entry) error {
	for _, e := range entries {
		if err := j.session.extend(ctx, j.tx, e.Origin, e.Seq); err != nil {
			return err
		}
	}
	batch := &pgx.Batch{}
	queueEntries(batch, entries)
	return j.send(ctx, batch)
}

func (j *Join) send(ctx context.Context, batch *pgx.Batch) error {
	if batch.Len() == 0 {
		return nil
	}
	return commitError(j.tx.SendBatch(ctx, batch).Close())
}

// Commit sets the positions of logs and ends the join. It corrects the ledger of this region's logs by
// the rows that are left (I9). Missing events count as superseded, since the snapshot does not say what
// the writes that replaced them had seen; additional ones as committed.
func (j *Join) Commit(ctx context.Context, logs map[crdt.Origin]region.Progress, floor crdt.Stamp) error {
	w := j.session
	batch := &pgx.Batch{}
	queueGaps(batch, w.positions, logs)
	queuePositions(batch, logs)
	batch.Queue("update log_head set clock = $1", floor)
	batch.Queue(w.store.classes.balance(), w.head.Origin.Region)
	if err := j.send(ctx, batch); err != nil {
		return err
	}
	if err := w.outcome(j.tx.Commit(ctx)); err != nil {
		if !errors.Is(err, ErrUnknownOutcome) {
			w.Share() // nothing was changed
		}
		return err
	}
	w.head.Cycle++
	w.head.Floor, w.head.Format = floor, max(w.head.Format, j.format)
	for log, p := range logs {
		w.positions[log] = p
	}
	w.store.changes.Add(1)
	w.Share()
	return nil
}

// queueGaps deletes the entries of a log before a gap: those in the gap are covered by the snapshot, and
// were not fetched.
func queueGaps(b *pgx.Batch, from, to map[crdt.Origin]region.Progress) {
	for log, p := range to {
		if stored := from[log].Stored; p.Applied > stored && stored > 0 {
			b.Queue("delete from "+entryOf(log)+" and seq <= $1", stored)
		}
	}
}

// balance makes the sums of the logs of region $1 agree with its rows.
func (c *classes) balance() string {
	return "with " + c.liveRows() + `,
	booked as (
		select class, origin, committed - merged - superseded - concurrent - clock_skew - removed - lost as n from ledger),
	gone as (
		select origin, class, coalesce(booked.n, 0) - coalesce(live.n, 0) as n
		  from booked full join live using (origin, class) where split_part(origin, '.', 1) = $1)
	insert into ledger (origin, class, committed, superseded)
	select origin, class, greatest(-n, 0), greatest(n, 0) from gone where n <> 0
	on conflict (origin, class) do update set
		committed = ledger.committed + excluded.committed, superseded = ledger.superseded + excluded.superseded`
}

// Joined is the progress of a log after a join of ours and theirs. It returns region.ErrFork if they are
// two logs of one name (I14).
func Joined(log crdt.Origin, ours, theirs region.Progress) (region.Progress, error) {
	if ours.Stored == theirs.Stored && ours.Stored > 0 && ours.Checksum != theirs.Checksum {
		return ours, fmt.Errorf("%w: %s up to %d has checksum %s here and %s there", region.ErrFork, log, ours.Stored, ours.Checksum, theirs.Checksum)
	}
	if theirs.Applied > ours.Applied {
		ours.Applied, ours.Ordinal = theirs.Applied, theirs.Ordinal
	}
	if theirs.Stored > ours.Stored {
		ours.Stored, ours.Checksum = theirs.Stored, theirs.Checksum
	}
	return ours, nil
}
