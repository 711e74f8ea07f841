package router

import (
	"slices"
	"sync"

	"github.com/pangea-db/pangea/crdt"
)

// sharedState is the state that survives a topology reload. The old and the new regionTable share it, because the old
// Router finishes its requests while the new one already serves the same clients.
type sharedState struct {
	mu                   sync.Mutex
	vectorsSeenByClients clientSeenVectors
	pendingWrites        pendingWrites
	lastRecordedVector   servedVector    // the last version vector recorded, kept to avoid parsing the same vector again
	sawWrites            bool            // whether a response or a health check has shown that the world has data
	drainedRegions       map[string]bool // the names of the drained regions, which new requests avoid if possible
}

// servedVector is a version vector that a region has returned to a client.
type servedVector struct{ region, vector string }

// recordVector records the version vector of a response from region. Consecutive responses often have the same vector,
// which is then not parsed again.
func (m *sharedState) recordVector(region string, vector []byte) {
	if m.lastRecordedVector.region == region && m.lastRecordedVector.vector == string(vector) {
		return
	}
	text := string(vector)
	if v, err := crdt.ParseVector(text); err == nil {
		m.vectorsSeenByClients.record(region, v)
		m.sawWrites = m.sawWrites || !(crdt.Vector{}).Covers(v)
		m.lastRecordedVector = servedVector{region, text}
	}
}

func (m *sharedState) discardVector(region string) {
	m.vectorsSeenByClients.discard(region)
	m.lastRecordedVector = servedVector{}
}

func newSharedState() *sharedState {
	return &sharedState{vectorsSeenByClients: clientSeenVectors{}, drainedRegions: map[string]bool{}}
}

// inheritState copies the state of the previous table after a topology reload. It must be called before the new table
// is used.
func (w *regionTable) inheritState(previous *regionTable) {
	w.sharedState = previous.sharedState
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range slices.Concat(previous.removedRegions, previous.names()) {
		if w.indexOf(name) < 0 {
			w.removedRegions = append(w.removedRegions, name)
		}
	}
	for i, r := range w.regions {
		j := previous.indexOf(r.name)
		if j < 0 {
			delete(w.drainedRegions, r.name) // a newly added region must not inherit the drained flag of a removed region with the same name
			continue
		}
		r.observedState = previous.regions[j].observedState
		if j == previous.currentIndex {
			w.currentIndex, w.hasEverChosenRegion = i, true
		}
	}
	w.mergePinnedPrefixes()
}

// indexOf returns the position of the named region in w.regions, or -1.
func (w *regionTable) indexOf(name string) int {
	return slices.IndexFunc(w.regions, func(r *region) bool { return r.name == name })
}
