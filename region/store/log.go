package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// ReadLog reads about maxBytes of log, and at least one entry if any exists, starting at sequence number from. It
// returns region.ErrTrimmed if that entry is no longer retained.
func (s *Store) ReadLog(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	var (
		stored  uint64
		records []region.EncodedEntry
	)
	// Read the log's end before its entries, to distinguish a trimmed entry from one that is not yet written.
	batch := &pgx.Batch{}
	batch.Queue("select coalesce(max(stored), 0) from vector where origin = $1", log.String()).
		QueryRow(func(row pgx.Row) error { return row.Scan(&stored) })
	batch.Queue(logPageSQL(log), from, maxBytes).Query(func(rows pgx.Rows) (err error) {
		records, err = pgx.CollectRows(rows, scanEncodedEntry)
		return err
	})
	if err := s.poolForLogs().SendBatch(ctx, batch).Close(); err != nil {
		return nil, wrapUnavailable("read the log", err)
	}
	switch {
	case len(records) > 0 && records[0].Seq != from:
		return nil, fmt.Errorf("%w: %s starts at %d, asked from %d", region.ErrTrimmed, log, records[0].Seq, from)
	case len(records) == 0 && from <= stored:
		return nil, fmt.Errorf("%w: nothing is kept of %s up to %d, asked from %d", region.ErrTrimmed, log, stored, from)
	}
	return records, nil
}

// ReadReceivedEntries reads a page of another region's log like Store.ReadLog, but on the writer's connection.
func (w *Session) ReadReceivedEntries(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	rows, _ := w.conn.Query(ctx, logPageSQL(log), from, maxBytes)
	records, err := pgx.CollectRows(rows, scanEncodedEntry)
	return records, wrapUnavailable("read the inbox", err)
}

// ReadLogEntry reads an entry of any log; ok is false if it is not stored.
func (w *Session) ReadLogEntry(ctx context.Context, log crdt.Origin, seq uint64) (e *region.Entry, ok bool, err error) {
	var payload []byte
	err = w.conn.QueryRow(ctx, "select payload from "+logEntriesSQL(log)+" and seq = $1", seq).Scan(&payload)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, wrapUnavailable("read an entry of a log", err)
	}
	if e, err = region.Decode(payload); err != nil {
		return nil, false, fmt.Errorf("entry %d of %s: %w", seq, log, err)
	}
	return e, true, nil
}

// logPageSQL returns a query for the entries of log from sequence number $1 until their total size reaches $2 bytes.
// Postgres knows the sizes without reading the payloads.
func logPageSQL(log crdt.Origin) string {
	return `
	select seq, payload from (
		select seq, payload, sum(octet_length(payload)) over (order by seq) - octet_length(payload) as before
		  from (select seq, payload from ` + logEntriesSQL(log) + ` and seq >= $1 order by seq limit 1000) candidates
	) page where before < greatest($2, 1) order by seq`
}

// logEntriesSQL returns the table name and WHERE clause for the entries of log. The log's name is a literal: with a
// parameter, Postgres would lock the partitions of all logs, and a region may have a thousand.
func logEntriesSQL(log crdt.Origin) string {
	return "entry where origin = '" + strings.ReplaceAll(log.String(), "'", "''") + "'"
}

func scanEncodedEntry(row pgx.CollectableRow) (r region.EncodedEntry, err error) {
	err = row.Scan(&r.Seq, &r.Payload)
	return r, err
}
