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
)

// region holds the router's connections to one region, and that region's health.
type region struct {
	name     string
	addr     string        // the address of the region, or of the simulated link to it
	distance time.Duration // the round-trip time according to the topology
	upstream *upstream
	feeds    *upstream    // a separate pool for feeds, so that they do not use up request slots
	lastGood atomic.Int64 // the time of the last successful response, in nanoseconds after regionTable.createdAt

	readiness atomic.Pointer[readiness] // the response to the last passed health check

	// regionTable.mu guards the following fields.
	record
}

// observedState is what the router has learned about a region from health checks and requests.
type record struct {
	health
	rtt       time.Duration // the round-trip time of the last passed check
	smoothed  time.Duration // the smoothed round-trip time of all passed checks
	heldUntil time.Time
	outage    outage
	pins      data.Pins // the pinned prefixes that the region enforces
}

// regionTable holds the state of all regions of one topology, and the choice of the current region.
type world struct {
	cfg      Config
	top      *topology.Topology
	pins     atomic.Pointer[data.Pins] // the value that Router.Pins returns
	metrics  *metrics
	begun    time.Time
	asked    atomic.Int64           // the time of the last client request, in nanoseconds after createdAt
	flights  atomic.Int64           // the number of requests and feeds in progress
	deserted atomic.Pointer[region] // the previous current region, from its loss until another region has served a client

	*memory           // sharedState.mu also guards the following fields
	regions []*region // sorted by distance, starting with the router's own region
	current int       // the index of the region that gets new requests; -1 while none is ready
	chosen  bool      // a current region has been chosen at least once
	left    []string  // the regions of previous topologies that this topology lacks
}

func newWorld(cfg Config, top *topology.Topology) *world {
	w := &world{cfg: cfg, top: top, begun: time.Now(), memory: newMemory(), current: -1}
	for _, name := range top.Names() {
		r := &region{
			name:     name,
			addr:     top.Address(cfg.Region, name, topology.HTTP),
			distance: top.Distance(cfg.Region, name),
			record:   record{health: health{reason: "not checked yet"}},
		}
		r.upstream, r.feeds = newUpstream(r.addr, r.distance+cfg.CheckSlack), newUpstream(r.addr, r.distance+cfg.CheckSlack)
		r.feeds.slots = make(chan struct{}, httpserver.MaxStreams)
		if cfg.Trust.Secures() {
			dial := cfg.Trust.Dialer(r.upstream.dial, func() *topology.Topology { return top })
			r.upstream.secure(dial, r.distance)
			r.feeds.secure(dial, r.distance)
		}
		w.regions = append(w.regions, r)
	}
	slices.SortStableFunc(w.regions, func(a, b *region) int { return cmp.Compare(a.distance, b.distance) })
	w.joinPins()
	return w
}

// destination is the region chosen for one attempt.
type ticket struct {
	*region
	index  int
	chosen bool        // the region is the current region, not a fallback for this request only
	demand crdt.Vector // the version vector that the response must cover; nil if there is none
}

// pick chooses a region that is not in tried. It takes the preferred region if that is ready, or else the current
// region, and falls back to the nearest ready one. It returns false if no region is left.
func (w *world) pick(wanted string, tried []int) (ticket, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := w.current
	if j := w.index(wanted); j >= 0 && w.regions[j].ready {
		i = j
	}
	if i < 0 || slices.Contains(tried, i) {
		i = choose(w.views(time.Now()), tried)
	}
	if i < 0 {
		return ticket{}, false
	}
	r := w.regions[i]
	return ticket{region: r, index: i, chosen: i == w.current, demand: w.seen.demand(r.name)}, true
}

// recordRequest records the time of a client request, and reports whether the router had been idle for longer than
// idleAfter.
func (w *world) wakes(now time.Time) bool {
	since := int64(now.Sub(w.begun))
	return since-w.asked.Swap(since) > int64(quietAfter)
}

// canCheckRarely reports whether region i is healthy and the router is idle.
func (w *world) calm(i int) bool {
	if w.flights.Load() > 0 || time.Since(w.begun)-time.Duration(w.asked.Load()) <= quietAfter {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.regions[i].ready && w.regions[i].falls == 0
}

// recordSeen records the version vector of a response from the current region. It must be called before the response is
// sent, so that the client's next request takes the vector into account.
func (w *world) answered(t ticket, vector []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.chosen && t.ready {
		w.show(t.name, vector)
	}
}

// abortMove aborts a planned move to a region that has not caught up in time, and avoids that region for
// Config.HoldDown.
func (w *world) callOff(t ticket) {
	if !t.chosen || t.demand == nil {
		return
	}
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	t.heldUntil = now.Add(w.cfg.Hold)
	for _, name := range w.left {
		w.forget(name) // the remaining regions may never receive the last entries of a removed region
	}
	w.elect(now)
}

// recordCheck records the result of a health check of region i that began at start, or of a failed request that counts
// as a check. It reports whether the region is suspect: it failed the check, but still counts as ready.
func (w *world) check(i int, v verdict, reason string, start time.Time) (doubt bool) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.regions[i]
	before := r.health
	r.health = before.after(v, reason, start)
	if v == good {
		w.good(i)
		r.rtt = now.Sub(start)
		r.smoothed = smooth(r.smoothed, r.rtt)
	}
	if r.ready != before.ready {
		w.turned(r, i, v, now)
	}
	w.elect(now)
	return r.ready && v != good
}

// onReadyChange updates the connection pools and the outage record when region r becomes ready or stops being ready.
func (w *world) turned(r *region, i int, v verdict, now time.Time) {
	if r.ready {
		r.upstream.heard()
		r.feeds.heard()
		w.endOutage(r, now)
		w.cfg.Log.Info("region is ready", "peer", r.name)
		return
	}
	w.beginOutage(i, now)
	w.cfg.Log.Warn("region is not ready", "peer", r.name, "reason", r.reason)
	w.forget(r.name)
	r.feeds.fallSilent(true)
	if v == unanswered {
		r.upstream.fallSilent(false)
	}
}

// updateCurrent moves all clients if there is now a better region. It does nothing until each region has been checked
// once.
func (w *world) elect(now time.Time) {
	if slices.ContainsFunc(w.regions, func(r *region) bool { return r.checked.IsZero() }) {
		return
	}
	views := w.views(now)
	from, to := w.current, choose(views, nil)
	if from == to {
		return
	}
	kind := start
	switch {
	case from >= 0:
		kind = moveKind(from, to, views[from])
	case w.chosen:
		kind = regained
	}
	w.current, w.chosen = to, true
	w.metrics.moves[kind].Inc()
	w.cfg.Log.Info("clients rerouted", "kind", kind, "from", w.name(from), "to", w.name(to))
}

func (w *world) views(now time.Time) []view {
	views := make([]view, 0, 8)
	for i, r := range w.regions {
		cost := r.distance
		if w.cfg.Policy == Measured {
			cost = r.smoothed
			if i == w.current {
				cost -= stay(cost)
			}
		}
		views = append(views, view{ready: r.ready, held: now.Before(r.heldUntil), drained: w.drained[r.name], cost: cost})
	}
	return views
}

func (w *world) name(i int) string {
	if i < 0 {
		return "none"
	}
	return w.regions[i].name
}

func (w *world) names() []string {
	var names []string
	for _, r := range w.regions {
		names = append(names, r.name)
	}
	return names
}

// close aborts all requests to the regions.
func (w *world) close() {
	for _, r := range w.regions {
		r.upstream.fallSilent(true)
	}
}
