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

// loadConfig configures the client traffic of a run. In a plan file it is written as flags on the line that starts with
// "load".
type loadConfig struct {
	seed         uint64
	rate         float64 // operations per second, half through the routers and half directly to the regions
	keysPerClass uint64  // keys per class; few, so that regions write the same keys concurrently
	classMix     string
	ackMode      string // the X-Ack header of writes

	deletionPercent, expiryPercent, maxPrefsFields, atomicBatchPercent int // copied into the load generator's workload.Config

	buyersPerRegion  int // the number of clients in each region that buy from the stocks (bounded counters)
	feedWatcherCount int // the number of clients that watch the change feed
	erasures         erasureConfig

	singleRegion      bool   // whether to run only the first region of the topology
	pinnedKeysRegion  string // the only region that may store keys under pinnedKeyPrefix; empty if no keys are pinned
	finalOutageRegion string // the region to kill after the faults, to check that garbage collection continues; may be empty
}

func (l loadConfig) String() string {
	text := fmt.Sprintf("-seed %d -rate %g -keys %d -mix %s -ack %s -deletions %d -expiries %d -wide %d -atomic %d -buyers %d -watchers %d",
		l.seed, l.rate, l.keysPerClass, l.classMix, l.ackMode, l.deletionPercent, l.expiryPercent, l.maxPrefsFields, l.atomicBatchPercent, l.buyersPerRegion, l.feedWatcherCount) + l.erasures.String()
	if l.singleRegion {
		text += " -alone"
	}
	if l.pinnedKeysRegion != "" {
		text += " -pin " + l.pinnedKeysRegion
	}
	if l.finalOutageRegion != "" {
		text += " -away " + l.finalOutageRegion
	}
	return text
}

// adaptTopology returns a copy of the topology t with the retention times, regions and pinned keys that the load requires.
func (l loadConfig) adaptTopology(t topology.Topology) *topology.Topology {
	if e := l.erasures; e.personCount > 0 {
		t.Retention.LogAge, t.Retention.IdempotencyKeyTTL = e.logRetention, e.idempotencyRetention
	}
	if l.singleRegion {
		t.Regions, t.Witness, t.RTT, t.Links.Listeners, t.Handles.ShardsByHome, t.Clock.Skew, t.Pins = t.Regions[:1], nil, nil, nil, nil, nil, nil
	}
	if l.pinnedKeysRegion != "" {
		t.Pins = region.Pins{pinnedKeyPrefix: l.pinnedKeysRegion}
	}
	return &t
}

// parseLoad parses the output of loadConfig.String. Omitted flags get their defaults.
func parseLoad(text string) (l loadConfig, err error) {
	flags := flag.NewFlagSet("load", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.Uint64Var(&l.seed, "seed", 1, "")
	flags.Float64Var(&l.rate, "rate", 60, "")
	flags.Uint64Var(&l.keysPerClass, "keys", 12, "")
	flags.StringVar(&l.classMix, "mix", defaultClassMix(), "")
	flags.StringVar(&l.ackMode, "ack", "peer", "")
	flags.IntVar(&l.deletionPercent, "deletions", 0, "")
	flags.IntVar(&l.expiryPercent, "expiries", 0, "")
	flags.IntVar(&l.maxPrefsFields, "wide", 0, "")
	flags.IntVar(&l.atomicBatchPercent, "atomic", 0, "")
	flags.IntVar(&l.buyersPerRegion, "buyers", 0, "")
	flags.IntVar(&l.feedWatcherCount, "watchers", 0, "")
	flags.BoolVar(&l.singleRegion, "alone", false, "")
	flags.StringVar(&l.pinnedKeysRegion, "pin", "", "")
	flags.StringVar(&l.finalOutageRegion, "away", "", "")
	l.erasures.defineFlags(flags)
	if err = flags.Parse(strings.Fields(text)); err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("unknown word %q", flags.Arg(0))
	}
	if err == nil && (l.buyersPerRegion < 0 || l.buyersPerRegion > maxBuyers) {
		err = fmt.Errorf("give 0 to %d -buyers", maxBuyers)
	}
	if err == nil && (l.feedWatcherCount < 0 || l.feedWatcherCount > maxWatchers) {
		err = fmt.Errorf("give 0 to %d -watchers", maxWatchers)
	}
	if err == nil && l.pinnedKeysRegion != "" && l.pinnedKeysRegion == l.finalOutageRegion {
		err = errors.New("give different regions for -pin and -away")
	}
	if err == nil {
		_, err = workload.ParseMix(l.classMix)
		err = cmp.Or(err, l.erasures.validate())
	}
	if err != nil {
		return l, fmt.Errorf("load %s: %w", text, err)
	}
	return l, nil
}

// defaultClassMix returns a mix of all classes. Handles are overrepresented because their guarantee is the strictest.
func defaultClassMix() string {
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

// clientConfigs returns one load through the routers and one direct load per region.
//
// Direct loads retry writes of unknown outcome, unless the region may have lost the idempotency key. It may if it loses
// its database, or if the plan has erasures, which shorten key retention.
//
// With mixedBuilds, direct loads omit expiries and atomic batches, which an older build would treat as plain writes.
func (l loadConfig) clientConfigs(world *topology.Topology, losesDatabase map[string]bool, mixedBuilds bool) ([]gen.Config, error) {
	mix, err := workload.ParseMix(l.classMix)
	if err != nil {
		return nil, err
	}
	routed := gen.Config{
		Workload: workload.Config{
			Seed: l.seed, KeysPerClass: l.keysPerClass, ZipfExponent: 1.1, Mix: mix, ReadPercent: 35, KeyPrefix: keyPrefix, DeletablePercent: l.deletionPercent, ExpiringPercent: l.expiryPercent,
			MaxPrefsFields: l.maxPrefsFields, AtomicBatchPercent: l.atomicBatchPercent,
		},
		OpsPerSecond: l.rate / 2, Duration: time.Hour, Timeout: clientTimeout, // the run stops the load long before an hour
		Targets: gen.RouterEndpoints(world), Regions: gen.RegionEndpoints(world), OtherTargetProbability: 0.2, SendMinVersionVector: true, VaryReadRoutes: true, AckLevel: l.ackMode, SessionsPerTarget: 4,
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
		if !losesDatabase[region.Name] && l.erasures.personCount == 0 {
			straight.RetryWindow = retryPeriod
		}
		if mixedBuilds {
			straight.Workload.ExpiringPercent, straight.Workload.AtomicBatchPercent = 0, 0
		}
		loads = append(loads, straight)
	}
	return loads, nil
}

// retryPeriod is how long a write of unknown outcome is retried. It exceeds the duration of most faults.
const retryPeriod = 30 * time.Second
