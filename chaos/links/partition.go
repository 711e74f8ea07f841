package links

import (
	"context"
	"errors"
	"fmt"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// Direction selects whether a fault affects the data flow between two regions in one direction or in both.
type Direction int

const (
	BothWays Direction = iota // neither region's data reaches the other
	OneWay                    // the first region's data does not reach the second
)

// PartitionMode selects how a partitioned link fails: by refusing connections, or by silently dropping bytes.
type PartitionMode string

const (
	Refuse    PartitionMode = "refuse"    // connections are closed, and new ones refused
	Blackhole PartitionMode = "blackhole" // connections stay open and are accepted, but bytes are dropped
)

// Partition cuts the links between regions a and b. With OneWay it only stops data from flowing from region a to region
// b. Regions pull data, so those are the links that region b dials.
func (n *Network) Partition(ctx context.Context, a, b string, d Direction, m PartitionMode) error {
	if m != Refuse && m != Blackhole {
		return fmt.Errorf("unknown mode %q: use %s or %s", m, Refuse, Blackhole)
	}
	return n.forEachLinkBetween(ctx, a, b, func(l topology.Link, p *toxiproxy.Proxy) error {
		switch {
		case d == OneWay && l.Dialer != b:
			return nil
		case m == Refuse:
			return p.Disable()
		}
		return blackhole(p)
	})
}

// Heal ends any partition between regions a and b. It closes connections that were blackholed.
func (n *Network) Heal(ctx context.Context, a, b string) error {
	return n.forEachLinkBetween(ctx, a, b, endPartition)
}

// blackhole makes the proxy drop all bytes while it accepts connections. A disabled proxy is enabled only after the
// dropping is set up, so that nothing gets through.
func blackhole(p *toxiproxy.Proxy) error {
	for _, name := range []string{upstreamBlackholeToxic, downstreamBlackholeToxic} {
		if hasToxic(p, name) {
			continue
		}
		// Without a timeout this toxic drops every byte and never closes the connection.
		if err := addToxic(p, name, "timeout", toxiproxy.Attributes{"timeout": 0}); err != nil {
			return err
		}
	}
	return enableProxy(p)
}

func endPartition(_ topology.Link, p *toxiproxy.Proxy) error {
	if err := errors.Join(removeToxic(p, upstreamBlackholeToxic), removeToxic(p, downstreamBlackholeToxic)); err != nil {
		return err
	}
	return enableProxy(p)
}

func enableProxy(p *toxiproxy.Proxy) error {
	if p.Enabled {
		return nil
	}
	return p.Enable()
}

// ClearFaults removes all partitions, added latency and bandwidth limits between regions a and b.
func (n *Network) ClearFaults(ctx context.Context, a, b string) error {
	return n.forEachLinkBetween(ctx, a, b, n.clearLinkFaults)
}

// ClearAllFaults removes all injected faults from all links.
func (n *Network) ClearAllFaults(ctx context.Context) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), n.clearLinkFaults)
}

// clearLinkFaults removes all faults from one link. It ends a partition last, so that traffic resumes with the configured
// latency already in place.
func (n *Network) clearLinkFaults(l topology.Link, p *toxiproxy.Proxy) error {
	for _, name := range []string{upstreamBandwidthToxic, downstreamBandwidthToxic} {
		if err := setRateLimit(p, name, 0); err != nil {
			return err
		}
	}
	if err := n.resetLatency(l, p); err != nil {
		return err
	}
	return endPartition(l, p)
}
