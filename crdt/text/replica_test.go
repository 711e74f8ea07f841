package text_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
)

// replica is a region with one text, and the model of it.
type replica struct {
	origin  crdt.Origin
	doc     *text.Document
	table   map[text.ID]text.Run // the rows that doc has had written
	model   *model
	applied crdt.Vector
	was     []version // that clients and backups have
}

type version struct {
	seen crdt.Vector
	text string
	rows []text.Run
}

type entry struct {
	origin crdt.Origin
	seq    uint64
	deps   crdt.Vector
	events []event
}

type event struct {
	op         text.Op
	insertions []insertion
	removed    []text.ID
}

// world has the logs of all replicas. No character is inserted twice, so that each character is identifiable.
type world struct {
	replicas []*replica
	entries  []*entry // each after those that it depends on
	chars    int
}

func newWorld(regions ...string) *world {
	w := &world{}
	for _, name := range regions {
		r := &replica{origin: crdt.Origin{Region: name, Epoch: 1}, doc: text.New(nil), table: map[text.ID]text.Run{}, model: newModel(), applied: crdt.Vector{}}
		r.remember()
		w.replicas = append(w.replicas, r)
	}
	return w
}

func (w *world) pick(t *rapid.T) *replica { return rapid.SampledFrom(w.replicas).Draw(t, "replica") }

// fresh returns n characters that were never used.
func (w *world) fresh(n int) string {
	var s strings.Builder
	for range n {
		s.WriteRune(rune('a' + w.chars))
		w.chars++
	}
	return s.String()
}

// save writes the rows that have changed.
func (r *replica) save() []text.Run {
	gone, changed := r.doc.Changes()
	for _, id := range gone {
		delete(r.table, id)
	}
	for _, run := range changed {
		r.table[run.ID] = run
	}
	return changed
}

func (r *replica) remember() {
	r.was = append(r.was, version{r.applied.Clone(), r.doc.String(), slices.Collect(r.doc.Runs())})
}

// entry begins the next entry of r's log.
func (r *replica) entry() *entry {
	return &entry{origin: r.origin, seq: r.applied[r.origin] + 1, deps: r.applied.Clone()}
}

// edit applies a splice to the document, and the same change of characters to the model.
func (r *replica) edit(e *entry, at, remove int, insert string, seen crdt.Vector) error {
	op, err := r.doc.Splice(at, remove, insert, seen, r.origin)
	if err != nil {
		return err
	}
	r.doc.Apply(op, crdt.Dot{Origin: e.origin, Seq: e.seq}, e.deps)
	ev, now := event{op: op}, []rune(r.doc.String())
	for i, old := range slices.Backward([]rune(r.model.String())) {
		if !slices.Contains(now, old) {
			ev.removed = append(ev.removed, r.model.remove(i, i+1)...)
		}
	}
	for i, value := range []rune(insert) {
		id := text.ID{Origin: r.origin, N: op.N + uint64(i)}
		ev.insertions = append(ev.insertions, r.model.insert(slices.Index(now, value), value, id))
	}
	e.events = append(e.events, ev)
	return nil
}

// commit ends an entry.
func (w *world) commit(r *replica, e *entry) {
	w.entries = append(w.entries, e)
	r.applied[e.origin] = e.seq
	r.remember()
}

// receive applies e if it is the next one and all it depends on is there.
func (r *replica) receive(e *entry) bool {
	if r.applied[e.origin]+1 != e.seq || !r.applied.Covers(e.deps) {
		return false
	}
	for _, ev := range e.events {
		r.doc.Apply(ev.op, crdt.Dot{Origin: e.origin, Seq: e.seq}, e.deps)
	}
	r.follow(e)
	r.remember()
	return true
}

// follow applies e to the model only.
func (r *replica) follow(e *entry) {
	for _, ev := range e.events {
		for _, id := range ev.removed {
			r.model.nodes[id].removed = true
		}
		for _, msg := range ev.insertions {
			r.model.apply(msg)
		}
	}
	r.applied[e.origin] = e.seq
}

// restore puts back an old version of r, which goes on as a new epoch.
func (w *world) restore(r *replica, old version) {
	r.doc, r.model, r.applied, r.was = text.New(old.rows), newModel(), crdt.Vector{}, nil
	r.table = map[text.ID]text.Run{}
	for _, run := range old.rows {
		r.table[run.ID] = run
	}
	r.origin.Epoch++
	w.follow(r, old.seen)
}

// follow brings r's model what r has from elsewhere.
func (w *world) follow(r *replica, applied crdt.Vector) {
	for _, e := range w.entries {
		if r.applied[e.origin] < e.seq && applied[e.origin] >= e.seq {
			r.follow(e)
		}
	}
	r.remember()
}

// settle delivers everything to everybody.
func (w *world) settle() {
	for _, r := range w.replicas {
		for _, e := range w.entries {
			r.receive(e)
		}
	}
}

// stable is what everybody had seen who wrote, or will write, what r has yet to apply.
func (w *world) stable(r *replica) crdt.Vector {
	var seen []crdt.Vector
	for _, peer := range w.replicas {
		seen = append(seen, peer.applied)
	}
	for _, e := range w.entries {
		if r.applied[e.origin] < e.seq {
			seen = append(seen, e.deps)
		}
	}
	stable := r.applied.Clone()
	maps.DeleteFunc(stable, func(o crdt.Origin, _ uint64) bool {
		for _, v := range seen {
			stable[o] = min(stable[o], v[o])
		}
		return stable[o] == 0
	})
	return stable
}

// GoString is for the protocol of a test that fails.
func (r *replica) GoString() string { return r.origin.String() }

// GoString is for the protocol of a test that fails.
func (v version) GoString() string { return fmt.Sprintf("%q at %v", v.text, v.seen) }
