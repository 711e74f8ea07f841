package router

import (
	"slices"
	"time"
)

// recordHealthCheck updates the health of the region at index i with the result of a check that began at start. It
// returns true if the region failed the check but still counts as ready.
func (w *regionTable) recordHealthCheck(i int, v checkResult, reason string, start time.Time) (suspect bool) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.regions[i]
	before := r.health
	r.health = before.afterCheck(v, reason, start)
	if v == checkPassed {
		w.recordSuccess(i)
		r.rtt = now.Sub(start)
		r.smoothedRTT = smoothRTT(r.smoothedRTT, r.rtt)
	}
	r.upstream.isUnresponsive.Store(!r.ready && v == checkNoResponse)
	if r.ready != before.ready {
		w.onReadyChange(r, i, v, now)
	}
	w.updateCurrentRegion(now)
	return r.ready && v != checkPassed
}

// onReadyChange updates the connection pools and the outage record when region r becomes ready or stops being ready.
func (w *regionTable) onReadyChange(r *region, i int, v checkResult, now time.Time) {
	if r.ready {
		r.upstream.markReachable()
		r.feedUpstream.markReachable()
		w.endOutage(r, now)
		w.cfg.Log.Info("region is ready", "peer", r.name)
		return
	}
	w.beginOutage(i, now)
	w.cfg.Log.Warn("region is not ready", "peer", r.name, "reason", r.notReadyReason)
	w.discardVector(r.name)
	w.pendingWrites.discard(r.name)
	r.feedUpstream.markUnreachable(true)
	switch {
	case v == checkNoResponse:
		r.upstream.markUnreachable(false)
	case !r.stopping && chooseRegion(w.candidates(now), nil) >= 0: // A region that shuts down finishes its requests.
		r.upstream.interruptReads()
	}
}

// updateCurrentRegion switches all clients to the best ready region, if that has changed. It does nothing until each
// region has had one health check.
func (w *regionTable) updateCurrentRegion(now time.Time) {
	if slices.ContainsFunc(w.regions, func(r *region) bool { return r.lastCheck.IsZero() }) {
		return
	}
	views := w.candidates(now)
	from, to := w.currentIndex, chooseRegion(views, nil)
	if from == to {
		return
	}
	kind := rerouteAtStartup
	switch {
	case from >= 0:
		kind = rerouteReason(from, to, views[from])
	case w.hasEverChosenRegion:
		kind = rerouteAfterOutage
	}
	w.currentIndex, w.hasEverChosenRegion = to, true
	w.metrics.reroutesByReason[kind].Inc()
	w.cfg.Log.Info("clients rerouted", "kind", kind, "from", w.nameAt(from), "to", w.nameAt(to))
}

func (w *regionTable) candidates(now time.Time) []candidateRegion {
	views := make([]candidateRegion, 0, 8)
	for i, r := range w.regions {
		cost := r.configuredRTT
		if w.cfg.Policy == MeasuredDistance {
			cost = r.smoothedRTT
			if i == w.currentIndex {
				cost -= hysteresisMargin(cost)
			}
		}
		if r.isStale() && i == w.currentIndex {
			cost = -1 // A nearer stale region could not catch up with what clients have read here.
		}
		views = append(views, candidateRegion{
			ready: r.ready, avoidedForLag: now.Before(r.avoidedForLagUntil), stale: r.isStale(), drained: w.drainedRegions[r.name] || r.stopping, effectiveRTT: cost,
		})
	}
	return views
}
