package store

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// lifecycleTable stores the lifecycles (tombstones and expiries) of the records of one class.
type lifecycleTable = classTable[string, state.Lifecycle]

const lifecycleColumns = "key, part, value, stamp, origin, seq, ordinal"

func newLifecycleTable(s *Store, class region.Class) *lifecycleTable {
	rows := fmt.Sprintf("(select %s from life where class = '%s') life", lifecycleColumns, class)
	// With "key = any($1)" and no statistics, Postgres would search the primary key by class alone, and filter the keys.
	byKeys := "select found.* from (select distinct unnest($1::text[])) asked(wanted), lateral (select * from " + rows + " where key = wanted offset 0) found order by key"
	cells := func(r *state.Rows) map[string]*state.RowChange[state.Lifecycle] { return r.Lifecycles[class] }
	cache := rowcache.NewKeyTable(&s.cache, cells, rowcache.ValueOps[state.Lifecycle]{Measure: lifecycleCacheSize, CopySharedMemory: cloneLifecycleStrings, CloneForWrite: state.Lifecycle.Clone})
	return &lifecycleTable{
		tableLayout:  tableLayout{class: class, table: rows},
		readBatcher:  readBatcher[string, state.Lifecycle]{store: s, cache: cache, selectByKeysSQL: byKeys, scan: scanLifecycles},
		rowChangesOf: cells, queueChangedRows: func(b *bulk.Batch, cells map[string]*state.RowChange[state.Lifecycle]) {
			putLifecycles(b, class, cells)
		},
		selectDigestRowsSQL: "select key, concat_ws('|', part, value, stamp, origin, seq, ordinal) from " + rows + " where " + whereIsExpiryRow,
	}
}

func lifecycleCacheSize(l state.Lifecycle) (rows, bytes int) {
	if l.Empty() {
		return 0, 0
	}
	bytes = 256 + rowcache.MapBytes(l.SoftDeletedUpTo) + rowcache.MapBytes(l.RevivableWrites)
	for _, deletions := range []crdt.Lifecycle{l.LastDeletion, l.LastExpiryDeletion} {
		for _, d := range deletions {
			bytes += 64 + rowcache.MapBytes(d.Deps)
		}
	}
	for field, r := range l.RevivableWrites {
		bytes += len(field) + len(r.Value)
	}
	return 1, bytes
}

// cloneLifecycleStrings returns l with copies of its strings. The originals may point into a log entry's buffer, which the
// cache would otherwise keep alive.
func cloneLifecycleStrings(l state.Lifecycle) state.Lifecycle {
	keep, shadows := cacheOpsForRegisters().CopySharedMemory, l.RevivableWrites
	if l.Expiry = keep(l.Expiry); len(shadows) > 0 {
		l.RevivableWrites = map[string]crdt.Register{}
	}
	for field, r := range shadows {
		l.RevivableWrites[strings.Clone(field)] = keep(r)
	}
	return l
}

// scanLifecycles calls visit with each record's tombstones and expiry. It expects lifecycleColumns, ordered by key.
func scanLifecycles(rows pgx.Rows, visit func(key, name string, l state.Lifecycle) error) error {
	var (
		last      string
		lifecycle state.Lifecycle
	)
	err := scanRegisters(rows, func(key, part string, r crdt.Register) (err error) {
		if key != last && last != "" {
			err, lifecycle = visit(last, "", lifecycle), state.Lifecycle{}
		}
		last = key
		lifecycle.MergeEncodedRegister(part, r)
		return err
	})
	if err != nil || last == "" {
		return err
	}
	return visit(last, "", lifecycle)
}

var (
	upsertLifecycles = bulk.Upsert("life", "class text, key text, part text", "value text, "+versionColumns)
	deleteLifecycles = bulk.Delete("life", "class text, key text, part text")
)

