package router

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/build"
	data "github.com/pangea-db/pangea/region"
)

// status is the response of /router/status.
type status struct {
	Region        string         `json:"region"`            // the region in which the router is located
	Version       string         `json:"version,omitempty"` // the release that the router runs
	CurrentRegion string         `json:"current"`           // the region to which clients are sent, or "none"
	Policy        Policy         `json:"policy"`            // how distance is determined: static or measured
	Regions       []regionStatus `json:"regions"`           // all regions, sorted by configured round-trip time

	Problems []data.Problem `json:"problems,omitempty"`
}

type regionStatus struct {
	Region              string    `json:"region"`
	Address             string    `json:"address"`
	ConfiguredRTT       float64   `json:"distance_seconds"` // the round-trip time according to the topology
	RTT                 float64   `json:"rtt_seconds"`      // the round-trip time of the last passed health check
	SmoothedRTT         float64   `json:"smoothed_rtt_seconds"`
	Ready               bool      `json:"ready"`
	NotReadyReason      string    `json:"reason,omitempty"` // why the region is not ready
	AvoidedForLag       bool      `json:"held,omitempty"`   // the region is temporarily avoided because of replication lag
	Stale               bool      `json:"stale,omitempty"`  // the region is avoided because it cannot merge its peers' writes
	Drained             bool      `json:"drained"`
	InFlight            int       `json:"requests_under_way"`
	ConsecutiveFailures int       `json:"consecutive_failures"`
	LastCheck           time.Time `json:"last_check"`
	RequiredVector      string    `json:"demanded,omitempty"` // the minimum version vector that the router adds to requests for this region
	Outage              *outage   `json:"last_outage,omitempty"`
}

func (w *regionTable) status() status {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := status{Region: w.cfg.Region, Version: build.Release, CurrentRegion: w.nameAt(w.currentIndex), Policy: w.cfg.Policy, Problems: append(w.cfg.TopologyReloads.Problems(), w.cfg.Trust.Problems()...)}
	for _, r := range w.regions {
		status := regionStatus{
			Region: r.name, Address: r.addr, ConfiguredRTT: r.configuredRTT.Seconds(), RTT: r.rtt.Seconds(), SmoothedRTT: r.smoothedRTT.Seconds(),
			Ready: r.ready, NotReadyReason: r.notReadyReason, AvoidedForLag: time.Now().Before(r.avoidedForLagUntil),
			ConsecutiveFailures: r.failStreak, LastCheck: r.lastCheck, RequiredVector: w.vectorsSeenByClients.requiredFor(r.name).String(),
			Stale: r.isStale(), Drained: w.drainedRegions[r.name], InFlight: len(r.upstream.requestSlots),
		}
		if r.name == w.cfg.Region {
			status.Address = cmp.Or(w.cfg.RegionAddress, r.addr)
		}
		if last := r.outage; !last.DetectedAt.IsZero() {
			status.Outage = &last
		}
		s.Regions = append(s.Regions, status)
	}
	return s
}

func (r *Router) noRegionRefusal() refusal {
	detail := "No region can take this request now, and it had no effect."
	for _, s := range r.table.status().Regions {
		reason := s.NotReadyReason
		if s.Ready {
			reason = "is ready, but did not take it"
		}
		detail += " " + s.Region + " " + strings.TrimSuffix(reason, ".") + "."
	}
	return refusal{503, "no-region-ready", detail + " Repeat it after Retry-After seconds."}
}

func writeJSON(req *fasthttp.RequestCtx, v any) {
	req.SetContentType("application/json")
	req.Response.Header.Set("Cache-Control", "no-store")
	encoder := json.NewEncoder(req)
	encoder.SetEscapeHTML(false) // so that a URL can be copied from the response
	_ = encoder.Encode(v)        // writing to memory cannot fail
}
