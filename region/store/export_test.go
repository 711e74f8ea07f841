package store

import (
	"context"
	"strings"
	"sync"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// DuringCommit calls f between a commit of rows and its response.
func (w *Session) DuringCommit(rows *state.Rows, f func()) {
	f()
	w.store.cache.Update(rows, nil)
	next := w.head
	next.CommitCount++
	w.publishDurableLogHead(next)
}

// ReadAfterEvent begins a read, and calls event before its first query.
func (s *Store) ReadAfterEvent(ctx context.Context, event func()) error {
	once := sync.OnceFunc(event)
	return s.readAndWaitDurable(ctx, func() (session uuid.UUID, commits int64, err error) {
		once()
		err = s.pool.QueryRow(ctx, selectLastCommit).Scan(&session, &commits)
		return session, commits, err
	})
}

// KnowsAllKeys reports whether the cache knows of which keys there are profiles, and sets.
func (w *Session) KnowsAllKeys() bool {
	return w.store.classes.profile.cache.Has("an absent key") && w.store.classes.tags.cache.Has("an absent key")
}

// Lacks reports whether readers take a profile, or a set, for absent without asking the database.
func (w *Session) Lacks(key string) bool {
	found := false
	profile := w.store.classes.profile.cache.Read(key, func(string, crdt.Register) { found = true })
	set := w.store.classes.tags.cache.Read(key, func(string, crdt.Dots) { found = true })
	return !found && (profile || set)
}

// Setting is one of the writer's connection.
func (w *Session) Setting(ctx context.Context, name string) (value string, err error) {
	err = w.conn.QueryRow(ctx, "select current_setting($1)", name).Scan(&value)
	return value, err
}

// PlanOfPage is how the server would read a page of a log for the writer.
func (w *Session) PlanOfPage(ctx context.Context, log crdt.Origin) (plan string, err error) {
	if _, err := w.conn.Exec(ctx, "prepare page(bigint, int) as "+logPageSQL(log)); err != nil {
		return "", err
	}
	rows, _ := w.conn.Query(ctx, "explain execute page(1, 1000)", pgx.QueryExecModeSimpleProtocol)
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	return strings.Join(lines, "\n"), err
}

// IndexEntriesRead returns the number of index entries of tags that Postgres reads for one query of a set.
func (s *Store) IndexEntriesRead(ctx context.Context, key string, q region.TagQuery) (n int, err error) {
	const since = "select pg_stat_get_xact_tuples_returned('tags_pkey'::regclass) - $1"
	_, err = s.readPage(ctx, true, func(tx pageTx, _ *region.Page) error {
		if err := tx.QueryRow(ctx, since, 0).Scan(&n); err != nil {
			return err
		}
		if _, _, err := s.readSets(ctx, tx, []*setRead{{q, region.Item{Ref: region.Ref{Key: key}}}}, 1<<20); err != nil {
			return err
		}
		return tx.QueryRow(ctx, since, n).Scan(&n)
	})
	return n, err
}

// BlockLongCounts occupies the slot for counts of large sets, as a slow count does.
func (s *Store) BlockLongCounts() (release func()) {
	s.longCountSlot <- struct{}{}
	return func() { <-s.longCountSlot }
}

// LifecycleEntriesRead returns the number of index entries that Postgres reads for the lifecycles of some counters.
func (w *Session) LifecycleEntriesRead(ctx context.Context, keys ...string) (n int, err error) {
	const count = "select pg_stat_get_xact_tuples_returned('life_pkey'::regclass)"
	before, b := 0, &pgx.Batch{}
	b.Queue(count).QueryRow(func(row pgx.Row) error { return row.Scan(&before) })
	b.Queue(w.store.classes.lifecycles[region.Counter].selectByKeysSQL, keys)
	b.Queue(count).QueryRow(func(row pgx.Row) error { return row.Scan(&n) })
	err = w.conn.SendBatch(ctx, b).Close()
	return n - before, err
}

// ClearCache empties the cache, and returns the size that it had estimated.
func (s *Store) ClearCache() (estimatedBytes int) {
	defer s.cache.Clear()
	return s.cache.Stats().Bytes
}

// AssumeColdData makes the store prefetch as if each query had the given overhead, and each key took a millisecond.
func (s *Store) AssumeColdData(overhead time.Duration) {
	s.cold.cannotSample.Store(true)
	for range 10 * queryCostSamples {
		s.queryCost.observe(1, overhead+time.Millisecond, time.Millisecond)
	}
}

// PoolQueries returns how often a connection was taken from the shared pool.
func (s *Store) PoolQueries() int64 { return s.pool.Stat().AcquireCount() }

const MaxKeysInWindow = maxKeysInWindow

// KeysInWindow returns the number of idempotency keys that the session holds in memory.
func (w *Session) KeysInWindow() int { return len(w.keyWindow.inserted) }
