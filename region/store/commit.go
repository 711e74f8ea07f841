package store

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Commit holds the changes of one writer transaction.
type Commit struct {
	LocalEntry      *region.Entry                      // encoded new entry of the region's own log; nil if there is none
	ReceivedEntries []*region.Entry                    // log entries received from other regions, to be stored even if not yet applied
	Positions       map[crdt.Origin]region.LogProgress // new positions of the logs that advanced
	Rows            *state.Rows
	LedgerDelta     *state.LedgerDelta
	MaxPurgedStamp  crdt.Stamp // highest timestamp of a garbage-collected tombstone; 0 if there is none
	FailIfLocked    bool       // fail almost at once, instead of waiting, if a table is locked; see IsLockTimeout
}

// entries returns all log entries that the commit stores, local and remote.
func (c *Commit) entries() []*region.Entry {
	if c.LocalEntry == nil {
		return c.ReceivedEntries
	}
	return append([]*region.Entry{c.LocalEntry}, c.ReceivedEntries...)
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
	if c.LocalEntry != nil {
		next.LogHead = region.LogHead{Seq: c.LocalEntry.Seq, Ordinal: c.LocalEntry.LastOrdinal(), Checksum: c.LocalEntry.Checksum}
	}
	// Postgres runs a pipelined batch as one implicit transaction, so BEGIN and COMMIT are not needed.
	batch := &pgx.Batch{}
	w.queueLogHeadUpdate(batch, next)
	version := w.queueRowWrites(batch, c.Rows)
	queueLedgerDelta(batch, c.LedgerDelta)
	queueEntryInserts(batch, c.entries())
	queuePositionUpserts(batch, c.Positions)
	if err := w.checkCommitOutcome(w.conn.SendBatch(ctx, batch).Close()); err != nil {
		if errors.Is(err, ErrUnknownOutcome) || errors.Is(err, region.ErrFenced) {
			w.store.cache.Clear() // The database may have changed, so any cached row may be stale.
		}
		return err
	}
	w.schemaVersion = version
	w.store.cache.Update(c.Rows, w.appliedVectorAfter(c, next))
	w.publishDurableLogHead(next)
	maps.Copy(w.positions, c.Positions)
	return nil
}

// appliedVectorAfter returns the region's version vector after the commit c. Only the cache of text records needs the
// vector, so the result is nil if c changes no text.
func (w *Session) appliedVectorAfter(c *Commit, next LogHead) crdt.Vector {
	if len(c.Rows.Text) == 0 {
		return nil
	}
	v := make(crdt.Vector, len(w.positions)+1)
	v[next.Origin] = next.Seq
	for _, logs := range []map[crdt.Origin]region.LogProgress{w.positions, c.Positions} {
		for log, p := range logs {
			v[log] = p.Applied
		}
	}
	return v
}

// advanceLogHeadSQL updates log_head. If another process has written, it aborts the transaction by calling the SQL
// function advance_head (I12). The call is conditional because it slows a small transaction by 10%.
const advanceLogHeadSQL = `update log_head set
	cycle = case when epoch = $1 and cycle = $2 then cycle + 1 else advance_head($1, $2, $3, $4, $5, $6, $7)::text::bigint end,
	writer = $3, seq = $4, ordinal = $5, checksum = $6, clock = $7`

func (w *Session) queueLogHeadUpdate(b *pgx.Batch, next LogHead) {
	b.Queue(advanceLogHeadSQL, w.head.Origin.Epoch, w.head.CommitCount, [16]byte(w.id), next.Seq, next.Ordinal, next.Checksum[:], next.MaxPurgedStamp)
}

var (
	insertEntries   = newInsertStatement("entry", "origin text, seq bigint, first_ordinal bigint, events int, committed_at timestamptz, payload bytea", "")
	upsertPositions = newInsertStatement("positions", "origin text, stored bigint, checksum bytea, applied bigint, ordinal bigint",
		"on conflict (origin) do update set stored = excluded.stored, checksum = excluded.checksum, applied = excluded.applied, ordinal = excluded.ordinal")
)

func queueEntryInserts(b *pgx.Batch, entries []*region.Entry) {
	if len(entries) == 0 {
		return
	}
	var in struct {
		origin       []string
		seq, ordinal []uint64
		events       []int
		at           []time.Time
		payload      [][]byte
	}
	for _, e := range entries {
		in.origin, in.seq = append(in.origin, e.Origin.String()), append(in.seq, e.Seq)
		in.ordinal, in.events = append(in.ordinal, e.FirstOrdinal), append(in.events, len(e.Events))
		in.at, in.payload = append(in.at, e.CommittedAt), append(in.payload, e.Payload)
	}
	insertEntries.queue(b, in.origin, in.seq, in.ordinal, in.events, in.at, in.payload)
}

func queuePositionUpserts(b *pgx.Batch, positions map[crdt.Origin]region.LogProgress) {
	if len(positions) == 0 {
		return
	}
	var c struct {
		origins                  []string
		stored, applied, ordinal []uint64
		checksums                [][]byte
	}
	for origin, p := range positions {
		c.origins, c.checksums = append(c.origins, origin.String()), append(c.checksums, p.Checksum[:])
		c.stored, c.applied, c.ordinal = append(c.stored, p.Stored), append(c.applied, p.Applied), append(c.ordinal, p.Ordinal)
	}
	upsertPositions.queue(b, c.origins, c.stored, c.checksums, c.applied, c.ordinal)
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
