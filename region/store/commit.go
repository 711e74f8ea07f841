package store

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Commit holds the changes of one writer transaction.
type Commit struct {
	LocalEntries    []*region.Entry                    // encoded new entries of the region's own log
	ReceivedEntries []*region.Entry                    // log entries received from other regions, to be stored even if not yet applied
	Positions       map[crdt.Origin]region.LogProgress // new positions of the logs that advanced
	Rows            *state.Rows
	LedgerDelta     *state.LedgerDelta
	MaxPurgedStamp  crdt.Stamp // highest timestamp of a garbage-collected tombstone; 0 if there is none
	FailIfLocked    bool       // fail almost at once, instead of waiting, if a table is locked; see IsLockTimeout
}

// entries returns all log entries that the commit stores, local and remote.
func (c *Commit) entries() []*region.Entry {
	return append(slices.Clip(c.LocalEntries), c.ReceivedEntries...)
}

// LastLocalEntry returns the new end of the region's own log, or nil if the commit appends nothing.
func (c *Commit) LastLocalEntry() *region.Entry {
	if len(c.LocalEntries) == 0 {
		return nil
	}
	return c.LocalEntries[len(c.LocalEntries)-1]
}

// Commit writes c in one transaction and one round trip, and returns once the transaction is durable (I1). It returns
// region.ErrFenced if another process has written, and ErrUnknownOutcome if the commit is in doubt. After any other
// error nothing was committed.
func (w *Session) Commit(ctx context.Context, c *Commit) error {
	if c.FailIfLocked { // Set the timeout first, because preparing the statements takes locks too.
		if err := w.setLockTimeout(ctx, "5ms"); err != nil {
			return err
		}
		defer func() { _ = w.setLockTimeout(ctx, lockTimeout) }() // A failure means a broken connection, which the next statement reports.
	}
	if err := w.preparePartitions(ctx, c); err != nil {
		return err
	}
	next := w.head
	next.MaxPurgedStamp = max(next.MaxPurgedStamp, c.MaxPurgedStamp)
	next.CommitCount, next.MaxAppliedFormat = next.CommitCount+1, max(next.MaxAppliedFormat, c.Rows.NewestAppliedFormat)
	if e := c.LastLocalEntry(); e != nil {
		next.LogHead = region.LogHead{Seq: e.Seq, Ordinal: e.LastOrdinal(), Checksum: e.Checksum}
	}
	batch := &w.batch
	batch.Reset()
	w.queueLogHeadUpdate(batch, next)
	stored, err := w.prefsTxOf(c.Rows).toStoredRows(ctx, w.conn, batch)
	w.prefs = prefsTx{}
	if err != nil {
		return err
	}
	version := w.queueRowWrites(batch, stored)
	changedIndexes := w.queueIndexWrites(batch, c.Rows)
	queueLedgerDelta(batch, c.LedgerDelta)
	queueEntryInserts(batch, c.entries())
	queuePositionUpserts(batch, c.Positions)
	if err := w.checkCommitOutcome(w.send(ctx, batch)); err != nil {
		w.keyWindow = keyWindow{} // The cause may be an idempotency key that somebody has inserted by hand.
		if errors.Is(err, ErrUnknownOutcome) || errors.Is(err, region.ErrFenced) {
			w.store.cache.Clear() // The database may have changed, so any cached row may be stale.
		}
		return err
	}
	if changedIndexes != nil {
		w.publishIndexes(changedIndexes)
	}
	w.store.setSizes.Update(c.Rows, next.CommitCount)
	w.schemaVersion = version
	w.store.cache.Update(stored, w.appliedVectorAfter(c, next))
	w.publishDurableLogHead(next)
	maps.Copy(w.positions, c.Positions)
	return nil
}

// appliedVectorAfter returns the region's version vector after the commit c.
func (w *Session) appliedVectorAfter(c *Commit, next LogHead) crdt.Vector {
	v := make(crdt.Vector, len(w.positions)+1)
	v[next.Origin] = next.Seq
	for _, logs := range []map[crdt.Origin]region.LogProgress{w.positions, c.Positions} {
		for log, p := range logs {
			v[log] = p.Applied
		}
	}
	return v
}

// send commits b. Postgres runs a pipelined batch as one implicit transaction, so BEGIN and COMMIT are not needed.
func (w *Session) send(ctx context.Context, b *bulk.Batch) error {
	if w.headLocation.versionsAccumulate {
		return b.Send(ctx, w.conn, bulk.NewestFirst)
	}
	err := b.Send(ctx, w.conn, bulk.InsertNew)
	if err != nil && isUniqueViolation(err) { // The cache does not know of rows that somebody has inserted by hand.
		return b.Send(ctx, w.conn, bulk.OnConflict)
	}
	return err
}

var (
	insertEntries   = bulk.Insert("entry", "origin text, seq bigint, first_ordinal bigint, events bigint, committed_at timestamptz, payload bytea")
	upsertPositions = bulk.Upsert("positions", "origin text", "stored bigint, checksum bytea, applied bigint, ordinal bigint")
)

func queueEntryInserts(b *bulk.Batch, entries []*region.Entry) {
	for _, e := range entries {
		b.Add(insertEntries, e.Origin.String(), e.Seq, e.FirstOrdinal, int64(len(e.Events)), e.CommittedAt, e.Payload)
	}
}

func queuePositionUpserts(b *bulk.Batch, positions map[crdt.Origin]region.LogProgress) {
	for origin, p := range positions {
		b.Add(upsertPositions, origin.String(), p.Stored, p.Checksum[:], p.Applied, p.Ordinal)
	}
}

// preparePartitions creates the log partitions that c's entries need, and splits partitions that are full.
func (w *Session) preparePartitions(ctx context.Context, c *Commit) error {
	if err := w.loadPartitions(ctx); err != nil {
		return err
	}
	for _, e := range c.entries() {
		if err := w.ensurePartition(ctx, w.conn, e.Origin, e.Seq); err != nil {
			return err
		}
		if err := w.splitPartitionIfFull(ctx, e); err != nil {
			return err
		}
	}
	return nil
}
