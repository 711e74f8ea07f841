package store

import (
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// selectStoredPrefs selects the packed row, or else the first $2[i] fields, of each record $1[i].
const selectStoredPrefs = `select found.* from unnest($1::text[], $2::bigint[]) asked(wanted, most) cross join lateral (
	` + selectPackedRows + ` where key = wanted union all (` + selectFieldRows + ` where key = wanted order by field limit most) offset 0) found`

// selectNamedFields selects the field $2[i] of each unpacked record $1[i].
const selectNamedFields = `select found.* from unnest($1::text[], $2::text[]) asked(wanted, name) cross join lateral (
	` + selectFieldRows + ` where key = wanted and field = name offset 0) found`

// wholeRecordLimit is the number of rows that a query needs to cache a record, or to find that it is too large.
const wholeRecordLimit = rowcache.MaxRowsPerKey + 1

// storedPrefsQuery reads the first rows of some records. One row shows the layout, and is all of a packed record.
type storedPrefsQuery struct {
	keys   []string
	limits []int64
}

func (q *storedPrefsQuery) add(key string, limit int64) {
	q.keys, q.limits = append(q.keys, key), append(q.limits, limit)
}

// queue queues the query. It passes the rows of each record to visit, and whether the cache can take them.
func (q *storedPrefsQuery) queue(b *pgx.Batch, visit func(key string, rows []prefsRow, isCacheable bool) error) {
	if len(q.keys) == 0 {
		return
	}
	b.Queue(selectStoredPrefs, q.keys, q.limits).Query(func(rows pgx.Rows) error {
		found, err := collectByKey(rows, scanRegisters)
		for i := 0; i < len(q.keys) && err == nil; i++ {
			rows := found[q.keys[i]]
			err = visit(q.keys[i], rows, len(rows) == 0 || isPacked(rows) || q.limits[i] == wholeRecordLimit)
		}
		return err
	})
}

func isPacked(stored []prefsRow) bool { return len(stored) == 1 && stored[0].Name == packedRowName }

// fieldsQuery reads single fields of unpacked records.
type fieldsQuery struct{ keys, names []string }

func (q *fieldsQuery) add(key, name string) {
	q.keys, q.names = append(q.keys, key), append(q.names, name)
}

// queue queues the query, which passes each field that exists to visit.
func (q *fieldsQuery) queue(b *pgx.Batch, visit func(state.Member, crdt.Register)) {
	if len(q.keys) > 0 {
		b.Queue(selectNamedFields, q.keys, q.names).Query(func(rows pgx.Rows) error {
			return scanRegisters(rows, func(key, name string, r crdt.Register) error {
				visit(state.Member{Key: key, Name: name}, r)
				return nil
			})
		})
	}
}

// prefsPrefetch reads records in the first round trip of a prefetch, and fields of large records in a second.
type prefsPrefetch struct {
	accesses []*state.Access
	records  rowcache.Rows[crdt.Register] // those that the cache can take
	values   map[state.Member]string
}

func (p prefsStore) queuePrefetch(b *prefetchBatch, accesses []*state.Access) *prefsPrefetch {
	if len(accesses) == 0 {
		return &prefsPrefetch{}
	}
	f := &prefsPrefetch{accesses, rowcache.Rows[crdt.Register]{}, map[state.Member]string{}}
	var q storedPrefsQuery
	for _, a := range accesses {
		if !slices.Contains(q.keys, a.Key) {
			q.add(a.Key, 1)
		}
		if a.ReadsWhole && !p.cache.Has(a.Key) {
			q.limits[slices.Index(q.keys, a.Key)] = wholeRecordLimit
		}
	}
	for i, key := range q.keys {
		end := p.cache.Lease(q.keys[i : i+1])
		b.leases = append(b.leases, func(err error) {
			if _, isCacheable := f.records[key]; !isCacheable {
				err = errPartOfRecord
			}
			end(f.records, err)
		})
	}
	q.queue(&b.Batch, func(key string, rows []prefsRow, isCacheable bool) error {
		if delete(f.records, key); isCacheable { // The query may run twice.
			f.records[key] = rows
		}
		return nil
	})
	return f
}

var errPartOfRecord = errors.New("only a part of the record was read")

// remainingFields returns the queries for the fields that the first round trip has not read.
func (f *prefsPrefetch) remainingFields(first *prefetchBatch) *pgx.Batch {
	var q fieldsQuery
	for _, a := range f.accesses {
		if rows, found := f.records[a.Key]; !found || len(rows) == wholeRecordLimit {
			for _, name := range first.memberNames(a) {
				q.add(a.Key, name)
			}
		}
	}
	b := &pgx.Batch{}
	q.queue(b, func(m state.Member, r crdt.Register) { f.values[m] = r.Value })
	return b
}

// value returns the value of a prefetched field, or "".
func (f *prefsPrefetch) value(key, name string) string {
	value := f.values[state.Member{Key: key, Name: name}]
	for _, row := range f.records[key] {
		_ = forEachField(row.Name, row.Value, func(field string, r crdt.Register) { // The writer reports a damaged row.
			if field == name {
				value = r.Value
			}
		})
	}
	return value
}