func putLifecycles(b *bulk.Batch, class region.Class, cells map[string]*state.RowChange[state.Lifecycle]) {
	for key, cell := range cells {
		for part, r := range state.ChangedLifecycleRows(&cell.Old, &cell.New) {
			if r.Empty() {
				b.Add(deleteLifecycles, class.String(), key, part)
			} else {
				b.Add(upsertLifecycles, class.String(), key, part, valueOrNull(r), int64(r.Stamp), r.Origin.String(), r.Seq, r.Ordinal)
			}
		}
	}
}

// readLifecycle returns a record's tombstones and expiry time, which the caller must not modify. It skips the read, and
// returns the zero value, if the database has never applied a deletion or expiry.
func (s *Store) readLifecycle(ctx context.Context, ref region.Ref) (lifecycle state.Lifecycle, err error) {
	if s.mayHaveDeletions.Load() {
		err = s.classes.lifecycles[ref.Class].forEachRow(ctx, ref.Key, func(_ string, l state.Lifecycle) { lifecycle = l })
	}
	return lifecycle, err
}

// readWithLifecycle calls read with a record's tombstones, so that read can skip tags or fields that are deleted but
// not yet purged. If the record is deleted during the read, read is called again.
//
// The tombstones must be read before the rows. In the opposite order, garbage collection could purge both between the
// two reads, and the deleted rows would appear to be live.
func (s *Store) readWithLifecycle(ctx context.Context, ref region.Ref, read func(*state.Lifecycle) error) error {
	before, err := s.readLifecycle(ctx, ref)
	for err == nil {
		if err = read(&before); err != nil {
			break
		}
		var after state.Lifecycle
		if after, err = s.readLifecycle(ctx, ref); before.SoftDeletedUpTo.Covers(after.SoftDeletedUpTo) {
			break
		}
		before = after
	}
	return err
}

// Expires returns a record's expiry, or "" if it has none. The other single-record reads ignore the expiry, so callers
// must check it.
func (s *Store) Expires(ctx context.Context, ref region.Ref) (region.Expiry, error) {
	lifecycle, err := s.readLifecycle(ctx, ref)
	return lifecycle.Expires(), err
}

// LifecycleRow is one row of a record's lifecycle, such as its expiry or a tombstone.
type LifecycleRow struct {
	region.Ref
	PartName string
	crdt.Register
}

// ListRecordTombstones returns up to limit tombstones for garbage collection, starting after the given record.
func (s *Store) ListRecordTombstones(ctx context.Context, after region.Ref, limit int) ([]LifecycleRow, error) {
	return s.queryLifecycleRows(ctx, whereTombstone+" and (class, key) > ($1, $2) order by class, key limit $3", className(after.Class), after.Key, limit)
}

// ExpiredRecords returns the expiry rows of up to limit records that expire at or before cutoff, earliest first. after
// is the last row of the previous page.
func (s *Store) ExpiredRecords(ctx context.Context, after LifecycleRow, cutoff region.Expiry, limit int) ([]LifecycleRow, error) {
	return s.queryLifecycleRows(ctx, whereIsExpiryRow+" and (value, class, key) > ($1, $2, $3) and value <= $4 order by value, class, key limit $5",
		after.Value, className(after.Class), after.Key, string(cutoff), limit)
}

// className returns the name of class, or "" for the zero class.
func className(class region.Class) string {
	if class == 0 {
		return ""
	}
	return class.String()
}

func (s *Store) queryLifecycleRows(ctx context.Context, where string, args ...any) (page []LifecycleRow, err error) {
	rows, _ := s.pool.Query(ctx, "select key, class || ' ' || part, value, stamp, origin, seq, ordinal from life where "+where, args...)
	err = scanRegisters(rows, func(key, name string, r crdt.Register) error {
		class, part, _ := strings.Cut(name, " ")
		page = append(page, LifecycleRow{region.Ref{Class: region.ClassNamed(class), Key: key}, part, r})
		return nil
	})
	return page, wrapUnavailable("read tombstones and expiries", err)
}
