package router

import "time"

// outage holds the timings of a region's last outage, by this router's clock. The durations of phases that have not
// ended are zero.
type outage struct {
	DetectedAt       time.Time `json:"lost"`                      // when the router stopped sending to the region
	DetectionSeconds float64   `json:"detection_seconds"`         // seconds from the region's last successful response until the outage was detected
	RerouteSeconds   float64   `json:"reroute_seconds,omitempty"` // seconds from detecting the outage until another region first responded to a client
	RecoverySeconds  float64   `json:"return_seconds,omitempty"`  // seconds from the region's first passed check until it counted as ready
}

// recordSuccess records that region i has just responded to a health check or a client.
func (w *regionTable) recordSuccess(i int) {
	w.regions[i].lastSuccess.Store(int64(time.Since(w.createdAt)))
}

// recordClientResponse records that region i has responded to a client. It takes the lock only for the first response after a
// failover, to record the reroute time.
func (w *regionTable) recordClientResponse(i int) {
	w.recordSuccess(i)
	lost := w.failedOverFrom.Load()
	if lost == nil || lost == w.regions[i] || !w.failedOverFrom.CompareAndSwap(lost, nil) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	lost.outage.RerouteSeconds = time.Since(lost.outage.DetectedAt).Seconds()
	w.metrics.rerouteTime.Observe(lost.outage.RerouteSeconds)
}

// beginOutage records that the region at index i has stopped being ready, and how long that took to detect.
func (w *regionTable) beginOutage(i int, now time.Time) {
	r := w.regions[i]
	sinceGood := max(0, now.Sub(w.createdAt)-time.Duration(r.lastSuccess.Load()))
	r.outage = outage{DetectedAt: now, DetectionSeconds: sinceGood.Seconds()}
	w.metrics.outageDetectionTime.Observe(r.outage.DetectionSeconds)
	if i == w.currentIndex { // only the loss of the current region causes a failover
		w.failedOverFrom.Store(r)
	}
}

// endOutage notes that region r is ready, again or for the first time.
func (w *regionTable) endOutage(r *region, now time.Time) {
	w.failedOverFrom.CompareAndSwap(r, nil)
	if !r.outage.DetectedAt.IsZero() {
		r.outage.RecoverySeconds = now.Sub(r.passingSince).Seconds()
		w.metrics.recoveryTime.Observe(r.outage.RecoverySeconds)
	}
}
