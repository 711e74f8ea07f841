package store

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// These give the tests the text of the schema.
var (
	SchemaSQL              = schemaSQL
	SchemaParagraphs       = schemaParagraphs
	GeneratedTablesPattern = generatedTablesPattern
)

// EnablePackingNow is EnablePacking without the pause after a failed attempt.
func (w *Session) EnablePackingNow(ctx context.Context) error {
	w.nextPackingAttemptAt = time.Time{}
	return w.EnablePacking(ctx)
}

// KnowsAllKeys starts the scans that fill the Bloom filters of prefs and tags, and reports whether they have ended.
func (s *Store) KnowsAllKeys() bool {
	s.classes.prefs.startKeyScan()
	s.classes.tags.startKeyScan()
	return s.classes.prefs.cache.Has("an absent key") && s.classes.tags.cache.Has("an absent key")
}

// ReadPrefsKeys reads one page of the scan of prefs.
func (s *Store) ReadPrefsKeys(ctx context.Context, after string) ([]string, error) {
	keys, _, err := s.classes.prefs.readKeys(ctx, after)
	return keys, err
}

// DigestOfRow returns the digest of a class that has one row.
func DigestOfRow(key, row string) string { return new(rowHasher).hash(key, []byte(row)).String() }

// TuplesRead returns how many rows and index entries all connections have read of the relations with a prefix.
func (w *Session) TuplesRead(ctx context.Context, prefix string) (n int, err error) {
	const flush = "select pg_stat_force_next_flush()"
	_, err = w.conn.Exec(ctx, flush)
	for _, conn := range w.store.pool.AcquireAllIdle(ctx) {
		defer conn.Release() // The reverse order keeps the connection that has the plans first in line.
		_, flushErr := conn.Exec(ctx, flush)
		err = errors.Join(err, flushErr)
	}
	err = errors.Join(err, w.conn.QueryRow(ctx, "select sum(pg_stat_get_tuples_returned(oid))::bigint from pg_class where starts_with(relname, $1)", prefix).Scan(&n))
	return n, err
}

// PlanOfPrefs returns the plan with which the snapshot reads prefs.
func (s *Snapshot) PlanOfPrefs() (string, error) {
	if _, err := s.tx.Prepare(s.ctx, "prefs", s.classes.prefs.selectKeyRangeSQL); err != nil {
		return "", err
	}
	rows, _ := s.tx.Query(s.ctx, "explain execute prefs('', '')", pgx.QueryExecModeSimpleProtocol)
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	return strings.Join(lines, "\n"), err
}
