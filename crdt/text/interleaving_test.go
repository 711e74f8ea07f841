package text_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
)

// change makes one splice of today's text, as an entry of its own.
func (w *world) change(t rapid.TB, r *replica, at, remove int, insert string) *entry {
	t.Helper()
	return w.changeOld(t, r, r.applied, at, remove, insert)
}

// changeOld makes one splice of the text at the version seen.
func (w *world) changeOld(t rapid.TB, r *replica, seen crdt.Vector, at, remove int, insert string) *entry {
	t.Helper()
	e := r.entry()
	if err := r.edit(e, at, remove, insert, seen); err != nil {
		t.Fatal(err)
	}
	w.commit(r, e)
	return e
}

// TestDocument_KeepsWholeWhatOnePersonTyped: three people type character by character at the same place, each of them forwards,
// backwards, and in between his own characters. Either they are cut off from each other, or nobody looks at what arrives from
// the others; then they do not go back to before their first character.
func TestDocument_KeepsWholeWhatOnePersonTyped(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld("ap", "eu", "us")
		w.change(t, w.replicas[0], 0, 0, "()")
		w.settle()
		cut, typed, seen := rapid.Bool().Draw(t, "cut"), map[*replica]string{}, map[*replica]crdt.Vector{}
		for range rapid.IntRange(1, 20).Draw(t, "characters") {
			r, char := w.pick(t), w.fresh(1)
			size, first := utf8.RuneCountInString(typed[r]), 0
			if !cut {
				w.deliver(t)
				first = min(1, size)
			}
			at := rapid.IntRange(first, size).Draw(t, "at")
			if seen[r] == nil {
				seen[r] = crdt.Vector{w.replicas[0].origin: 1}
			}
			e := w.changeOld(t, r, seen[r], 1+at, 0, char)
			seen[r][e.origin] = e.seq
			typed[r] = string(slices.Insert([]rune(typed[r]), at, []rune(char)...))
		}
		w.settle()
		for _, r := range w.replicas {
			for _, text := range typed {
				if !strings.Contains(r.doc.String(), text) {
					t.Fatalf("%q was torn apart in %q", text, r.doc)
				}
			}
		}
	})
}

// TestCollect_LeavesWhatOrdersOthers: x and y were inserted at the same time at the same place. x is removed, and
// everybody knows. Then somebody inserts z there who has not seen y. Only x determines where z goes.
func TestCollect_LeavesWhatOrdersOthers(t *testing.T) {
	for _, regions := range [][]string{{"us", "eu", "ap"}, {"ap", "eu", "us"}} {
		w := newWorld(regions...)
		a, b, c := w.replicas[0], w.replicas[1], w.replicas[2]
		w.change(t, a, 0, 0, "()")
		w.settle()
		x, y := w.change(t, a, 1, 0, "x"), w.change(t, b, 1, 0, "y")
		removal, more := w.change(t, a, 1, 1, ""), w.change(t, a, 2, 0, "!")
		for _, e := range []*entry{x, removal, more} {
			b.receive(e)
			c.receive(e)
		}
		a.receive(y)
		a.doc.Collect(w.stable(a), all)
		w.change(t, c, 1, 0, "z")
		w.settle()
		for _, r := range w.replicas {
			if got, want := r.doc.String(), r.model.String(); got != want {
				t.Errorf("%v has %q, want %q", r.origin, got, want)
			}
		}
	}
}

// TestSplice_CountsWhatTheClientSaw: somebody removes a character that another has removed before, which he has not seen, and
// types on. His places still count from what he sees.
func TestSplice_CountsWhatTheClientSaw(t *testing.T) {
	w := newWorld("eu", "us")
	a, b := w.replicas[0], w.replicas[1]
	w.change(t, a, 0, 0, "abc")
	w.settle()
	seen := b.applied.Clone()
	w.change(t, a, 0, 1, "")
	w.settle()
	seen[b.origin] = w.changeOld(t, b, seen, 0, 1, "").seq
	w.changeOld(t, b, seen, 1, 0, "x")
	if got := b.doc.String(); got != "bxc" {
		t.Errorf("the text is %q", got)
	}
}
