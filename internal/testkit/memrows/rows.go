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
	"github.com/pangea-db/pangea/region/state"
)

// Rows holds the rows of one database. Rows are never modified in place, so maps.Clone makes an independent copy.
type Rows map[ID]state.Row

// ID names a row.
type ID struct {
	Class     region.Class
	Key, Name string
	Part      string // the name of a lifecycle row; "" for a data row
}

// Change is what a commit does to a row.
type Change struct {
	ID
	edit edit
}

// edit changes a row, and reports whether anything is left of it.
type edit func(*state.Row) (left bool)

// class is the behaviour that differs between data classes.
type class interface {
	// fill loads the rows in a transaction's read set, and changes reports the transaction's modifications.
	fill(rows *state.Rows, get getter)
	changes(rows *state.Rows, put putter)
	// comparablePart returns the part of row that must be equal in all regions (I7).
	comparablePart(row state.Row) any
	// part returns the field that row contributes to its region.Item, which is omitted if Null, and whether row makes
	// the record exist.
	part(row state.Row) (part region.Field, exists bool)
	// liveOrigins returns the log of each event whose effect row still holds (I9).
	liveOrigins(row state.Row) []crdt.Origin
}

// A getter reads a row of a class, and a putter notes a change of one.
type (
	getter func(key, name string) state.Row
	putter func(key, name string, e edit)
)

// Fill loads the rows in a transaction's read set, except for the responses stored under idempotency keys.
func (r Rows) Fill(rows *state.Rows) {
	r.fillLifecycles(rows)
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).fill(rows, func(key, name string) state.Row {
			row := r[ID{Class: c, Key: key, Name: name}]
			if c == region.Text { // the transaction itself drops hidden tags and fields
				row, _ = r.visible(row)
			}
			return row
		})
	}
}

// Changes returns the modifications made to rows since they were read. The caller may keep using rows.
func Changes(rows *state.Rows) (changes []Change) {
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).changes(rows, func(key, name string, e edit) {
			changes = append(changes, Change{ID{Class: c, Key: key, Name: name}, e})
		})
	}
	return append(changes, lifecycleChanges(rows)...)
}

// Apply applies c, and deletes the row if nothing is left of it.
func (r Rows) Apply(c Change) {
	row := r[c.ID]
	row.Class, row.Key, row.Name, row.Part = c.Class, c.Key, c.Name, c.Part
	if delete(r, c.ID); c.edit(&row) {
		r[c.ID] = row
	}
}

// Sorted returns the rows that a snapshot contains, in snapshot order.
func (r Rows) Sorted() []state.Row { return r.where(func(ID) bool { return true }) }

// ForKey returns the visible rows of one record.
func (r Rows) ForKey(class region.Class, key string) []state.Row {
	return r.where(func(id ID) bool { return id.Class == class && id.Key == key })
}

func (r Rows) where(match func(ID) bool) (rows []state.Row) {
	for id := range r {
		if !match(id) {
			continue
		}
		if row, left := r.visible(r[id]); left {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// Comparable formats, in order, the rows that must be equal in regions with the same vector (I7). Tombstones are
// omitted, except that a removed field still shows that its prefs exist.
func (r Rows) Comparable() (shown []string) {
	rows := r.Sorted()
	purgesReleases := len(rows) > 0 && rows[len(rows)-1].Class.Format() >= format.Erasure
	for _, row := range rows {
		if purgesReleases && IsRelease(row) {
			continue
		}
		if object := "prefs " + row.Key; row.Class == region.Prefs && row.Part == "" && !slices.Contains(shown, object) {
			shown = append(shown, object)
		}
		if !isTombstone(row) {
			shown = append(shown, Format(row))
		}
	}
	return shown
}

func isTombstone(row state.Row) bool {
	if row.Part != "" {
		return !IsExpiry(row)
	}
	return row.Class == region.Prefs && row.Register.Null || row.Class == region.Counter && !row.Counter.Exists()
}

func compare(a, b state.Row) int { return a.Compare(&b) }

// Live counts the events whose effects the rows still hold, by log and class.
func (r Rows) Live() map[state.LedgerKey]int64 {
	n := map[state.LedgerKey]int64{}
	for _, row := range r {
		if row.Part != "" {
			continue
		}
		for _, log := range classOf(row.Class).liveOrigins(row) {
			n[state.LedgerKey{Origin: log, Class: row.Class}]++
		}
	}
	return n
}

// Format returns row as text, for comparisons and messages.
func Format(row state.Row) string {
	if row.Part != "" {
		return fmt.Sprint(&row, row.Register)
	}
	return fmt.Sprint(&row, classOf(row.Class).comparablePart(row))
}

// Reader returns the rows of a record, as Rows.ForKey does. It implements the methods of api.Reader that need only
// rows.
type Reader func(ctx context.Context, class region.Class, key string) ([]state.Row, error)

// singleRow reads a record that has at most one data row.
func (read Reader) singleRow(ctx context.Context, class region.Class, key string) (row state.Row, ok bool, err error) {
	rows, err := read.content(ctx, class, key)
	if len(rows) == 0 {
		return row, false, err
	}
	return rows[0], true, err
}
