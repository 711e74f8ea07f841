package topology

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// defaults returns a Topology with the default values that do not depend on the list of regions.
func defaults() *Topology {
	return &Topology{
		Jitter:  10 * time.Millisecond,
		Handles: HandleSharding{Shards: 64},
		Retention: Retention{
			MaxPeerAbsence:    24 * time.Hour,
			MaxBytesPerPeer:   8 << 30,
			MaxStreamBytes:    2 << 30,
			MaxConflicts:      1_000_000,
			IdempotencyKeyTTL: 24 * time.Hour,
		},
		Relay:  Relay{Enabled: true, AfterUnreachableFor: 5 * time.Second},
		Clock:  Clock{Mode: "hlc"},
		Router: Router{Policy: "static"},
		Guards: ConsistencyGuards{CausalWait: new(true), Readiness: new(true)},
	}
}

// fillDefaultRTTs sets a default round-trip time for each pair of regions that has none.
func (t *Topology) fillDefaultRTTs() {
	if t.RTT == nil {
		t.RTT = map[string]time.Duration{}
	}
	ends := t.regionsAndWitness()
	for i, a := range ends {
		for _, b := range ends[i+1:] {
			if _, ok := t.RTT[b.Name+"-"+a.Name]; !ok {
				setDefault(t.RTT, a.Name+"-"+b.Name, defaultRTT(a.Name, b.Name))
			}
		}
	}
}

// defaultRTT returns a typical round-trip time between the regions us, eu and ap, and 100 ms for other names.
func defaultRTT(a, b string) time.Duration {
	known := map[string]time.Duration{"eu-us": 80 * time.Millisecond, "ap-us": 150 * time.Millisecond, "ap-eu": 120 * time.Millisecond}
	return cmp.Or(known[min(a, b)+"-"+max(a, b)], 100*time.Millisecond)
}

// fillDefaultShardOwners distributes the shards of handles (unique names) evenly over the regions, in the order of
// topology.yaml. It does nothing if the file assigns any shards itself.
func (t *Topology) fillDefaultShardOwners() {
	if len(t.Handles.ShardsByHome) > 0 {
		return
	}
	t.Handles.ShardsByHome = map[string]string{}
	from := 0
	stay := slices.DeleteFunc(slices.Clone(t.Regions), func(r Region) bool { return r.Removed })
	for i, r := range stay {
		left := len(stay) - i
		to := from + (t.Handles.Shards-from+left-1)/left // Round up, so that the first regions get the extra shards.
		if from < to {                                   // there may be fewer shards than regions
			t.Handles.ShardsByHome[r.Name] = fmt.Sprintf("%d-%d", from, to-1)
		}
		from = to
	}
}

func setDefault[V any](m map[string]V, key string, value V) {
	if _, ok := m[key]; !ok {
		m[key] = value
	}
}
