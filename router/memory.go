package router

import (
	"slices"
	"sync"

	"github.com/pangea-db/pangea/crdt"
)

// sharedState is the state that survives a topology reload. The old and the new regionTable share it, because the old
// Router finishes its requests while the new one already serves the same clients.
type memory struct {
	mu      sync.Mutex
	seen    seen
	last    shown           // the most recent update of seen, for skipping duplicates
	drained map[string]bool // the names of the drained regions, which new requests avoid if possible
}

// servedVector is a version vector that a region has returned to a client.
type shown struct{ region, vector string }

// recordVector records the version vector of a response from region. Consecutive responses often have the same vector,
// which is then not parsed again.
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

// inherit takes over the state of the previous table after a topology reload. w must not be in use yet.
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
			delete(w.drained, r.name) // drop a stale drain of an earlier region with the same name
			continue
		}
		r.record = former.regions[j].record
		if j == former.current {
			w.current, w.chosen = i, true
		}
	}
	w.joinPins()
}

// index returns the position of the named region in w.regions, or -1.
func (w *world) index(name string) int {
	return slices.IndexFunc(w.regions, func(r *region) bool { return r.name == name })
}
