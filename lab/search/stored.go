package search

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// SearchTables looks for marker strings in all rows of db. It adds each table's matches to the set in(table).
func (t MarkerPrefix) SearchTables(ctx context.Context, db *sql.DB, in func(table string) MarkerSet) error {
	names, err := queryStrings(ctx, db, `select c.oid::regclass::text from pg_class c join pg_namespace n on n.oid = relnamespace
		where relkind in ('r', 'm') and nspname !~ '^(pg_|information_schema)'`)
	if err != nil {
		return fmt.Errorf("list the tables: %w", err)
	}
	for _, table := range names {
		texts, err := queryStrings(ctx, db, fmt.Sprintf("select distinct m[1] from %s t, regexp_matches(t::text, $1, 'g') m", table), t.markerRegexp())
		if err != nil && !isTableDropped(ctx, db, table) {
			return fmt.Errorf("search the table %s: %w", table, err)
		}
		for _, text := range texts {
			t.addMatch(text, in(table))
		}
	}
	return nil
}

// isTableDropped reports whether a table no longer exists: regions drop partitions of their logs at any time.
func isTableDropped(ctx context.Context, db *sql.DB, table string) (is bool) {
	return db.QueryRowContext(ctx, "select to_regclass($1) is null", table).Scan(&is) == nil && is
}

func queryStrings(ctx context.Context, db *sql.DB, query string, args ...any) (values []string, err error) {
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var value string
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, rows.Err()
}

// SearchProcessLogs looks for marker strings in the log files of a region's processes.
func (t MarkerPrefix) SearchProcessLogs(stateDir, region string, found MarkerSet) error {
	files, err := filepath.Glob(filepath.Join(stateDir, "log", "*-"+region+".log"))
	for _, file := range files {
		err = errors.Join(err, t.SearchFiles(file, found))
	}
	return err
}

// SearchFiles searches all files under dir, ignoring files that are removed concurrently.
func (t MarkerPrefix) SearchFiles(dir string, found MarkerSet) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			err = t.searchFile(path, found)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

func (t MarkerPrefix) searchFile(path string, found MarkerSet) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(io.Discard, t.ScanReader(f, func(text []byte) { t.FindMarkers(text, found) }))
	return err
}
