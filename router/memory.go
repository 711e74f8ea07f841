package router

import (
	"slices"
	"sync"

	"github.com/pangea-db/pangea/crdt"
)

// memory is what a world shares with those before and after it, as they serve the same clients. For
// a moment two of them do: an answer of the former one still counts as seen.
type memory struct {
	mu      sync.Mutex
	seen    seen
	last    shown           // the last change of seen
	drained map[string]bool // by region: new requests go to others if possible
}

// shown is a version vector that clients were shown.
type shown struct{ region, vector string }

// show records an answer of a region. Many in a row have the same vector: that of its last commit.
func (m *memory) show(region string, vector []byte) {
	if m.last.region == region && m.last.vector == string(vector) {
		return
	}
	text := string(vector)
	if v, err := crdt.ParseVector(text); err == nil {
		m.seen.answer(region, v)
		m.last = shown{region, text}
	}
}

func (m *memory) forget(region string) {
	m.seen.forget(region)
	m.last = shown{}
}

func newMemory() *memory { return &memory{seen: seen{}, drained: map[string]bool{}} }

// follow has w go on where the world before it is. Nothing else may use w yet.
func (w *world) follow(former *world) {
	w.memory = former.memory
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range slices.Concat(former.left, former.names()) {
		if w.index(name) < 0 {
			w.left = append(w.left, name)
		}
	}
	for i, r := range w.regions {
		j := former.index(r.name)
		if j < 0 {
			delete(w.drained, r.name) // of a region that had this name before
			continue
		}
		r.record = former.regions[j].record
		if j == former.current {
			w.current, w.chosen = i, true
		}
	}
	w.joinPins()
}

// index is the place of a region, or -1.
func (w *world) index(name string) int {
	return slices.IndexFunc(w.regions, func(r *region) bool { return r.name == name })
}
