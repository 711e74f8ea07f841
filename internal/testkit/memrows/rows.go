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

// Rows are those of one database. No row is changed in place, so maps.Clone makes a copy.
type Rows map[ID]state.Row

// ID names a row.
type ID struct {
	Class     region.Class
	Key, Name string
	Part      string // as in state.Row
}

// Change is what a commit does to a row.
type Change struct {
	ID
	edit edit
}

// edit changes a row, and reports whether anything is left of it.
type edit func(*state.Row) (left bool)

// class is what differs between data classes.
type class interface {
	// fill sets the rows that a cycle wants, and changes reports what it has made of them.
	fill(rows *state.Rows, get getter)
	changes(rows *state.Rows, put putter)
	// common is what regions have in common of a row (I7).
	common(row state.Row) any
	// part is what a row adds to its region.Item, unless it is Null, and whether the row makes the record exist.
	part(row state.Row) (part region.Field, exists bool)
	// live has the log of each event that a row names (I9).
	live(row state.Row) []crdt.Origin
}

// A getter reads a row of a class, and a putter notes a change of one.
type (
	getter func(key, name string) state.Row
	putter func(key, name string, e edit)
)

// Fill sets the rows that a cycle wants, except the answers under idempotency keys.
func (r Rows) Fill(rows *state.Rows) {
	r.fillLives(rows)
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).fill(rows, func(key, name string) state.Row {
			row := r[ID{Class: c, Key: key, Name: name}]
			if c == region.Text { // hidden tags and fields are dropped by the cycle
				row, _ = r.visible(row)
			}
			return row
		})
	}
}

// Changes are the difference between rows as they were read and as they are now. The caller may go on to use rows.
func Changes(rows *state.Rows) (changes []Change) {
	for _, c := range append(region.Classes(), region.Erasures) {
		classOf(c).changes(rows, func(key, name string, e edit) {
			changes = append(changes, Change{ID{Class: c, Key: key, Name: name}, e})
		})
	}
	return append(changes, lifeChanges(rows)...)
}

// Apply makes a change.
func (r Rows) Apply(c Change) {
	row := r[c.ID]
	row.Class, row.Key, row.Name, row.Part = c.Class, c.Key, c.Name, c.Part
	if delete(r, c.ID); c.edit(&row) {
		r[c.ID] = row
	}
}

// Sorted are the rows of a snapshot, in its order.
func (r Rows) Sorted() []state.Row { return r.where(func(ID) bool { return true }) }

// Of are those of a key.
func (r Rows) Of(class region.Class, key string) []state.Row {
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

// Common shows what regions with the same vector have in common (I7), in order. Of tombstones that is only that an object exists.
func (r Rows) Common() (shown []string) {
	rows := r.Sorted()
	forgets := len(rows) > 0 && rows[len(rows)-1].Class.Format() >= format.Erasure
	for _, row := range rows {
		if forgets && IsRelease(row) {
			continue
		}
		if object := "prefs " + row.Key; row.Class == region.Prefs && row.Part == "" && !slices.Contains(shown, object) {
			shown = append(shown, object)
		}
		if !isTombstone(row) {
			shown = append(shown, Show(row))
		}
	}
	return shown
}

func isTombstone(row state.Row) bool {
	if row.Part != "" {
		return !IsEnd(row)
	}
	return row.Class == region.Prefs && row.Register.Null || row.Class == region.Counter && !row.Counter.Exists()
}

func compare(a, b state.Row) int { return a.Compare(&b) }

// Live counts the events that rows name, by log and class.
func (r Rows) Live() map[state.Book]int64 {
	n := map[state.Book]int64{}
	for _, row := range r {
		if row.Part != "" {
			continue
		}
		for _, log := range classOf(row.Class).live(row) {
			n[state.Book{Origin: log, Class: row.Class}]++
		}
	}
	return n
}

// Show is a row for comparison and for people.
func Show(row state.Row) string {
	if row.Part != "" {
		return fmt.Sprint(&row, row.Register)
	}
	return fmt.Sprint(&row, classOf(row.Class).common(row))
}

// Reader returns the rows of a key, as Rows.Of does. Its methods are those of api.Reader that need nothing but rows.
type Reader func(ctx context.Context, class region.Class, key string) ([]state.Row, error)

// one reads a key that has at most one row.
func (read Reader) one(ctx context.Context, class region.Class, key string) (row state.Row, ok bool, err error) {
	rows, err := read.content(ctx, class, key)
	if len(rows) == 0 {
		return row, false, err
	}
	return rows[0], true, err
}
