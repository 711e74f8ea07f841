package chaos

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/chaos/links"
)

// Partition returns a fault that cuts the links between two regions ("us eu"), in one direction ("us>eu"), or between
// one region and all others ("eu"). Healing always restores both directions.
func (w *World) Partition(args []string, mode string) (Fault, error) {
	e, err := parseLinkSet(w.Topology, args)
	if err != nil {
		return Fault{}, err
	}
	m := links.PartitionMode(mode)
	health, ok := map[links.PartitionMode]links.Health{links.Refuse: links.Refused, links.Blackhole: links.Blackholed}[m]
	if !ok {
		return Fault{}, usageErrorf("unknown mode %q: the modes are %s and %s", mode, links.Refuse, links.Blackhole)
	}
	a, b := e.endpointNames()
	broken := fmt.Sprintf("%s and %s cannot reach each other (%d links %s)", a, b, e.countLinks(w.Topology), health)
	if e.direction == links.OneWay {
		broken = fmt.Sprintf("%s's data does not reach %s (%d links %s)", a, b, e.countLinks(w.Topology), health)
	}
	return Fault{
		Name: "partition " + strings.Join(args, " "),
		Inject: func(ctx context.Context) error {
			return e.forEachPair(func(a, b string) error { return w.Network.Partition(ctx, a, b, e.direction, m) })
		},
		Heal: func(ctx context.Context) error {
			return e.forEachPair(func(a, b string) error { return w.Network.Heal(ctx, a, b) })
		},
		EffectDescription: broken,
		HealCommand:       e.healCommand(),
	}, nil
}

// LatencyFault returns a fault that sets the round-trip time between two regions ("us eu 300ms"). jitter may be empty.
// Healing restores the round-trip time of topology.yaml.
func (w *World) LatencyFault(args []string, jitter string) (Fault, error) {
	if len(args) != 3 {
		return Fault{}, usageErrorf("name two of %s and their round trip, such as %s %s 300ms, or reset",
			formatRegionNames(w.Topology), w.Topology.RegionNames()[0], w.Topology.RegionNames()[1])
	}
	a, b, _, err := parseRegionPair(w.Topology, args[:2])
	if err != nil {
		return Fault{}, err
	}
	rtt, plusMinus, err := parseLatency(args[2], jitter, w.Topology.Jitter)
	if err != nil {
		return Fault{}, err
	}
	set := func(rtt, jitter time.Duration) func(context.Context) error {
		return func(ctx context.Context) error { return w.Network.SetLatency(ctx, a, b, rtt, jitter) }
	}
	configuredRTT := w.Topology.RoundTripTime(a, b)
	return Fault{
		Name: "latency " + strings.Join(args, " "), Inject: set(rtt, plusMinus), Heal: set(configuredRTT, min(w.Topology.Jitter, configuredRTT)),
		EffectDescription: fmt.Sprintf("the round trip between %s and %s is %v ± %v", a, b, rtt, plusMinus), HealCommand: "latency reset",
	}, nil
}

// parseLatency parses a round-trip time and a jitter. An empty jitter means the lesser of defaultJitter and rtt.
func parseLatency(rtt, jitter string, defaultJitter time.Duration) (d, j time.Duration, err error) {
	if d, err = time.ParseDuration(rtt); err != nil || d < 0 {
		return 0, 0, usageErrorf("%q is not a round trip: write it as 300ms or 1.5s", rtt)
	}
	if jitter == "" {
		return d, min(d, defaultJitter), nil
	}
	if j, err = time.ParseDuration(jitter); err != nil || j < 0 || j > d {
		return 0, 0, usageErrorf("%q is not a jitter: write a duration from 0s to the round trip, %v", jitter, d)
	}
	return d, j, nil
}

// BandwidthFault returns a fault that limits the rate of each connection between two regions ("us eu 512KB/s"), in one
// direction ("us>eu 512KB/s"), or of one region ("eu 512KB/s"). Healing removes the limit in both directions.
func (w *World) BandwidthFault(args []string) (Fault, error) {
	if len(args) < 2 {
		return Fault{}, usageErrorf("name a pair of %s and a rate, such as %s %s 512KB/s",
			formatRegionNames(w.Topology), w.Topology.RegionNames()[0], w.Topology.RegionNames()[1])
	}
	last := len(args) - 1
	e, err := parseLinkSet(w.Topology, args[:last])
	if err != nil {
		return Fault{}, err
	}
	rate, err := parseBandwidth(args[last])
	if err != nil {
		return Fault{}, err
	}
	limit := func(d links.Direction, rate int64) func(context.Context) error {
		return func(ctx context.Context) error {
			return e.forEachPair(func(a, b string) error { return w.Network.LimitBandwidth(ctx, a, b, d, rate) })
		}
	}
	a, b := e.endpointNames()
	broken := fmt.Sprintf("each connection between %s and %s carries at most %s", a, b, formatBandwidth(rate))
	if e.direction == links.OneWay {
		broken = fmt.Sprintf("each connection carries at most %s from %s to %s", formatBandwidth(rate), a, b)
	}
	return Fault{
		Name: "bandwidth " + strings.Join(args, " "), Inject: limit(e.direction, rate), Heal: limit(links.BothWays, 0),
		EffectDescription: broken, HealCommand: e.healCommand(),
	}, nil
}

// parseBandwidth parses a rate such as "2MB/s" and returns it in kilobytes per second.
func parseBandwidth(word string) (int64, error) {
	size, perSecond := strings.CutSuffix(word, "/s")
	bytes, err := humanize.ParseBytes(size)
	if err != nil || !perSecond || bytes < 1000 || bytes > 1e12 {
		return 0, usageErrorf("%q is not a rate: write 512KB/s or 2MB/s, from 1KB/s on", word)
	}
	return int64(bytes / 1000), nil
}

func formatBandwidth(kilobytes int64) string {
	if kilobytes%1000 == 0 {
		return fmt.Sprintf("%dMB/s", kilobytes/1000)
	}
	return fmt.Sprintf("%dKB/s", kilobytes)
}
