package away

import (
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
)

// lossLoad is the load of a round in the loss experiment. It decides whether regions may delay shipping.
type lossLoad int

const (
	// mixedLoad has all classes and acknowledgement levels, and makes regions ship every entry immediately.
	mixedLoad lossLoad = iota
	// localLoad omits X-Ack: peer, stock, handles and routers. Regions delay its profiles and prefs, but only until
	// the next write of another class.
	localLoad
	// delayedLoad is like localLoad, but has only profiles and prefs.
	delayedLoad
)

func (l lossLoad) String() string { return [...]string{"mixed", "local-only", "delayed"}[l] }

// MarshalText encodes the name of the load.
func (l lossLoad) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// loadOfRound returns the load of the round with index i. With destroyed disks, each load gets a third of the rounds.
// The mixed rounds come last, because regions keep shipping immediately for a minute after them.
func loadOfRound(fault string, i, rounds int) lossLoad {
	switch {
	case fault != faultDestroyed || i >= 2*rounds/3:
		return mixedLoad
	case i%2 == 0:
		return delayedLoad
	}
	return localLoad
}

// configs returns the three generators of the load. In the mixed load, one goes through the routers, and two send 50
// writes per second directly to each region, with X-Ack: local and X-Ack: peer. In the other loads, all three go
// directly to the regions, with X-Ack: local.
func (l lossLoad) configs(w *experiment.World, fault string) []gen.Config {
	routers := w.NewLoadConfig("loss-"+fault, workload.MixWithHandles)
	alone := w.NewLoadConfig("loss-"+fault, workload.DefaultMix)
	alone.Targets, alone.Regions, alone.Workload.ReadPercent = gen.RegionEndpoints(w.Topology), nil, 0
	alone.OpsPerSecond, alone.AckLevel = float64(50*len(alone.Targets)), ackLocal
	if l == delayedLoad {
		alone.Workload.Mix = w.NewLoadConfig("", "profile=50,prefs=50").Workload.Mix
	}
	if l != mixedLoad {
		routers.Targets, routers.Workload.Mix = alone.Targets, alone.Workload.Mix
		return []gen.Config{routers, alone, alone}
	}
	both := alone
	both.Workload.Mix, both.AckLevel = w.NewLoadConfig("", "counter=20,profile=20,tags=20,prefs=20,handle=20").Workload.Mix, ackPeer
	return []gen.Config{routers, alone, both}
}

// sequenceKinds returns the kinds of writes that the load sends as a writeSequence.
func (l lossLoad) sequenceKinds() []WriteKind {
	switch l {
	case delayedLoad:
		return nil
	case localLoad:
		return []WriteKind{{textClass, ackLocal}}
	default:
		return []WriteKind{{textClass, ackLocal}, {textClass, ackPeer}, {stockClass, ackLocal}, {stockClass, ackPeer}}
	}
}
