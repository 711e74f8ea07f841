package store

import (
	"context"
	"math"
	"sort"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// prefsTx translates between the fields of one transaction of the writer and the stored rows. It keeps the records
// that it has read until the commit, because a packed row is written as a whole.
type prefsTx struct {
	store          prefsStore
	rows           *state.Rows
	usesCache      bool // false for a snapshot, which does not update the cache, and for an index build, which would fill it
	records        map[string]*prefsRecord
	query          storedPrefsQuery // the records that are yet to be read
	wholeLoadsLeft int              // how many more unpacked records may be read as a whole
}

// prefsRecord is a record as it was before the transaction. Unless isComplete is set, it is unpacked or yet to be read.
type prefsRecord struct {
	isComplete        bool
	isTooLargeToCache bool
	fields            []prefsRow    // sorted by name, and read-only
	packed            crdt.Register // the stored row, if the record is packed
	changes           []fieldChange
}

// newPrefsRecord decodes all stored rows of a record.
func newPrefsRecord(stored []prefsRow) (r prefsRecord, err error) {
	if !isPacked(stored) {
		return prefsRecord{isComplete: true, fields: stored}, nil
	}
	r = prefsRecord{isComplete: true, packed: stored[0].Value, fields: make([]prefsRow, 0, countPackedFields(stored[0].Value.Value))}
	err = forEachField(packedRowName, r.packed, func(name string, f crdt.Register) { r.fields = append(r.fields, prefsRow{Name: name, Value: f}) })
	return r, err
}

func findField(fields []prefsRow, name string) (at int, found bool) {
	return sort.Find(len(fields), func(i int) int { return strings.Compare(name, fields[i].Name) })
}

func (r *prefsRecord) field(name string) crdt.Register {
	if at, found := findField(r.fields, name); found {
		return r.fields[at].Value
	}
	return crdt.Register{}
}

// prefsTxOf returns the prefsTx of rows, which is new unless the session has last worked on the same rows.
func (w *Session) prefsTxOf(rows *state.Rows) *prefsTx {
	if w.prefs.rows == rows {
		return &w.prefs
	}
	w.prefs = prefsTx{store: w.store.classes.prefs, rows: rows, usesCache: rows.IndexChange == nil}
	if rows.RewritesPrefs {
		w.prefs.wholeLoadsLeft = math.MaxInt
	} else if w.prefs.usesCache && !w.store.cold.isCold() {
		w.prefs.wholeLoadsLeft = rowcache.MaxWholeRecordLoads
	}
	return &w.prefs
}

// record returns the record with the given key. If that is not cached, the next queueRecordReads fills it in.
func (t *prefsTx) record(key string) *prefsRecord {
	r := t.records[key]
	if r != nil {
		return r
	}
	if t.records == nil {
		t.records = make(map[string]*prefsRecord, len(t.rows.Lifecycles[region.Prefs]))
		t.store.startKeyScan()
	}
	r = &prefsRecord{}
	t.records[key] = r
	switch {
	case t.usesCache && t.readFromCache(key, r):
	case t.wholeLoadsLeft > 0:
		t.wholeLoadsLeft--
		t.query.add(key, wholeRecordLimit)
	default:
		t.query.add(key, 1)
	}
	return r
}

func (t *prefsTx) readFromCache(key string, r *prefsRecord) bool {
	stored, cached, tooLarge := t.store.cache.SharedRows(key)
	if !cached {
		r.isTooLargeToCache = tooLarge
		return tooLarge
	}
	var err error
	*r, err = newPrefsRecord(stored)
	return err == nil
}

// queueRecordReads queues a query for the records that were not cached.
func (t *prefsTx) queueRecordReads(b *pgx.Batch) {
	if len(t.query.keys) == 0 {
		return
	}
	q := t.query
	t.query = storedPrefsQuery{}
	q.queue(b, func(key string, stored []prefsRow, isCacheable bool) (err error) {
		if !isCacheable {
			return nil
		}
		r := t.records[key]
		r.isTooLargeToCache = t.usesCache && !t.store.cache.Put(key, stored)
		if !r.isTooLargeToCache {
			changes := r.changes
			*r, err = newPrefsRecord(stored)
			r.changes = changes
		}
		return err
	})
}

// readRecords reads the records that were not cached, in a round trip of their own.
func (t *prefsTx) readRecords(ctx context.Context, conn *pgx.Conn) error {
	if len(t.query.keys) == 0 {
		return nil
	}
	b := &pgx.Batch{}
	t.queueRecordReads(b)
	return wrapUnavailable("read prefs", conn.SendBatch(ctx, b).Close())
}

// queueReads fills in the fields of the read set that are cached, and queues queries for the others. It reports whether
// it must be called again after these have run.
func (t *prefsTx) queueReads(b *pgx.Batch) (again bool) {
	if t.rows.Sweep.Class == region.Prefs {
		return false
	}
	if t.rows.RewritesPrefs {
		for key := range t.rows.Lifecycles[region.Prefs] {
			t.record(key)
		}
	}
	var fields fieldsQuery
	for m, cell := range t.rows.Prefs {
		if r := t.record(m.Key); r.isComplete {
			cell.Old = r.field(m.Name)
			cell.New = cell.Old
		} else {
			fields.add(m.Key, m.Name)
		}
	}
	t.wholeLoadsLeft = 0 // loadWholePrefs reads the other unpacked records, within its own limits.
	for key := range t.rows.WholePrefs {
		t.record(key)
	}
	if len(t.query.keys) > 0 {
		t.queueRecordReads(b)
		return true
	}
	if len(fields.keys) > 0 {
		fields.queue(b, func(m state.Member, r crdt.Register) {
			*t.rows.Prefs[m] = state.RowChange[crdt.Register]{Old: r, New: r}
		})
	}
	return false
}

// fieldNames returns the sorted names of a record that has been read, and whether they are known.
func (t *prefsTx) fieldNames(key string) (names []string, known bool) {
	r := t.records[key]
	for i := range r.fields {
		names = append(names, r.fields[i].Name)
	}
	return names, r.isComplete
}
