package router

import (
	"slices"
	"sync"

	"github.com/pangea-db/pangea/crdt"
)

// sharedState is the state that survives a topology reload. The old and the new regionTable share it, because the old
// Router finishes its requests while the new one already serves the same clients.
type sharedState struct {
	mu           sync.Mutex
	seen         seenVectors
	lastRecorded servedVector    // the last version vector recorded, kept to avoid parsing the same vector again
	drained      map[string]bool // the names of the drained regions, which new requests avoid if possible
}

// servedVector is a version vector that a region has returned to a client.
type servedVector struct{ region, vector string }

// recordVector records the version vector of a response from region. Consecutive responses often have the same vector,
// which is then not parsed again.
func (m *sharedState) recordVector(region string, vector []byte) {
	if m.lastRecorded.region == region && m.lastRecorded.vector == string(vector) {
		return
	}
	text := string(vector)
	if v, err := crdt.ParseVector(text); err == nil {
		m.seen.record(region, v)
		m.lastRecorded = servedVector{region, text}
	}
}

func (m *sharedState) discardVector(region string) {
	m.seen.discard(region)
	m.lastRecorded = servedVector{}
}

func newSharedState() *sharedState {
	return &sharedState{seen: seenVectors{}, drained: map[string]bool{}}
}

// inheritState copies the state of the previous table after a topology reload. It must be called before the new table
// is used.
func (w *regionTable) inherit(previous *regionTable) {
	w.sharedState = previous.sharedState
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range slices.Concat(previous.removedRegions, previous.names()) {
		if w.index(name) < 0 {
			w.removedRegions = append(w.removedRegions, name)
		}
	}
	for i, r := range w.regions {
		j := previous.index(r.name)
		if j < 0 {
			delete(w.drained, r.name) // a newly added region must not inherit the drained flag of a removed region with the same name
			continue
		}
		r.observedState = previous.regions[j].observedState
		if j == previous.current {
			w.current, w.everChosen = i, true
		}
	}
	w.mergePins()
}

// index returns the position of the named region in w.regions, or -1.
func (w *regionTable) index(name string) int {
	return slices.IndexFunc(w.regions, func(r *region) bool { return r.name == name })
}
