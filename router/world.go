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

// region is one region as this router reaches it.
type region struct {
	name     string
	addr     string        // its own address, or the link to it
	distance time.Duration // round trip, by the topology
	upstream *upstream
	feeds    *upstream    // watchers take no place of other requests
	lastGood atomic.Int64 // its last good answer to anyone, in nanoseconds after world.begun

	readiness atomic.Pointer[readiness] // of its last good check

	// world.mu guards the rest.
	record
}

// record is what checks and requests have told of a region.
type record struct {
	health
	rtt       time.Duration // of the last check that was answered
	smoothed  time.Duration // of all of them
	heldUntil time.Time
	outage    outage
	pins      data.Pins // that it honours
}

// world is all regions as the router knows them.
type world struct {
	cfg      Config
	top      *topology.Topology
	pins     atomic.Pointer[data.Pins] // as in Router.Pins
	metrics  *metrics
	begun    time.Time
	asked    atomic.Int64           // when a client last asked, in nanoseconds after begun
	flights  atomic.Int64           // requests under way
	deserted atomic.Pointer[region] // lost under its clients, until another region has answered one of them

	*memory           // its mu guards the rest
	regions []*region // nearest first, this router's own in front
	current int       // index into regions; -1 while none is ready
	chosen  bool      // there has been a current region
	left    []string  // regions of former worlds that are not in this one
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
		r.feeds.slots = make(chan struct{}, httpserver.MaxLasting)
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

// ticket sends one attempt to one region.
type ticket struct {
	*region
	index  int
	chosen bool        // it is the current region, not one for this request only
	demand crdt.Vector // what the answer must cover; nil if nothing
}

// pick chooses a region for a request, other than those it has tried: the wanted one if that is ready.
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

// wakes notes a request, and reports whether it is the first one for a while.
func (w *world) wakes(now time.Time) bool {
	since := int64(now.Sub(w.begun))
	return since-w.asked.Swap(since) > int64(quietAfter)
}

// calm reports whether region i is ready, and no client has asked for a while.
func (w *world) calm(i int) bool {
	if w.flights.Load() > 0 || time.Since(w.begun)-time.Duration(w.asked.Load()) <= quietAfter {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.regions[i].ready && w.regions[i].falls == 0
}

// answered records what a client is about to be shown: before it can send its next request.
func (w *world) answered(t ticket, vector []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.chosen && t.ready {
		w.show(t.name, vector)
	}
}

// callOff ends a planned move to a region that does not catch up in time.
func (w *world) callOff(t ticket) {
	if !t.chosen || t.demand == nil {
		return
	}
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	t.heldUntil = now.Add(w.cfg.Hold)
	for _, name := range w.left {
		w.forget(name) // nobody can tell whether the others will ever have it
	}
	w.elect(now)
}

// check records a check of region i that began at start, or a request that failed like one. It
// reports whether the region is in doubt: still ready, but not by this check.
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

// turned is called when a region becomes ready or stops being ready.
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

// elect moves all clients if there is now a better region. It waits until each region has been
// checked once.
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

// close ends all requests to the regions.
func (w *world) close() {
	for _, r := range w.regions {
		r.upstream.fallSilent(true)
	}
}
