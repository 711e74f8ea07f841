package nemesis

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// load configures the client traffic of a run. In a plan file it is written as flags on the line that starts with
// "load".
type load struct {
	seed uint64
	rate float64 // operations per second, half through the routers and half directly to the regions
	keys uint64  // keys per class; few, so that regions write the same keys concurrently
	mix  string
	ack  string // the X-Ack header of writes

	deletions, expiries, wide, atomic int // values for Deletions, Expiries, MaxPrefsFields and Atomic in workload.Config

	buyers   int // the number of clients in each region that buy from the stocks (bounded counters)
	watchers int // the number of clients that watch the change feed
	erasing  erasureConfig

	singleRegion bool   // whether to run only the first region of the topology
	pinHome      string // the only region that may store keys under pinPrefix; empty if no keys are pinned
	absentRegion string // the region to kill after the faults, to check that garbage collection continues; may be empty
}

func (l load) String() string {
	text := fmt.Sprintf("-seed %d -rate %g -keys %d -mix %s -ack %s -deletions %d -expiries %d -wide %d -atomic %d -buyers %d -watchers %d",
		l.seed, l.rate, l.keys, l.mix, l.ack, l.deletions, l.expiries, l.wide, l.atomic, l.buyers, l.watchers) + l.erasing.String()
	if l.singleRegion {
		text += " -alone"
	}
	if l.pinHome != "" {
		text += " -pin " + l.pinHome
	}
	if l.absentRegion != "" {
		text += " -away " + l.absentRegion
	}
	return text
}

// world returns a copy of the topology t with the retention times, regions and pinned keys that the load requires.
func (l load) world(t topology.Topology) *topology.Topology {
	if e := l.erasing; e.people > 0 {
		t.Retention.LogAge, t.Retention.IdempotencyKeyTTL = e.logAge, e.idempotency
	}
	if l.singleRegion {
		t.Regions, t.Witness, t.RTT, t.Links.Listeners, t.Handles.ShardsByHome, t.Clock.Skew, t.Pins = t.Regions[:1], nil, nil, nil, nil, nil, nil
	}
	if l.pinHome != "" {
		t.Pins = region.Pins{pinPrefix: l.pinHome}
	}
	return &t
}

// parseLoad parses the output of loadConfig.String. Omitted flags get their defaults.
func parseLoad(text string) (l load, err error) {
	flags := flag.NewFlagSet("load", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.Uint64Var(&l.seed, "seed", 1, "")
	flags.Float64Var(&l.rate, "rate", 60, "")
	flags.Uint64Var(&l.keys, "keys", 12, "")
	flags.StringVar(&l.mix, "mix", defaultMix(), "")
	flags.StringVar(&l.ack, "ack", "peer", "")
	flags.IntVar(&l.deletions, "deletions", 0, "")
	flags.IntVar(&l.expiries, "expiries", 0, "")
	flags.IntVar(&l.wide, "wide", 0, "")
	flags.IntVar(&l.atomic, "atomic", 0, "")
	flags.IntVar(&l.buyers, "buyers", 0, "")
	flags.IntVar(&l.watchers, "watchers", 0, "")
	flags.BoolVar(&l.singleRegion, "alone", false, "")
	flags.StringVar(&l.pinHome, "pin", "", "")
	flags.StringVar(&l.absentRegion, "away", "", "")
	l.erasing.defineFlags(flags)
	if err = flags.Parse(strings.Fields(text)); err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("unknown word %q", flags.Arg(0))
	}
	if err == nil && (l.buyers < 0 || l.buyers > maxBuyers) {
		err = fmt.Errorf("give 0 to %d -buyers", maxBuyers)
	}
	if err == nil && (l.watchers < 0 || l.watchers > maxWatchers) {
		err = fmt.Errorf("give 0 to %d -watchers", maxWatchers)
	}
	if err == nil && l.pinHome != "" && l.pinHome == l.absentRegion {
		err = errors.New("give different regions for -pin and -away")
	}
	if err == nil {
		_, err = workload.ParseMix(l.mix)
		err = cmp.Or(err, l.erasing.check())
	}
	if err != nil {
		return l, fmt.Errorf("load %s: %w", text, err)
	}
	return l, nil
}

// defaultMix returns a mix of all classes. Handles are overrepresented because their guarantee is the strictest.
func defaultMix() string {
	mix := workload.ClassMix{workload.Counter: 30, workload.Profile: 15, workload.Tags: 20, workload.Prefs: 20, workload.Handle: 15}
	for class, share := range mix {
		mix[class] = cmp.Or(share, 10)
	}
	return mix.String()
}

// keyPrefix is the prefix of all keys that the loads write.
const keyPrefix = "nemesis-"

// clientTimeout is the clients' request timeout. It exceeds the regions' own timeouts, so that clients receive a
// region's "outcome unknown" response.
const clientTimeout = 14 * time.Second

// clientConfigs returns one load through the routers, whose clients move between regions and send their version
// vectors, and one direct load per region.
//
// Direct loads retry writes of unknown outcome with an Idempotency-Key, unless the region may no longer have that key.
// That applies to the regions in lost, which lose their database, and to plans with erasures, which purge keys within
// seconds.
//
// If mixed is set, regions may run an older build. Direct loads then send no expiries or atomic batches, because that
// build would treat them as plain writes.
func (l load) clientConfigs(world *topology.Topology, lost map[string]bool, mixed bool) ([]gen.Config, error) {
	mix, err := workload.ParseMix(l.mix)
	if err != nil {
		return nil, err
	}
	routed := gen.Config{
		Workload: workload.Config{
			Seed: l.seed, KeysPerClass: l.keys, ZipfExponent: 1.1, Mix: mix, ReadPercent: 35, KeyPrefix: keyPrefix, DeletablePercent: l.deletions, ExpiringPercent: l.expiries,
			MaxPrefsFields: l.wide, AtomicBatchPercent: l.atomic,
		},
		OpsPerSecond: l.rate / 2, Duration: time.Hour, Timeout: clientTimeout, // the run stops the load long before an hour
		Targets: gen.RouterEndpoints(world), Regions: gen.RegionEndpoints(world), OtherTargetProbability: 0.2, SendMinVersionVector: true, VaryReadRoutes: true, AckLevel: l.ack, SessionsPerTarget: 4,
	}
	if l.singleRegion {
		routed.OtherTargetProbability = 0
	}
	loads := []gen.Config{routed}
	for i, region := range gen.RegionEndpoints(world) {
		straight := routed
		straight.Targets, straight.Regions = []gen.Endpoint{region}, nil
		straight.Workload.Seed, straight.OtherTargetProbability, straight.SendMinVersionVector = l.seed+uint64(i)+1, 0, false
		straight.OpsPerSecond /= float64(len(world.Regions))
		if !lost[region.Name] && l.erasing.people == 0 {
			straight.RetryWindow = retryPeriod
		}
		if mixed {
			straight.Workload.ExpiringPercent, straight.Workload.AtomicBatchPercent = 0, 0
		}
		loads = append(loads, straight)
	}
	return loads, nil
}

// retryPeriod is how long a write of unknown outcome is retried. It exceeds the duration of most faults.
const retryPeriod = 30 * time.Second
