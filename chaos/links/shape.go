package links

import (
	"context"
	"fmt"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// SetLatency sets the round-trip time between regions a and b to rtt ± jitter. Connections stay open.
func (n *Network) SetLatency(ctx context.Context, a, b string, rtt, jitter time.Duration) error {
	if rtt < 0 || jitter < 0 || jitter > rtt {
		return fmt.Errorf("round trip %v with jitter %v: want 0 <= jitter <= round trip", rtt, jitter)
	}
	return n.forEachLinkBetween(ctx, a, b, func(_ topology.Link, p *toxiproxy.Proxy) error { return setLatency(p, rtt, jitter) })
}

// ResetLatency restores the configured round-trip time of every link.
func (n *Network) ResetLatency(ctx context.Context) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), n.resetLatency)
}

func (n *Network) resetLatency(l topology.Link, p *toxiproxy.Proxy) error {
	return setLatency(p, n.topo.RoundTripTime(l.Dialer, l.Target), n.topo.Jitter)
}

// setLatency makes the proxy delay each direction by half of rtt. If rtt is an odd number of milliseconds, the
// downstream direction gets the extra one.
func setLatency(p *toxiproxy.Proxy, rtt, jitter time.Duration) error {
	up, upJitter := rtt.Milliseconds()/2, jitter.Milliseconds()/2
	down, downJitter := rtt.Milliseconds()-up, jitter.Milliseconds()-upJitter
	if err := setDelay(p, upstreamLatencyToxic, up, upJitter); err != nil {
		return err
	}
	return setDelay(p, downstreamLatencyToxic, down, downJitter)
}

// setDelay sets the latency and jitter of the named latency toxic, in milliseconds.
func setDelay(p *toxiproxy.Proxy, name string, latency, jitter int64) error {
	if hasToxic(p, name) && attributeOf(p, name, "latency") == latency && attributeOf(p, name, "jitter") == jitter {
		return nil
	}
	return setToxic(p, name, "latency", toxiproxy.Attributes{"latency": latency, "jitter": jitter})
}

// LimitBandwidth limits each connection from region a to region b to the given rate, in kilobytes (1,000 bytes) per
// second. With BothWays it also limits the opposite direction. A rate of 0 removes the limit.
//
// The limit applies to all bytes sent in that direction, whichever region opened the connection.
func (n *Network) LimitBandwidth(ctx context.Context, a, b string, d Direction, rate int64) error {
	if rate < 0 {
		return fmt.Errorf("a limit of %d KB/s: want 0 or more", rate)
	}
	return n.forEachLinkBetween(ctx, a, b, func(l topology.Link, p *toxiproxy.Proxy) error {
		if d == BothWays || l.Dialer == a {
			if err := setRateLimit(p, upstreamBandwidthToxic, rate); err != nil {
				return err
			}
		}
		if d == BothWays || l.Target == a {
			return setRateLimit(p, downstreamBandwidthToxic, rate)
		}
		return nil
	})
}

// setRateLimit sets the rate of the named bandwidth toxic. A rate of 0 lifts the limit.
func setRateLimit(p *toxiproxy.Proxy, name string, rate int64) error {
	if rate == attributeOf(p, name, "rate") {
		return nil
	}
	return setToxic(p, name, "bandwidth", toxiproxy.Attributes{"rate": rate})
}
