package store

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Commit is what one transaction of the writer changes.
type Commit struct {
	Entry     *region.Entry                   // of the own log, encoded; nil if this is a merge or made no event
	Inbox     []*region.Entry                 // entries stored, applied or not
	Positions map[crdt.Origin]region.Progress // the logs that moved
	Rows      *state.Rows
	Account   *state.Account
	Floor     crdt.Stamp // the highest stamp of a collected tombstone; 0 if there is none
	Yields    bool       // it fails at once if somebody has locked a table (Busy)
}

// entries are all that c adds to the logs.
func (c *Commit) entries() []*region.Entry {
	if c.Entry == nil {
		return c.Inbox
	}
	return append([]*region.Entry{c.Entry}, c.Inbox...)
}

// Commit writes c in one transaction and one round trip. It returns once that is
// durable (I1). Its errors: region.ErrFenced, ErrUnknownOutcome, or, with nothing
// changed, what the database refused.
func (w *Session) Commit(ctx context.Context, c *Commit) error {
	if c.Yields { // to prepare its statements takes locks, too
		if err := w.waitForLocks(ctx, "5ms"); err != nil {
			return err
		}
		defer func() { _ = w.waitForLocks(ctx, lockTimeout) }() // an error recurs
	}
	if err := w.extendLogs(ctx, c); err != nil {
		return err
	}
	next := w.head
	next.Floor = max(next.Floor, c.Floor)
	next.Cycle, next.Format = next.Cycle+1, max(next.Format, c.Rows.Format)
	if c.Entry != nil {
		next.Head = region.Head{Seq: c.Entry.Seq, Ordinal: c.Entry.LastOrdinal(), Checksum: c.Entry.Checksum}
	}
	// A pipeline up to its Sync is one transaction, without BEGIN and COMMIT.
	batch := &pgx.Batch{}
	w.queueHead(batch, next)
	version := w.queueRows(batch, c.Rows)
	queueAccount(batch, c.Account)
	queueEntries(batch, c.entries())
	queuePositions(batch, c.Positions)
	if err := w.outcome(w.conn.SendBatch(ctx, batch).Close()); err != nil {
		if errors.Is(err, ErrUnknownOutcome) || errors.Is(err, region.ErrFenced) {
			w.store.cache.Clear() // any row may have changed
		}
		return err
	}
	w.schema = version
	w.store.cache.Update(c.Rows, w.appliedWith(c, next))
	w.advance(next)
	for origin, p := range c.Positions {
		w.positions[origin] = p
	}
	return nil
}

// appliedWith is what the region has applied after c, if that changes texts: who reads one must know.
func (w *Session) appliedWith(c *Commit, next Head) crdt.Vector {
	if len(c.Rows.Text) == 0 {
		return nil
	}
	v := make(crdt.Vector, len(w.positions)+1)
	v[next.Origin] = next.Seq
	for _, logs := range []map[crdt.Origin]region.Progress{w.positions, c.Positions} {
		for log, p := range logs {
			v[log] = p.Applied
		}
	}
	return v
}

// advanceHead sets the log's head. If another session has written it calls the function, which fails the
// transaction (I12): to call it each time would take Postgres a tenth longer for a small transaction.
const advanceHead = `update log_head set
	cycle = case when epoch = $1 and cycle = $2 then cycle + 1 else advance_head($1, $2, $3, $4, $5, $6, $7)::text::bigint end,
	writer = $3, seq = $4, ordinal = $5, checksum = $6, clock = $7`

func (w *Session) queueHead(b *pgx.Batch, next Head) {
	b.Queue(advanceHead, w.head.Origin.Epoch, w.head.Cycle, [16]byte(w.writer), next.Seq, next.Ordinal, next.Checksum[:], next.Floor)
}

var (
	intoEntry     = into("entry", "origin text, seq bigint, first_ordinal bigint, events int, committed_at timestamptz, payload bytea", "")
	intoPositions = into("positions", "origin text, stored bigint, checksum bytea, applied bigint, ordinal bigint",
		"on conflict (origin) do update set stored = excluded.stored, checksum = excluded.checksum, applied = excluded.applied, ordinal = excluded.ordinal")
)

func queueEntries(b *pgx.Batch, entries []*region.Entry) {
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
	intoEntry.insert(b, in.origin, in.seq, in.ordinal, in.events, in.at, in.payload)
}

func queuePositions(b *pgx.Batch, positions map[crdt.Origin]region.Progress) {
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
	intoPositions.insert(b, c.origins, c.stored, c.checksums, c.applied, c.ordinal)
}

// extendLogs makes the partitions that c's entries need.
func (w *Session) extendLogs(ctx context.Context, c *Commit) error {
	if err := w.loadPartitions(ctx); err != nil {
		return err
	}
	for _, e := range c.entries() {
		if err := w.extend(ctx, w.conn, e.Origin, e.Seq); err != nil {
			return err
		}
		if err := w.cut(ctx, e); err != nil {
			return err
		}
	}
	return nil
}
