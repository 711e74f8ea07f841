package state

import (
	"cmp"
	"time"

	"github.com/pangea-db/pangea/crdt"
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
	ref, deletes := region.Ref{Class: w.Class(), Key: w.Key}, w.Op.Deletes()
	r.WantLife(ref)
	r.mayEnd(ref, w.Expires)
	if w.Obeys != "" {
		r.wantErasure(w.Obeys)
	}
	if deletes {
		r.wantOwnDeletion(ref)
	} else if w.Op != region.ReclaimExpiry {
		rulesOf(ref.Class).want(r, w)
	}
	if w.MustExist {
		recordsOf(ref.Class).wantExistence(r, w.Key)
	}
}

// wantOwnDeletion adds the rows that planning the deletion of a record needs.
func (r *Rows) wantOwnDeletion(ref region.Ref) {
	r.wantDeletion(ref, r.Basis.Generations, r.Basis.Stable)
}

// wantDeletion adds the rows that a deletion needs. It may spare writes of unmet logs that seen does not cover, so it cannot hide those.
func (r *Rows) wantDeletion(ref region.Ref, generational bool, seen crdt.Vector) {
	recordsOf(ref.Class).wantDeletion(r, ref.Key, generational)
	for log, applied := range r.Basis.Applied {
		if last, listed := r.unseen[log]; log.Unmet() && seen[log] < applied && (!listed || seen[log] < last) {
			if r.unseen == nil {
				r.unseen = crdt.Vector{}
			}
			r.unseen[log] = seen[log]
		}
	}
}

// WantEntry adds the rows that applying e needs.
func (r *Rows) WantEntry(e *region.Entry) {
	for i := range e.Events {
		ev := &e.Events[i]
		ref := region.Ref{Class: ev.Class(), Key: ev.Key}
		switch ev.Kind {
		case region.Withheld:
			continue
		case region.RecordDelete:
			r.wantDeletion(ref, ev.Generational, e.Deps)
		case region.ExpirySet:
			r.mayEnd(ref, region.Expiry(ev.Value))
		default:
			rulesOf(ref.Class).wantEvent(r, ev)
		}
		r.WantLife(ref)
	}
}

// WantEnded adds the rows that w needs if its record has an expiry or hidden rows. Call it when the rows are filled. It reports
// whether they must be filled again.
func (r *Rows) WantEnded(w *region.Write, now time.Time) bool {
	for line := range w.Each() {
		if line.Class().Deletable() {
			r.wantEnded(line, now)
		}
	}
	return len(r.unlisted)+len(r.dropping) > 0
}

func (r *Rows) wantEnded(w *region.Write, now time.Time) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	life, rules := r.life(ref), recordsOf(ref.Class)
	if w.Op == region.ReclaimExpiry {
		return
	}
	soon := now.Add(nearExpiry)
	near := life.Expires().Passed(soon) || r.ends[ref].Passed(soon)
	if near && !w.Op.Deletes() {
		r.wantOwnDeletion(ref)
	}
	replays := r.Once[w.Once.Key] != nil && r.Once[w.Once.Key].Now.Used()
	expires := life.Expires() != "" || r.ends[ref] != ""
	if !w.MustExist && (!expires || !replays && (w.Op.Deletes() || w.Expires != "" && creates(w) && !near)) {
		return
	}
	if !w.MustExist {
		rules.wantExistence(r, w.Key)
	}
	if len(life.Cleared) > 0 && ref.Class != region.Text || ref.Class == region.Tags && r.clearing[w.Key] {
		r.wantMembers(ref, 0)
		mark(&r.searching, ref)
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

func want[K comparable, T any](cells map[K]*Cell[T], key K) {
	if cells[key] == nil {
		cells[key] = new(Cell[T])
	}
}
