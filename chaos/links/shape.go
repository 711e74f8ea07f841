package links

import (
	"cmp"
	"context"
	"fmt"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// SetLatency sets the round-trip time between regions a and b to rtt ± jitter. Connections stay open. A bandwidth
// limit is lifted for about 100 ms during the change.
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
	if err := setDelay(p, upstreamLatencyToxic, upstreamBandwidthToxic, up, upJitter); err != nil {
		return err
	}
	return setDelay(p, downstreamLatencyToxic, downstreamBandwidthToxic, down, downJitter)
}

// setDelay sets the latency of one direction, in milliseconds. It lifts that direction's limit meanwhile, because
// toxiproxy cannot update a latency toxic that waits for the limit to accept a chunk.
func setDelay(p *toxiproxy.Proxy, latencyToxic, bandwidthToxic string, latency, jitter int64) error {
	if hasToxic(p, latencyToxic) && attributeOf(p, latencyToxic, "latency") == latency && attributeOf(p, latencyToxic, "jitter") == jitter {
		return nil
	}
	rate := attributeOf(p, bandwidthToxic, "rate")
	err := setRateLimit(p, bandwidthToxic, 0)
	if err == nil {
		err = setToxic(p, latencyToxic, "latency", toxiproxy.Attributes{"latency": latency, "jitter": jitter})
	}
	if rate == 0 {
		return err
	}
	// The limit is also restored after an error, because a call that timed out may still lift it.
	if failure := updateToxic(p, bandwidthToxic, toxicOn, toxiproxy.Attributes{}); failure != nil {
		return fmt.Errorf("the limit of %d KB/s may be lifted; set it again: %w", rate, cmp.Or(err, failure))
	}
	return err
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

// setRateLimit sets the rate of the named bandwidth toxic. A rate of 0 lifts the limit. The toxic is switched off before
// its rate changes, because toxiproxy can panic if the rate rises while a chunk is being split.
func setRateLimit(p *toxiproxy.Proxy, name string, rate int64) error {
	current := attributeOf(p, name, "rate")
	if rate == current {
		return nil
	}
	if current > 0 {
		if err := updateToxic(p, name, toxicOff, toxiproxy.Attributes{}); err != nil || rate == 0 {
			return err
		}
	}
	return setToxic(p, name, "bandwidth", toxiproxy.Attributes{"rate": rate})
}
