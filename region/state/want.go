package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Member names a tag of a set, or a field of prefs.
type Member struct{ Key, Name string }

// Cell is a row, or the rows of one key, as read (Was) and as changed (Now).
type Cell[T any] struct{ Was, Now T }

// Answer is stored under an idempotency key.
type Answer struct {
	Hash   region.Checksum
	Terms  region.Terms
	Result region.Result
}

// Used reports whether a write was made under the key.
func (a Answer) Used() bool { return a.Result.Outcome != 0 }

// Want adds the rows that planning w needs.
func (r *Rows) Want(w *region.Write) {
	for line := range w.Each() {
		r.wantLine(line)
	}
	if w.Once.Key != "" {
		want(r.Once, w.Once.Key)
	}
}

func (r *Rows) wantLine(w *region.Write) {
	ref, deletes := region.Ref{Class: w.Class(), Key: w.Key}, w.Op == region.DeleteRecord || w.Op == region.ExpireRecord
	r.WantLife(ref)
	r.mayEnd(ref, w.Expires)
	if w.Obeys != "" {
		r.wantErasure(w.Obeys)
	}
	if deletes {
		recordsOf(ref.Class).wantRecord(r, w.Key, true)
	} else {
		rulesOf(ref.Class).want(r, w)
	}
	if w.MustExist {
		recordsOf(ref.Class).wantRecord(r, w.Key, false)
	}
}

// WantEvent adds the rows that applying ev needs.
func (r *Rows) WantEvent(ev *region.Event) {
	ref := region.Ref{Class: ev.Class(), Key: ev.Key}
	switch ev.Kind {
	case region.Withheld:
		return
	case region.RecordDelete:
		recordsOf(ref.Class).wantRecord(r, ev.Key, true)
	case region.ExpirySet:
		r.mayEnd(ref, region.Expiry(ev.Value))
	default:
		rulesOf(ref.Class).wantEvent(r, ev)
	}
	r.WantLife(ref)
}

// WantEnded adds the rows that w needs if its record may have ended by now, or is a set with deleted rows. Call it when the rows are
// filled. It reports whether they must be filled again.
func (r *Rows) WantEnded(w *region.Write, now time.Time) bool {
	for line := range w.Each() {
		r.wantEnded(line, now)
	}
	return len(r.unlisted) > 0
}

func (r *Rows) wantEnded(w *region.Write, now time.Time) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	if ref.Class.Deletable() && (r.life(ref).Expires().Passed(now) || r.ends[ref].Passed(now)) {
		recordsOf(ref.Class).wantRecord(r, w.Key, true)
	}
	if w.MustExist && ref.Class == region.Tags && (len(r.life(ref).Cleared) > 0 || r.clearing[w.Key]) {
		r.wantMembers(ref, maxHidden)
	}
}

func (r *Rows) mayEnd(ref region.Ref, end region.Expiry) {
	if end == "" {
		return
	}
	if r.ends == nil {
		r.ends = map[region.Ref]region.Expiry{}
	}
	r.ends[ref] = min(end, cmp.Or(r.ends[ref], end))
}

// WantLife adds the life of a record, if its class has any.
func (r *Rows) WantLife(ref region.Ref) {
	if !ref.Class.Deletable() {
		return
	}
	if r.Lives == nil {
		r.Lives = map[region.Class]map[string]*Cell[Life]{}
	}
	if r.Lives[ref.Class] == nil {
		r.Lives[ref.Class] = map[string]*Cell[Life]{}
	}
	want(r.Lives[ref.Class], ref.Key)
}

func (r *Rows) life(ref region.Ref) *Life { return &r.Lives[ref.Class][ref.Key].Now }

// WantMember adds a tag or a field, and the life of its record.
func (r *Rows) WantMember(class region.Class, m Member) {
	r.WantLife(region.Ref{Class: class, Key: m.Key})
	if class == region.Tags {
		want(r.Tags, m)
	} else {
		want(r.Prefs, m)
	}
}

// wantMembers adds up to n tags or fields of a record, beside those that the cycle changes.
func (r *Rows) wantMembers(ref region.Ref, n int) {
	if r.unlisted == nil {
		r.unlisted = map[region.Ref]int{}
	}
	r.unlisted[ref] = max(r.unlisted[ref], n)
}

// Unlisted returns, once, the records whose tags or fields are wanted, and how many of each. The store adds them by WantMember
// before it fills the rows.
func (r *Rows) Unlisted() map[region.Ref]int {
	if len(r.unlisted) == 0 {
		return nil
	}
	most, changed := r.unlisted, r.members()
	for ref := range most {
		most[ref] += len(changed[ref])
	}
	r.unlisted = nil
	return most
}

// members returns the names in Tags and Prefs, sorted.
func (r *Rows) members() map[region.Ref][]string {
	names := map[region.Ref][]string{}
	for class, members := range map[region.Class]iter.Seq[Member]{region.Tags: maps.Keys(r.Tags), region.Prefs: maps.Keys(r.Prefs)} {
		for m := range members {
			ref := region.Ref{Class: class, Key: m.Key}
			names[ref] = append(names[ref], m.Name)
		}
	}
	for _, some := range names {
		slices.Sort(some)
	}
	return names
}

func want[K comparable, T any](cells map[K]*Cell[T], key K) {
	if cells[key] == nil {
		cells[key] = new(Cell[T])
	}
}
