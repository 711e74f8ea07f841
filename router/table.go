package router

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// region holds the router's connections to one region, and that region's health.
type region struct {
	name          string
	addr          string        // the address of the region, or of the simulated link to it
	configuredRTT time.Duration // the round-trip time according to the topology
	upstream      *upstream
	feedUpstream  *upstream    // a separate connection pool for change feeds, so that they cannot starve ordinary requests
	lastSuccess   atomic.Int64 // the time of the last successful response, in nanoseconds after regionTable.createdAt

	lastReadyResponse atomic.Pointer[readyResponse] // the response to the last passed health check

	// regionTable.mu guards the following fields.
	observedState
}

// observedState is what the router has learned about a region from health checks and requests.
type observedState struct {
	health
	rtt                time.Duration // the round-trip time of the last passed check
	smoothedRTT        time.Duration // the smoothed round-trip time of all passed checks
	avoidedForLagUntil time.Time
	outage             outage
	pinnedPrefixes     data.Pins // the region-pinned key prefixes, as reported by this region
	drainMark          *string   // the last contract.DrainHeader; nil until the region has responded
	lacksData          bool      // the last result of regionTable.lacksWorldData
	lastStaleReport    time.Time // when the region last said that it cannot merge; zero once it counts as up to date
	stopping           bool      // the region is shutting down, and is avoided like a drained one
}

// regionTable holds the state of all regions of one topology, and the choice of the current region.
type regionTable struct {
	cfg            Config
	topology       *topology.Topology
	pinnedPrefixes atomic.Pointer[data.Pins] // the key prefixes that are pinned to a region, merged from the topology and all regions
	metrics        *metrics
	createdAt      time.Time
	lastRequest    atomic.Int64           // the time of the last client request, in nanoseconds after createdAt
	activeRequests atomic.Int64           // the number of requests and feeds in progress
	failedOverFrom atomic.Pointer[region] // the lost region during a failover; nil again once another region has served a client

	*sharedState                  // sharedState.mu also guards the following fields
	regions             []*region // sorted by distance, starting with the router's own region
	currentIndex        int       // the index of the region that gets new requests; -1 while none is ready
	hasEverChosenRegion bool      // distinguishes the first choice of a region at startup from a recovery after a total outage
	removedRegions      []string  // the regions of previous topologies that this topology lacks
}

func newRegionTable(cfg Config, top *topology.Topology) *regionTable {
	w := &regionTable{cfg: cfg, topology: top, createdAt: time.Now(), sharedState: newSharedState(), currentIndex: -1}
	for _, name := range top.RegionNames() {
		r := &region{
			name:          name,
			addr:          top.Address(cfg.Region, name, topology.HTTP),
			configuredRTT: top.RoundTripTime(cfg.Region, name),
			observedState: observedState{health: health{notReadyReason: "not checked yet"}},
		}
		r.upstream, r.feedUpstream = newUpstream(r.addr, r.configuredRTT+cfg.CheckTimeoutMargin), newUpstream(r.addr, r.configuredRTT+cfg.CheckTimeoutMargin)
		r.feedUpstream.requestSlots = make(chan struct{}, httpserver.MaxStreams)
		if name == cfg.Region {
			r.upstream.dial = trust.Redirect(r.upstream.dial, r.addr, cfg.RegionAddress)
			r.feedUpstream.dial = r.upstream.dial
		}
		if cfg.Trust.TLSEnabled() {
			dial := cfg.Trust.Dialer(r.upstream.dial, func() *topology.Topology { return top })
			r.upstream.useTLS(dial, r.configuredRTT)
			r.feedUpstream.useTLS(dial, r.configuredRTT)
		}
		w.regions = append(w.regions, r)
	}
	slices.SortStableFunc(w.regions, func(a, b *region) int { return cmp.Compare(a.configuredRTT, b.configuredRTT) })
	w.mergePinnedPrefixes()
	return w
}

// destination is the region chosen for one attempt.
type destination struct {
	*region
	index           int
	isCurrentRegion bool        // the region is the router's choice for all clients, not a fallback for this request only
	stale           bool        // the region cannot merge its peers' writes
	raisesMinVector bool        // later requests to other regions require the version vector of the response
	minVector       crdt.Vector // the version vector that the region must reach before it responds; nil if there is none
	shortVectorWait bool        // the request gets shortVectorWaitPreference
}

// pickRegion returns the preferred region if it is ready, and otherwise the current region. If that region was already
// tried, it returns the nearest untried ready region, or false if there is none.
func (w *regionTable) pickRegion(preferred string, tried []int) (destination, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := w.currentIndex
	if j := w.indexOf(preferred); j >= 0 && w.regions[j].ready {
		i = j
	}
	if i < 0 || slices.Contains(tried, i) {
		i = chooseRegion(w.candidates(time.Now()), tried)
	}
	if i < 0 {
		return destination{}, false
	}
	r, current := w.regions[i], i == w.currentIndex
	return destination{region: r, index: i, isCurrentRegion: current, stale: r.isStale(), raisesMinVector: current, minVector: w.vectorsSeenByClients.requiredFor(r.name)}, true
}

// isCurrentRegion reports whether region i gets new requests.
func (w *regionTable) isCurrentRegion(i int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return i == w.currentIndex
}

// recordRequest records the time of a client request, and reports whether the router had been idle for longer than
// routerIdleThreshold.
func (w *regionTable) recordRequest(now time.Time) bool {
	since := int64(now.Sub(w.createdAt))
	return since-w.lastRequest.Swap(since) > int64(routerIdleThreshold)
}

// canSlowHealthChecks reports whether region i is healthy and the router is idle.
func (w *regionTable) canSlowHealthChecks(i int) bool {
	if w.activeRequests.Load() > 0 || time.Since(w.createdAt)-time.Duration(w.lastRequest.Load()) <= routerIdleThreshold {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.regions[i].ready && w.regions[i].failStreak == 0
}

// recordServedVector records the version vector of a response, if t.raisesMinVector is set. It must be called before the response is
// sent, so that the client's next request takes the vector into account.
func (w *regionTable) recordServedVector(t destination, vector []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.raisesMinVector && t.ready {
		w.recordVector(t.name, vector)
	}
}

// abortReroute cancels a switch of clients to a region that lags behind what they have already read. The region is then
// avoided for Config.HoldDown.
func (w *regionTable) abortReroute(t destination) {
	if !t.isCurrentRegion || t.minVector == nil {
		return
	}
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	t.avoidedForLagUntil = now.Add(w.cfg.HoldDown)
	for _, name := range w.removedRegions {
		w.discardVector(name) // stop waiting for a removed region's last writes, which may never arrive
	}
	w.updateCurrentRegion(now)
}

func (w *regionTable) nameAt(i int) string {
	if i < 0 {
		return "none"
	}
	return w.regions[i].name
}

func (w *regionTable) names() []string {
	var names []string
	for _, r := range w.regions {
		names = append(names, r.name)
	}
	return names
}

// close aborts all requests to the regions.
func (w *regionTable) close() {
	for _, r := range w.regions {
		r.upstream.markUnreachable(true)
	}
}
