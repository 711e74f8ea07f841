// Package memrows keeps the rows of all data classes in memory, as region/store does in Postgres. The simulated database and
// the fake region are built on it, and TestStore of package simulation compares it with Postgres.
package memrows

import (
	"context"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
)

// Rows holds the rows of one database. Rows are never modified in place, so maps.Clone makes an independent copy.
type Rows map[RowID]state.Row

// RowID is the primary key of a row.
type RowID struct {
	Class           region.Class
	Key, MemberName string
	LifecyclePart   string // the name of a tombstone or expiry row; "" for a data row
}

// RowChange is a modification that a commit makes to one row.
type RowChange struct {
	RowID
	edit rowEdit
}

// rowEdit modifies a row in place. It returns false if the row has become empty and must be deleted.
type rowEdit func(*state.Row) (left bool)

// dataClass is the behaviour that differs between data classes.
type dataClass interface {
	// loadReadSet loads the rows in a transaction's read set. emitChanges passes the transaction's modifications to
	// put.
	loadReadSet(rows *state.Rows, get rowGetter)
	emitChanges(rows *state.Rows, put changeRecorder)
	// convergentState returns the part of row that must be equal in all regions (I7).
	convergentState(row state.Row) any
	// responseField returns the row's part of a read response, and whether the row makes its record exist. Callers omit
	// a Null field.
	responseField(row state.Row) (part region.Field, exists bool)
	// originsOfLiveEvents returns the source log of each write that is still visible in the row (I9).
	originsOfLiveEvents(row state.Row) []crdt.Origin
}

// A rowGetter reads a row of one data class. A changeRecorder records a modification of such a row.
type (
	rowGetter      func(key, name string) state.Row
	changeRecorder func(key, name string, e rowEdit)
)

// LoadReadSet loads the rows in a transaction's read set, except for the responses stored under idempotency keys.
func (r Rows) LoadReadSet(rows *state.Rows, indexes ...index.Stored) {
	r.loadLifecycles(rows)
	rows.AddIndexReads(indexes)
	r.loadWholePrefs(rows)
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).loadReadSet(rows, func(key, name string) state.Row {
			row := r[RowID{Class: c, Key: key, MemberName: name}]
			if c == region.Text { // only texts need filtering here; the transaction itself drops deleted tags and fields
				row, _ = r.withoutDeletedContent(row)
			}
			return row
		})
	}
}

func (r Rows) loadWholePrefs(rows *state.Rows) {
	for key, whole := range rows.WholePrefs {
		var fields []state.NamedRow[crdt.Register]
		removed, softDeleted := 0, len(rows.Lifecycles[region.Prefs][key].Old.SoftDeletedUpTo) > 0
		for _, row := range r.storedFields(key) {
			if row.Register.Null {
				removed++
			}
			if !row.Register.Null || softDeleted || removed%state.RemovedFieldsPerSample == 1 {
				fields = append(fields, state.NamedRow[crdt.Register]{Name: row.MemberName, Value: row.Register})
			}
		}
		rows.WholePrefs[key] = whole.WithFields(fields)
	}
}

// storedFields returns the rows of a prefs record in order, including removed and soft-deleted fields.
func (r Rows) storedFields(key string) (fields []state.Row) {
	for id := range r {
		if id.Class == region.Prefs && id.Key == key && id.LifecyclePart == "" {
			fields = append(fields, r[id])
		}
	}
	slices.SortFunc(fields, func(a, b state.Row) int { return a.Compare(&b) })
	return fields
}

// Changes returns the modifications made to rows since they were read. The caller may keep using rows.
func Changes(rows *state.Rows) (changes []RowChange) {
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).emitChanges(rows, func(key, name string, e rowEdit) {
			changes = append(changes, RowChange{RowID{Class: c, Key: key, MemberName: name}, e})
		})
	}
	return append(changes, lifecycleChanges(rows)...)
}

// Apply applies the change to its row, and deletes the row if it has become empty.
func (r Rows) Apply(c RowChange) {
	row := r[c.RowID]
	row.Class, row.Key, row.MemberName, row.LifecycleRowName = c.Class, c.Key, c.MemberName, c.LifecyclePart
	if delete(r, c.RowID); c.edit(&row) {
		r[c.RowID] = row
	}
}

// Sorted returns the rows that a snapshot contains, in snapshot order.
func (r Rows) Sorted() []state.Row { return r.where(func(RowID) bool { return true }) }

// ForKey returns the rows of one record, without deleted content that awaits garbage collection.
func (r Rows) ForKey(class region.Class, key string) []state.Row {
	return r.where(func(id RowID) bool { return id.Class == class && id.Key == key })
}

func (r Rows) where(match func(RowID) bool) (rows []state.Row) {
	for id := range r {
		if !match(id) {
			continue
		}
		if row, left := r.withoutDeletedContent(r[id]); left {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// FormatForComparison formats the rows that must be equal in regions with the same version vector (I7). It omits
// tombstones. An extra line shows that a prefs object exists, even if it has no fields.
func (r Rows) FormatForComparison() (lines []string) {
	rows := r.Sorted()
	purgesReleases := len(rows) > 0 && rows[len(rows)-1].Class.MinFormat() >= format.Erasure
	for _, row := range rows {
		if purgesReleases && IsReleasedHandle(row) {
			continue
		}
		if object := "prefs " + row.Key; row.Class == region.Prefs && row.LifecycleRowName == "" && !slices.Contains(lines, object) {
			lines = append(lines, object)
		}
		if !isTombstone(row) {
			lines = append(lines, Format(row))
		}
	}
	return lines
}

func isTombstone(row state.Row) bool {
	if row.LifecycleRowName != "" {
		return !IsExpiryRow(row)
	}
	return row.Class == region.Prefs && row.Register.Null || row.Class == region.Counter && !row.Counter.Exists()
}

func compare(a, b state.Row) int { return a.Compare(&b) }

// CountLiveEvents counts the events whose effects the rows still hold, by log and class.
func (r Rows) CountLiveEvents() map[state.LedgerKey]int64 {
	n := map[state.LedgerKey]int64{}
	for _, row := range r {
		if row.LifecycleRowName != "" {
			continue
		}
		for _, log := range classOf(row.Class).originsOfLiveEvents(row) {
			n[state.LedgerKey{Origin: log, Class: row.Class}]++
		}
	}
	return n
}

// Format returns row as text, for comparisons and messages.
func Format(row state.Row) string {
	if row.LifecycleRowName != "" {
		return fmt.Sprint(&row, row.Register)
	}
	return fmt.Sprint(&row, classOf(row.Class).convergentState(row))
}

// Reader returns the rows of a record, as Rows.ForKey does. It implements the methods of api.Reader that need only
// rows.
type Reader func(ctx context.Context, class region.Class, key string) ([]state.Row, error)

// singleRow reads a record that has at most one data row.
func (read Reader) singleRow(ctx context.Context, class region.Class, key string) (row state.Row, ok bool, err error) {
	rows, err := read.dataRows(ctx, class, key)
	if len(rows) == 0 {
		return row, false, err
	}
	return rows[0], true, err
}
