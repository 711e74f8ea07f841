package text_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
)

// rows is runs as a table, without their places.
func rows(runs []text.Run) (table []string) {
	for _, r := range runs {
		row := fmt.Sprintf("%v %d %q, entry %d", r.Origin, r.N, r.Text, r.Seq)
		if r.ID == (text.ID{}) {
			row = "start"
		}
		if len(r.Removed) > 0 {
			row += ", removed by " + r.Removed.String()
		}
		if r.After != (text.ID{}) {
			row += fmt.Sprintf(", after %v %d", r.After.Origin, r.After.N)
		}
		if len(r.Seen) > 0 {
			row += ", seen " + r.Seen.String()
		}
		table = append(table, row)
	}
	return table
}

func expect(t *testing.T, runs []text.Run, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, rows(runs)); diff != "" {
		t.Error(diff)
	}
}

// splice applies an edit of today's text as an entry of its own, and returns the rows that it writes.
func (r *replica) splice(t testing.TB, at, remove int, insert string) []text.Run {
	t.Helper()
	op, err := r.doc.Splice(at, remove, insert, r.applied, r.origin)
	if err != nil {
		t.Fatal(err)
	}
	seen := r.applied.Clone()
	r.applied[r.origin]++
	r.doc.Apply(op, crdt.Dot{Origin: r.origin, Seq: r.applied[r.origin]}, seen)
	return r.save()
}

func TestDocument_EditsWriteFewRows(t *testing.T) {
	r := newWorld("us").replicas[0]
	expect(t, r.splice(t, 0, 0, "Hello you"),
		`start`,
		`us 1 "Hello you", entry 1`)
	expect(t, r.splice(t, 5, 1, ", "),
		`us 1 "Hello", entry 1`,
		`us 6 " ", entry 1, removed by us=2, after us 5`,
		`us 7 "you", entry 1, after us 6`,
		`us 10 ", ", entry 2, after us 5, seen us=1`)
	expect(t, r.splice(t, 10, 0, "!"),
		`us 12 "!", entry 3, after us 9, seen us=2`)
	r.doc.Collect(r.applied, all)
	gone, changed := r.doc.Changes()
	if want := (text.ID{Origin: r.origin, N: 6}); !slices.Equal(gone, []text.ID{want}) {
		t.Errorf("gone are %v, not %v", gone, want)
	}
	expect(t, changed,
		`start, seen us=3`,
		`us 1 "Hello", entry 1`,
		`us 10 ", ", entry 2`,
		`us 7 "you", entry 1`,
		`us 12 "!", entry 3`)
	expect(t, slices.Collect(r.doc.Runs()),
		`start, seen us=3`,
		`us 1 "Hello", entry 1`,
		`us 10 ", ", entry 2`,
		`us 7 "you", entry 1`,
		`us 12 "!", entry 3`)
}

// TestCollect_JoinsRuns: characters that were typed one by one become one row, also after something between them was removed.
func TestCollect_JoinsRuns(t *testing.T) {
	r := newWorld("us").replicas[0]
	for i, char := range "héllo" {
		r.splice(t, min(i, utf8.RuneCountInString(r.doc.String())), 0, string(char))
	}
	r.doc.Collect(r.applied, all)
	r.splice(t, 2, 0, "no")
	r.splice(t, 2, 2, "")
	r.splice(t, 5, 0, "!")
	r.doc.Collect(r.applied, all)
	expect(t, slices.Collect(r.doc.Runs()),
		`start, seen us=8`,
		`us 1 "héllo", entry 1`,
		`us 8 "!", entry 8`)
}

// TestCollect_LeavesTheLastNumber: a number that was given to a removed character is not given again.
func TestCollect_LeavesTheLastNumber(t *testing.T) {
	r := newWorld("us").replicas[0]
	r.splice(t, 0, 0, "gone")
	r.splice(t, 0, 4, "")
	r.doc.Collect(r.applied, all)
	r.doc = text.New(slices.Collect(r.doc.Runs()))
	expect(t, slices.Collect(r.doc.Runs()), `start, seen us=2`, `us 4 " ", entry 1, removed by us=2`) // and nothing that was written
	expect(t, r.splice(t, 0, 0, "new"), `us 5 "new", entry 3, seen us=2`)
}

// TestCollect_InParts: what is left for the next time is collected then.
func TestCollect_InParts(t *testing.T) {
	r := newWorld("us").replicas[0]
	for i := range 2000 {
		r.splice(t, i/2, 0, "x")
	}
	times := 1
	for ; r.doc.Collect(r.applied, 100); times++ {
		if rows := len(r.save()); rows > 600 {
			t.Fatalf("%d rows are written at once", rows)
		}
	}
	r.save()
	checkCollected(t, r.doc)
	if times < 4 {
		t.Errorf("it took %d times", times)
	}
}

// TestCollect_GoesOnAfterARestart: what a document has left, the next one of the same rows collects.
func TestCollect_GoesOnAfterARestart(t *testing.T) {
	r := newWorld("us").replicas[0]
	for i := range 2000 {
		r.splice(t, i, 0, "x")
	}
	if !r.doc.Collect(r.applied, 100) {
		t.Fatal("all was collected at once")
	}
	r.save()
	r.doc = text.New(slices.Collect(maps.Values(r.table)))
	r.doc.Collect(r.applied, all)
	checkCollected(t, r.doc)
}

