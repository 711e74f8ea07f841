package handles

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Outcomes of a forwarded request.
const (
	outcomeRelayed     = "relayed" // the owner's response is passed to the client
	outcomeUnavailable = "away"    // the request had no effect: it was not sent, or the owner cannot serve handles now
	outcomeUnknown     = "broken"  // the request may have been sent, and no response arrived
)

func newForwardCounter(cfg Config) *prometheus.CounterVec {
	forwards := promauto.With(cfg.Registerer).NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_handle_forwards_total",
		Help: "Requests for handles that another region owns, by how they ended.",
	}, []string{"owner", "outcome"})
	for _, peer := range cfg.Topology().Peers(cfg.Region) {
		for _, outcome := range []string{outcomeRelayed, outcomeUnavailable, outcomeUnknown} {
			forwards.WithLabelValues(peer, outcome)
		}
	}
	return forwards
}
