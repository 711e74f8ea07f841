package handles

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

// Outcomes of a forwarded request.
const (
	forwardOutcomeRelayed     = "relayed" // the owner's response is passed to the client
	forwardOutcomeUnavailable = "away"    // the request had no effect: it was not sent, or the owner cannot serve handles now
	forwardOutcomeUnknown     = "broken"  // the request may have been sent, and no response arrived
)

func newForwardCounter(cfg Config) *prometheus.CounterVec {
	forwards := metric.CounterVec(cfg.Registerer, "pangea_handle_forwards_total",
		"Requests for handles that another region owns, by how they ended.", "owner", "outcome")
	for _, peer := range cfg.Topology().Peers(cfg.Region) {
		for _, outcome := range []string{forwardOutcomeRelayed, forwardOutcomeUnavailable, forwardOutcomeUnknown} {
			forwards.WithLabelValues(peer, outcome)
		}
	}
	return forwards
}
