package links

import (
	"context"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// Health is whether a link carries bytes, and if not, how it fails.
type Health string

const (
	Healthy      Health = "healthy"
	Refused      Health = "refused"
	Blackholed   Health = "blackholed"
	ProxyMissing Health = "missing" // toxiproxy does not know the link
)

// LinkState is the state of one link.
type LinkState struct {
	topology.Link                                        // Link.Listen holds the address that the proxy actually listens on
	RTT, Jitter                            time.Duration // the injected round-trip time and its jitter
	UpstreamLimitKBps, DownstreamLimitKBps int64         // bandwidth limits to and from the target, in KB/s; 0 means unlimited
	Health                                 Health
}

// Status returns the state of every link, ordered by name.
func (n *Network) Status(ctx context.Context) ([]LinkState, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	proxies, err := n.fetchProxies()
	if err != nil {
		return nil, err
	}
	links := n.topo.AllLinks()
	states := make([]LinkState, len(links))
	for i, l := range links {
		states[i] = linkState(l, proxies[l.Name()])
	}
	return states, nil
}

func linkState(l topology.Link, p *toxiproxy.Proxy) LinkState {
	if p == nil {
		return LinkState{Link: l, Health: ProxyMissing}
	}
	s := LinkState{Link: l, Health: Healthy}
	s.Listen = p.Listen
	for _, name := range []string{upstreamLatencyToxic, downstreamLatencyToxic} {
		s.RTT += time.Duration(attributeOf(p, name, "latency")) * time.Millisecond
		s.Jitter += time.Duration(attributeOf(p, name, "jitter")) * time.Millisecond
	}
	s.UpstreamLimitKBps, s.DownstreamLimitKBps = attributeOf(p, upstreamBandwidthToxic, "rate"), attributeOf(p, downstreamBandwidthToxic, "rate")
	if hasToxic(p, upstreamBlackholeToxic) || hasToxic(p, downstreamBlackholeToxic) {
		s.Health = Blackholed
	}
	if !p.Enabled {
		s.Health = Refused
	}
	return s
}
