package router

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/contract"
)

// reportsStale reports whether a response to /readyz says that the region cannot merge its peers' writes. Release 0.4
// lacks the header, but reports stalled merges in the body.
func reportsStale(header http.Header, body []byte) bool {
	var readiness struct {
		Stalled string `json:"stalled"`
	}
	return header.Get(contract.StaleHeader) != "" || json.Unmarshal(body, &readiness) == nil && readiness.Stalled != ""
}

// refusedAsStale reports whether the region has refused the request, and cannot merge its peers' writes.
func (a *response) refusedAsStale() bool {
	return a.outcome == outcomeUnavailable && len(a.resp.Header.Peek(contract.StaleHeader)) > 0
}

func (s *observedState) isStale() bool { return !s.lastStaleReport.IsZero() }

// recordStaleness records whether region i has reported itself as stale. One such report moves the clients away. They
// return after Config.HoldDown without another, so that neither a flapping region nor a late response brings them back.
func (w *regionTable) recordStaleness(i int, stale bool, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.regions[i]
	wasStale := r.isStale()
	switch {
	case stale:
		r.lastStaleReport = now
		if !wasStale {
			w.cfg.Log.Warn("region is stale: it cannot merge the writes of other regions", "peer", r.name)
		}
	case wasStale && now.Sub(r.lastStaleReport) >= w.cfg.HoldDown:
		r.lastStaleReport = time.Time{}
		w.cfg.Log.Info("region is no longer stale", "peer", r.name)
	}
	w.updateCurrentRegion(now)
}

// extendHoldDown keeps avoiding region i if it lacks writes of a stale region, and its response to /readyz says that it
// cannot reach that region. Clients would otherwise move there and back after each hold-down.
func (w *regionTable) extendHoldDown(i int, body []byte, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var readiness struct {
		Unreachable []string `json:"silent"`
	}
	if !now.Before(w.regions[i].avoidedForLagUntil) || json.Unmarshal(body, &readiness) != nil {
		return
	}
	for _, r := range w.regions {
		if r.isStale() && len(w.vectorsSeenByClients[r.name]) > 0 && slices.Contains(readiness.Unreachable, r.name) {
			w.regions[i].avoidedForLagUntil = now.Add(w.cfg.HoldDown)
		}
	}
}

// endHoldDown lets clients leave a stale region for t, which has served a request that required all they have read.
func (w *regionTable) endHoldDown(t destination) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.currentIndex >= 0 && w.regions[w.currentIndex].isStale() {
		t.avoidedForLagUntil = time.Time{}
		w.updateCurrentRegion(time.Now())
	}
}

// mayIgnoreRouterVector reports whether a stale region may serve the request without the writes that this router has seen
// elsewhere. The conditions of a batch need those writes, because not all of its keys may be pinned.
func (f *proxyRequest) mayIgnoreRouterVector() bool {
	return (f.needsOwnRegion() || f.bodyHasPinnedKey()) && (f.route.Kind != contract.Batch || !f.isConditionalWrite())
}

// needsOwnRegion reports whether the request is known to be one that no other region may get. Pinned keys in a body
// count only once another region has been picked.
func (f *proxyRequest) needsOwnRegion() bool {
	return f.ownRegionOnly || !slices.ContainsFunc(f.table.regions, func(r *region) bool {
		return r.name != f.cfg.Region && !f.wouldViolateResidency(r.name)
	})
}
