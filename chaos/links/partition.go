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

// Mode selects how a partitioned link fails: by refusing connections, or by silently dropping bytes.
type Mode string

const (
	Refuse    Mode = "refuse"    // connections are closed, and new ones refused
	Blackhole Mode = "blackhole" // connections stay open and are accepted, but bytes are dropped
)

// Partition cuts the links between regions a and b. With OneWay it only stops data from flowing from region a to region
// b. Regions pull data, so those are the links that region b dials.
func (n *Network) Partition(ctx context.Context, a, b string, d Direction, m Mode) error {
	if m != Refuse && m != Blackhole {
		return fmt.Errorf("unknown mode %q: use %s or %s", m, Refuse, Blackhole)
	}
	return n.forEachBetween(ctx, a, b, func(l topology.Link, p *toxiproxy.Proxy) error {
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
	return n.forEachBetween(ctx, a, b, heal)
}

// blackhole makes the proxy drop all bytes while it accepts connections. A disabled proxy is enabled only after the
// dropping is set up, so that nothing gets through.
func blackhole(p *toxiproxy.Proxy) error {
	for _, name := range []string{blackholeUp, blackholeDown} {
		if hasToxic(p, name) {
			continue
		}
		// Without a timeout this toxic drops every byte and never closes the connection.
		if err := addToxic(p, name, "timeout", toxiproxy.Attributes{"timeout": 0}); err != nil {
			return err
		}
	}
	return enable(p)
}

func heal(_ topology.Link, p *toxiproxy.Proxy) error {
	if err := errors.Join(removeToxic(p, blackholeUp), removeToxic(p, blackholeDown)); err != nil {
		return err
	}
	return enable(p)
}

func enable(p *toxiproxy.Proxy) error {
	if p.Enabled {
		return nil
	}
	return p.Enable()
}

// Restore removes all partitions, added latency and bandwidth limits between regions a and b.
func (n *Network) Restore(ctx context.Context, a, b string) error {
	return n.forEachBetween(ctx, a, b, n.restore)
}

// RestoreAll removes all injected faults from all links.
func (n *Network) RestoreAll(ctx context.Context) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), n.restore)
}

// restore removes all faults from one link. It ends a partition last, so that traffic resumes with the configured
// latency already in place.
func (n *Network) restore(l topology.Link, p *toxiproxy.Proxy) error {
	return errors.Join(removeToxic(p, limitUp), removeToxic(p, limitDown), n.resetLatency(l, p), heal(l, p))
}
