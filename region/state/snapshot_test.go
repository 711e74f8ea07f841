package state_test

import (
	"iter"
	"slices"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// side is the replica's state as a snapshot has it.
func (r *replica) side() state.JoinInput {
	return state.JoinInput{Vector: r.applied.Clone(), Rows: sequence(r.snapshot())}
}

func sequence(rows []state.Row) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		for _, row := range rows {
			if !yield(row, nil) {
				return
			}
		}
	}
}

// snapshot lists the rows that are not empty, in order.
func (r *replica) snapshot() []state.Row {
	var rows []state.Row
	register := func(class region.Class, key, name string, c *state.RowChange[crdt.Register]) {
		if !c.New.Empty() {
			rows = append(rows, state.Row{Class: class, Key: key, MemberName: name, Register: c.New})
		}
	}
	for key, c := range r.rows.Profile {
		register(region.Profile, key, "", c)
	}
	for key, c := range r.rows.Handle {
		register(region.Handle, key, "", c)
	}
	for m, c := range r.rows.Prefs {
		register(region.Prefs, m.Key, m.Name, c)
	}
	for key, c := range r.rows.Counter {
		if len(c.New) > 0 {
			rows = append(rows, state.Row{Class: region.Counter, Key: key, Counter: c.New})
		}
	}
	for m, c := range r.rows.Tags {
		if len(c.New) > 0 {
			rows = append(rows, state.Row{Class: region.Tags, Key: m.Key, MemberName: m.Name, Dots: c.New})
		}
	}
	for key, doc := range r.rows.Text {
		rows = append(rows, state.Row{Class: region.Text, Key: key, Runs: slices.Collect(doc.Runs())})
	}
	slices.SortFunc(rows, func(a, b state.Row) int { return a.Compare(&b) })
	return rows
}

// join merges donor's state into r's as the writer does, writing about size rows at a
// time.
func (r *replica) join(t rapid.TB, donor *replica, size int) {
	t.Helper()
	before, ended := r.live(), map[state.LedgerKey]int64{}
	err := state.Join(r.origin.Region, r.side(), donor.side(), size, func(rows *state.Rows, account *state.LedgerDelta) error {
		if n := rows.Len(); n > size {
			t.Errorf("%d rows at once, not %d", n, size)
		}
		r.checkChanged(t, rows)
		r.keep(rows, account)
		for key, sum := range account.EventCounts {
			for _, v := range crdt.Verdicts() {
				ended[key] += sum.Count(v)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatalf("%s joins %s: %v", r.origin, donor.origin, err)
	}
	r.applied.Join(donor.applied)
	r.floor = max(r.floor, donor.floor)
	after := r.live()
	for _, sums := range []map[state.LedgerKey]int64{before, after, ended} {
		for key := range sums {
			r.owed[key] += before[key] - after[key] - ended[key]
			before[key], after[key], ended[key] = 0, 0, 0
		}
	}
}

// checkChanged: a join writes the rows that change, and no others, and knows how they
// were.
func (r *replica) checkChanged(t rapid.TB, rows *state.Rows) {
	t.Helper()
	changed(t, rows.Profile, r.rows.Profile)
	changed(t, rows.Prefs, r.rows.Prefs)
	changed(t, rows.Handle, r.rows.Handle)
	changed(t, rows.Counter, r.rows.Counter)
	changed(t, rows.Tags, r.rows.Tags)
}

func changed[K comparable, T any](t rapid.TB, cells, kept map[K]*state.RowChange[T]) {
	t.Helper()
	for key, cell := range cells {
		var was T
		if kept[key] != nil {
			was = kept[key].New
		}
		if diff := cmp.Diff(was, cell.Old, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%v was not as the join says:\n%s", key, diff)
		}
		if cmp.Equal(cell.Old, cell.New, cmpopts.EquateEmpty()) {
			t.Errorf("%v is written and did not change: %+v", key, cell.New)
		}
	}
}
