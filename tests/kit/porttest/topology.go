package porttest

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Topology returns a topology of the given regions on free ports, with the round-trip time rtt between any two. If the
// last name is region.Witness, the topology has a witness.
func Topology(t testing.TB, rtt time.Duration, regions ...string) *topology.Topology {
	t.Helper()
	const shards = 64
	topo := &topology.Topology{
		RTT: map[string]time.Duration{}, Jitter: rtt / 10,
		Links:   topology.LinkProxies{ToxiproxyAPI: Address(t), Listeners: map[string]string{}},
		Handles: topology.HandleSharding{Shards: shards, ShardsByHome: map[string]string{}},
		Retention: topology.Retention{
			MaxPeerAbsence: 24 * time.Hour, MaxBytesPerPeer: 8 << 30, MaxStreamBytes: 256 << 20,
			MaxConflicts: 1_000_000, IdempotencyKeyTTL: 24 * time.Hour,
		},
		Relay: topology.Relay{Enabled: true, AfterUnreachableFor: 5 * time.Second},
	}
	if last := len(regions) - 1; regions[last] == region.Witness {
		regions = regions[:last]
		topo.Witness = &topology.Witness{HTTP: Address(t), NATS: Address(t)}
	}
	for i, name := range regions {
		topo.Regions = append(topo.Regions, topology.Region{
			Name: name, Router: Address(t), HTTP: Address(t), NATS: Address(t), NATSMonitor: Address(t), Postgres: Address(t),
		})
		topo.Handles.ShardsByHome[name] = fmt.Sprintf("%d-%d", i*shards/len(regions), (i+1)*shards/len(regions)-1)
		for _, other := range regions[i+1:] {
			topo.RTT[name+"-"+other] = rtt
		}
	}
	for _, l := range topo.AllLinks() {
		topo.Links.Listeners[l.Name()] = Address(t)
	}
	if topo.Witness != nil {
		for _, name := range regions {
			topo.Links.Listeners[name+"_witness_nats"], topo.Links.Listeners["witness_"+name+"_nats"] = Address(t), Address(t)
		}
	}
	return topo
}
