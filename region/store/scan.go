package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
)

// A rowScanner decodes a query result, and calls visit for each value. The rows must be ordered by key, and then by tag
// or field name.
type rowScanner[R any] func(rows pgx.Rows, visit func(key, name string, row R) error) error

// collectByKey scans rows and groups them by key.
func collectByKey[R any](rows pgx.Rows, scan rowScanner[R]) (rowcache.Rows[R], error) {
	keys := rowcache.Rows[R]{}
	err := scan(rows, func(key, name string, row R) error {
		keys[key] = append(keys[key], rowcache.Row[R]{Name: name, Value: row})
		return nil
	})
	return keys, err
}

// originScanner scans a log name into a crdt.Origin, and caches the parsed names.
type originScanner struct {
	dest         *crdt.Origin
	parsedByName map[string]crdt.Origin
}

func newOriginScanner(to *crdt.Origin) *originScanner {
	return &originScanner{to, map[string]crdt.Origin{}}
}

// ScanBytes implements pgtype.BytesScanner.
func (c *originScanner) ScanBytes(name []byte) (err error) {
	o, ok := c.parsedByName[string(name)]
	if !ok && len(name) > 0 { // The placeholder row at the start of a text record has an empty log name.
		if o, err = crdt.ParseOrigin(string(name)); err != nil {
			return err
		}
		c.parsedByName[string(name)] = o
	}
	*c.dest = o
	return nil
}

// logProgressColumns are the columns that scanLogProgress expects.
const logProgressColumns = "origin, stored, checksum, applied, ordinal"

// scanLogProgress returns the stored and applied positions of each log in rows.
func scanLogProgress(rows pgx.Rows) (map[crdt.Origin]region.LogProgress, error) {
	logs := map[crdt.Origin]region.LogProgress{}
	var (
		log crdt.Origin
		p   region.LogProgress
		sum []byte
	)
	_, err := pgx.ForEachRow(rows, []any{newOriginScanner(&log), &p.Stored, &sum, &p.Applied, &p.Ordinal}, func() error {
		p.Checksum = region.Checksum(sum)
		logs[log] = p
		return nil
	})
	return logs, err
}

// readVector runs a query for (log name, sequence number) pairs, and returns them as a version vector.
func readVector(ctx context.Context, q querier, sql string) (crdt.Vector, error) {
	rows, _ := q.Query(ctx, sql)
	v := crdt.Vector{}
	return v, scanVector(rows, v)
}

// scanVector adds the (log name, sequence number) pairs in rows to v.
func scanVector(rows pgx.Rows, v crdt.Vector) error {
	var (
		log crdt.Origin
		seq uint64
	)
	_, err := pgx.ForEachRow(rows, []any{newOriginScanner(&log), &seq}, func() error {
		v[log] = seq
		return nil
	})
	return err
}
