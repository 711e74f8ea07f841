package text_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
)

// TestDocument_EqualsTheModel edits, delivers, collects, joins and rebuilds at random, and compares each text
// with the model that only ever gets the characters one by one.
func TestDocument_EqualsTheModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld("ap", "eu", "us")
		t.Repeat(map[string]func(*rapid.T){
			"edit":    w.edit,
			"deliver": w.deliver,
			"collect": func(t *rapid.T) {
				r := w.pick(t)
				r.doc.Collect(w.stable(r), rapid.SampledFrom([]int{1, all}).Draw(t, "most"))
			},
			"rebuild": func(t *rapid.T) {
				r := w.pick(t)
				r.save()
				rows := rapid.Permutation(slices.Collect(maps.Values(r.table))).Draw(t, "rows")
				if r.doc = text.New(rows); !text.Valid(rows) {
					t.Fatalf("a snapshot with these rows would be refused: %v", rows)
				}
			},
			"join": w.join,
			"":     w.check,
		})
		w.settle()
		w.check(t)
		for _, r := range w.replicas {
			r.doc.Collect(r.applied, all)
			checkCollected(t, r.doc)
			if r.doc.String() != w.replicas[0].doc.String() {
				t.Fatalf("%q and %q", r.doc, w.replicas[0].doc)
			}
		}
	})
}

// edit makes an entry of up to three splices, by clients that have seen different versions.
func (w *world) edit(t *rapid.T) {
	r := w.pick(t)
	e := r.entry()
	for range rapid.IntRange(1, 3).Draw(t, "events") {
		seen := rapid.SampledFrom(r.was).Draw(t, "version")
		if rapid.Bool().Draw(t, "now") {
			seen = version{seen: r.applied.Clone(), text: r.doc.String()}
			seen.seen[r.origin] = e.seq // with what this entry has so far
		}
		chars := []rune(seen.text)
		at := rapid.IntRange(0, len(chars)).Draw(t, "at")
		remove := rapid.IntRange(0, min(4, len(chars)-at)).Draw(t, "remove")
		insert := w.fresh(rapid.IntRange(0, 4).Draw(t, "insert"))
		before := r.doc.String()
		switch err := r.edit(e, at, remove, insert, seen.seen); {
		case errors.Is(err, text.ErrSeen):
			continue
		case err != nil:
			t.Fatal(err)
		}
		checkSplice(t, before, r.doc.String(), chars[:at], chars[at:at+remove], chars[at+remove:], insert)
	}
	w.commit(r, e)
}

// checkSplice: of the text only the characters are gone that the client removed, and what it inserted
// is contiguous between those to its left and to its right.
func checkSplice(t *rapid.T, before, after string, left, removed, right []rune, insert string) {
	kept := strings.Map(func(l rune) rune {
		if slices.Contains(removed, l) {
			return -1
		}
		return l
	}, before)
	head, tail, found := strings.Cut(after, insert)
	if !found || head+tail != kept {
		t.Fatalf("%q became %q, without %q and with %q", before, after, string(removed), insert)
	}
	if insert != "" && (strings.ContainsAny(tail, string(left)) || strings.ContainsAny(head, string(right))) {
		t.Fatalf("%q is not between %q and %q in %q", insert, string(left), string(right), after)
	}
}

func (w *world) deliver(t *rapid.T) {
	r := w.pick(t)
	from := w.pick(t)
	for _, e := range w.entries {
		if e.origin.Region == from.origin.Region && r.receive(e) && rapid.Bool().Draw(t, "enough") {
			return
		}
	}
}

// join joins the state of another replica. Sometimes this one was restored from a backup before; then it may also get
// what the other has applied by the logs.
func (w *world) join(t *rapid.T) {
	r, from := w.pick(t), w.pick(t)
	if r == from {
		return
	}
	if rapid.IntRange(0, 3).Draw(t, "restore") == 0 {
		w.restore(r, rapid.SampledFrom(r.was).Draw(t, "backup"))
		if rapid.Bool().Draw(t, "logs") {
			for _, e := range w.entries {
				if from.applied[e.origin] >= e.seq {
					r.receive(e)
				}
			}
			return
		}
	}
	r.save()
	theirs := text.New(slices.Collect(from.doc.Runs()))
	r.doc = text.Join(r.doc, theirs, r.applied, from.applied)
	w.follow(r, from.applied)
}

// checkCollected: of the removed runs only the last one of each log is left, and no neighbours could be one run.
func checkCollected(t rapid.TB, d *text.Document) {
	t.Helper()
	highest := map[crdt.Origin]uint64{}
	for r := range d.Runs() {
		highest[r.Origin] = max(highest[r.Origin], r.N)
	}
	var next text.ID // of a character that goes on with the run before
	before := 0
	for r := range d.Runs() {
		size := utf8.RuneCountInString(r.Text)
		switch {
		case len(r.Removed) > 0 && r.N < highest[r.Origin]:
			t.Fatalf("%v %d is left", r.Origin, r.N)
		case len(r.Removed) > 0:
			next = text.ID{}
			continue
		case size > 0 && r.ID == next && before+size <= 1000:
			t.Fatalf("%v %d is a run of its own", r.Origin, r.N)
		}
		next, before = text.ID{Origin: r.Origin, N: r.N + uint64(size)}, size
	}
}

func (w *world) check(t *rapid.T) {
	for _, r := range w.replicas {
		if got, want := r.doc.String(), r.model.String(); got != want {
			t.Fatalf("%v has %q, want %q", r.origin, got, want)
		}
	}
}