// TestCollect_LeavesNoFormerBlank: once a log has a later character, wherever that is, the blank of the one before goes.
func TestCollect_LeavesNoFormerBlank(t *testing.T) {
	r := newWorld("us").replicas[0]
	for range 400 { // more than a block
		r.splice(t, 0, 0, "x")
	}
	r.splice(t, 0, 1, "")
	r.doc.Collect(r.applied, all)
	r.splice(t, 399, 0, "y")
	r.doc.Collect(r.applied, all)
	checkCollected(t, r.doc)
}

func TestDocument_LongTextsHaveSeveralRows(t *testing.T) {
	r := newWorld("us").replicas[0]
	long := strings.Repeat("äbcdefghi𝄞", 1234)
	r.splice(t, 0, 0, long)
	r.doc.Collect(r.applied, all)
	r.save()
	if changed := r.splice(t, 5005, 0, "x"); len(changed) > 3 {
		t.Errorf("an edit writes %d rows", len(changed))
	}
	for run := range r.doc.Runs() {
		if n := utf8.RuneCountInString(run.Text); n > 1000 {
			t.Errorf("a run has %d characters", n)
		}
	}
	if at := strings.Index(long, "fghi𝄞äbcde") + 500*len("äbcdefghi𝄞"); r.doc.String() != long[:at]+"x"+long[at:] {
		t.Error("x is not behind the character 5005")
	}
}

// TestDocument_Size: characters count as the bytes that they take, and until they are collected removed ones too.
func TestDocument_Size(t *testing.T) {
	r := newWorld("us").replicas[0]
	long := strings.Repeat("語", 10_000)
	want := func(least, most int) {
		t.Helper()
		if size := r.doc.Size(); size < least || size > most {
			t.Errorf("the size is %d, not from %d to %d", size, least, most)
		}
	}
	r.splice(t, 0, 0, long)
	want(2*len(long), 4*len(long))
	r.splice(t, 0, 10_000, "")
	want(len(long), 4*len(long))
	r.doc.Collect(r.applied, all)
	want(0, 1000)
}

func TestSplice_Refuses(t *testing.T) {
	r := newWorld("us").replicas[0]
	r.splice(t, 0, 0, "one")
	old := r.applied.Clone()
	for _, tt := range []struct{ at, remove int }{{4, 0}, {-1, 0}, {0, 4}, {3, 1}, {2, -1}} {
		if _, err := r.doc.Splice(tt.at, tt.remove, "x", old, r.origin); !errors.Is(err, text.ErrPlace) {
			t.Errorf("%+v: got %v", tt, err)
		}
	}
	r.applied[eu] = 7 // of other texts
	r.doc.Collect(r.applied, all)
	if _, err := r.doc.Splice(3, 0, "x", old, r.origin); err != nil {
		t.Errorf("the text has not changed, but: %v", err)
	}
	r.splice(t, 0, 1, "")
	r.doc.Collect(r.applied, all)
	if _, err := r.doc.Splice(3, 0, "x", old, r.origin); !errors.Is(err, text.ErrSeen) {
		t.Errorf("what the client saw is collected, but: %v", err)
	}
}

// TestDocument_EditsWriteFewRowsOnAverage: where many characters go between two, some of them get new places now and then.
func TestDocument_EditsWriteFewRowsOnAverage(t *testing.T) {
	for name, at := range map[string]func(i int) int{
		"forwards":  func(i int) int { return 1 + i },
		"backwards": func(int) int { return 1 },
		"inwards":   func(i int) int { return 1 + (i+1)/2 },
	} {
		r, written := newWorld("us").replicas[0], 0
		r.splice(t, 0, 0, "()")
		for i := range 5000 {
			written += len(r.splice(t, at(i), 0, string(rune('a'+i))))
		}
		if written > 10*5000 {
			t.Errorf("%s: 5000 edits write %d rows", name, written)
		}
		if same := text.New(slices.Collect(r.doc.Runs())); same.String() != r.doc.String() {
			t.Errorf("%s: the rows have another order", name)
		}
	}
}

// TestCollect_LongSelections: of many runs the last ones go, then all others at once.
func TestCollect_LongSelections(t *testing.T) {
	const size = 400 // three blocks
	r := newWorld("us").replicas[0]
	for range size {
		r.splice(t, 0, 0, "x")
	}
	rows := slices.Collect(r.doc.Runs())
	for n := range 150 {
		r.doc = text.New(rows)
		r.splice(t, size-n, n, "")
		r.doc.Collect(r.applied, all)
		r.splice(t, 0, size-n, "")
		r.doc.Collect(r.applied, all)
		if left := slices.Collect(r.doc.Runs()); len(left) != 2 {
			t.Fatalf("%d runs are left", len(left))
		}
	}
}

// TestApply_WithoutALostChar: what two people typed after a character that was lost for good is in the same order everywhere.
func TestApply_WithoutALostChar(t *testing.T) {
	w := newWorld("eu", "ap", "us")
	lost := w.change(t, w.replicas[0], 0, 0, "lost")
	var typed []*entry
	for _, r := range w.replicas[1:] {
		r.receive(lost)
		typed = append(typed, w.change(t, r, 4, 0, " kept by "+r.origin.Region))
	}
	for range 2 {
		r := newWorld("sa").replicas[0]
		for _, e := range typed {
			r.doc.Apply(e.events[0].op, crdt.Dot{Origin: e.origin, Seq: 1}, e.deps)
		}
		if got := r.doc.String(); got != " kept by ap kept by us" {
			t.Errorf("the text is %q", got)
		}
		slices.Reverse(typed)
	}
}

// all is more rows than any text of a test has.
const all = 1 << 30

var eu = crdt.Origin{Region: "eu", Epoch: 1}
