package store

import (
	"context"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"
)

const (
	// coldSampleInterval is the least time between two queries whose reads from disk are counted.
	coldSampleInterval = 100 * time.Millisecond
	// The data counts as cold for coldPeriod once samples have read minColdPages from disk, none of them more than
	// coldPeriod after the last. A few pages are read even from a small database, when it has started.
	coldPeriod, minColdPages = 10 * time.Second, 12
	// A sample has waited for the disk, and not just copied pages from the kernel's cache, if it took longer than
	// sampleOverhead and minDiskReadTime for each page.
	sampleOverhead, minDiskReadTime = 200 * time.Microsecond, 100 * time.Microsecond
)

// selectPagesRead returns the server's time, and a counter of the pages that this backend has not found in Postgres's
// buffers. It covers the tables in $1 and their primary keys. Postgres resets the counter only between transactions.
const selectPagesRead = `select coalesce(sum(pg_stat_get_xact_blocks_fetched(relation) - pg_stat_get_xact_blocks_hit(relation)), 0)::bigint, clock_timestamp()
	from pg_index, unnest(array[indrelid, indexrelid]) relation
	where indisprimary and indrelid = any(array(select to_regclass(name)::oid from unnest($1::text[]) name))`

// coldDetector finds out whether reads wait for the disk. If they do, many small queries at once are fastest. If they do
// not, prefetches and further connections only cost processor time. Latency alone cannot tell a slow disk from a busy
// machine, so a sample of the queries asks Postgres how many pages they have read.
type coldDetector struct {
	start                                     time.Time
	coldUntil, nextSampleAt, nextBulkSampleAt atomic.Int64 // in nanoseconds since start
	coldPages                                 atomic.Int64
	cannotSample                              atomic.Bool // true if the server refuses selectPagesRead; the data then counts as cold
}

func (d *coldDetector) isCold() bool { return d.isColdAfter(0) }

// isColdAfter reports whether the data will still count as cold after the given time, without a further sample.
func (d *coldDetector) isColdAfter(later time.Duration) bool {
	return int64(time.Since(d.start)+later) < d.coldUntil.Load() && d.coldPages.Load() >= minColdPages || d.cannotSample.Load()
}

// takeSample reports whether the caller's query is the next sample. Bulk work has samples of its own, because many
// requests for hot keys would otherwise hide it.
func (d *coldDetector) takeSample(isBulk bool) bool {
	next := &d.nextSampleAt
	if isBulk {
		next = &d.nextBulkSampleAt
	}
	now, due := time.Since(d.start), next.Load()
	return int64(now) >= due && !d.cannotSample.Load() && next.CompareAndSwap(due, int64(now+coldSampleInterval))
}

// readSample marks queries that are measured for the coldDetector and queryCost.
type readSample struct{ keys int }

// sampleIf returns a sample of queries for the given number of keys, or nil if isSample is false.
func sampleIf(isSample bool, keys int) *readSample {
	if !isSample {
		return nil
	}
	return &readSample{keys}
}

// counterQuery returns selectPagesRead and its arguments. That query costs more than most that it measures, so only the
// time is read while the data is certain to count as cold for a while.
func (s *Store) counterQuery() (sql string, args []any) {
	if s.cold.isColdAfter(coldPeriod * 9 / 10) {
		return "select 0::bigint, clock_timestamp()", nil
	}
	tables := append(s.recordTables(), "idempotency")
	for _, ix := range s.Indexes() {
		tables = append(tables, indexTable(ix.ID))
	}
	return selectPagesRead, []any{tables}
}

// sampled returns the queries of b between two readings of the counter of pages. It must be sent at once.
func (s *Store) sampled(b *pgx.Batch, sample *readSample) *pgx.Batch {
	sql, args := s.counterQuery()
	var before, after int64
	var begun, ended time.Time
	all, sent := &pgx.Batch{}, time.Now()
	all.Queue(sql, args...).QueryRow(func(row pgx.Row) error { return row.Scan(&before, &begun) })
	all.QueuedQueries = append(all.QueuedQueries, b.QueuedQueries...)
	all.Queue(sql, args...).QueryRow(func(row pgx.Row) error {
		if err := row.Scan(&after, &ended); err != nil {
			return err
		}
		s.queryCost.observe(sample.keys, time.Since(sent), ended.Sub(begun))
		if pages := after - before; pages > 0 && ended.Sub(begun) > sampleOverhead+time.Duration(pages)*minDiskReadTime {
			s.cold.countColdPages(pages)
		}
		return nil
	})
	return all
}

func (d *coldDetector) countColdPages(pages int64) {
	now := time.Since(d.start)
	if d.coldUntil.Swap(int64(now+coldPeriod)) < int64(now) {
		d.coldPages.Store(0)
	}
	if d.coldPages.Add(pages) < minColdPages {
		d.nextSampleAt.Store(0) // The next query settles the question sooner.
	}
}

// checkPageCounters finds out whether the server permits selectPagesRead.
func (w *Session) checkPageCounters(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, selectPagesRead, []string{"profile"})
	if w.store.cold.cannotSample.Store(IsStatementError(err)); IsStatementError(err) {
		return nil
	}
	return wrapUnavailable("read the page counters", err)
}

// IsCold reports whether reads have lately waited for the disk, so that Prefetch is in effect.
func (s *Store) IsCold() bool { return s.cold.isCold() }

// sendReads runs the queries of b on a connection of the pool, and measures them unless sample is nil.
func (s *Store) sendReads(ctx context.Context, b *pgx.Batch, sample *readSample) error {
	if sample != nil {
		b = s.sampled(b, sample)
	}
	return s.pool.SendBatch(ctx, b).Close()
}

// readDurable runs the queries of b, and waits until the data that they saw is durable. They may run twice.
func (s *Store) readDurable(ctx context.Context, b *pgx.Batch, sample *readSample) error {
	return s.readAndWaitDurable(ctx, func() (session uuid.UUID, commits int64, err error) {
		attempt := &pgx.Batch{}
		for _, q := range b.QueuedQueries { // pgx binds a query to the connection that has sent it.
			attempt.Queue(q.SQL, q.Arguments...).Fn = q.Fn
		}
		attempt.Queue(selectLastCommit).QueryRow(func(row pgx.Row) error { return row.Scan(&session, &commits) })
		err = s.sendReads(ctx, attempt, sample)
		return session, commits, err
	})
}
