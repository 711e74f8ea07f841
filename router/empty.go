package router

import (
	"net/http"

	"github.com/pangea-db/pangea/region/contract"
)

// lacksDataReason is why a region for which lacksWorldData holds is not ready.
const lacksDataReason = "began empty and has not caught up with a peer, although this world has data; let it reach a peer, or restart the router if the world is new"

// hasSeenWrites reports whether any region has shown this router a write.
func (m *sharedState) hasSeenWrites() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.sawWrites
}

// lacksWorldData records the headers of a health check of region i, and reports whether the region is an empty
// replacement. The region cannot know that, because it looks like the first region of a new world. The result holds
// until the region has caught up with a peer, even if it stores some writes or restarts meanwhile.
//
// sawWrites must have been read before the check began, because a new world's first write may overtake the check.
func (w *regionTable) lacksWorldData(i int, header http.Header, sawWrites bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	r, empty := w.regions[i], header.Get(contract.EmptyHeader)
	if empty == "" { // The region is not ready, or runs an older release.
		return false
	}
	w.sawWrites = w.sawWrites || empty == "false"
	r.lacksData = header.Get(contract.AloneHeader) != "" && (r.lacksData || sawWrites && empty == "true")
	return r.lacksData
}
