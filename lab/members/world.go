package members

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// The number of regions at the start of a round, and after all have joined.
const initialRegionCount, maxRegions = 2, 5

// initialTopology returns the topology with which a round starts. Regions that join later are already listed, but
// marked as removed, so that their addresses are known in advance.
func initialTopology(ctx context.Context, base *topology.Topology) (*topology.Topology, error) {
	w := *base
	w.Regions = slices.Clone(base.Regions[:min(maxRegions, len(base.Regions))])
	w.RTT, w.Links.Listeners, w.Handles.ShardsByHome = maps.Clone(base.RTT), map[string]string{}, map[string]string{}
	var err error
	reserve := func() (address string) {
		if err == nil {
			address, err = process.ReserveAddress(ctx)
		}
		return address
	}
	for _, name := range []string{"us", "eu", "ap", "sa", "af"} {
		if len(w.Regions) < maxRegions && !slices.Contains(w.RegionNames(), name) {
			w.Regions = append(w.Regions, topology.Region{Name: name, Router: reserve(), HTTP: reserve(), NATS: reserve(), NATSMonitor: reserve(), Postgres: reserve()})
		}
	}
	if w.Links.ToxiproxyAPI == "" {
		w.Links.ToxiproxyAPI = reserve()
	}
	for _, link := range w.AllLinks() {
		w.Links.Listeners[link.Name()] = base.Links.Listeners[link.Name()]
		if w.Links.Listeners[link.Name()] == "" {
			w.Links.Listeners[link.Name()] = reserve()
		}
	}
	w.RTT = latencyMatrix(&w)
	for i, name := range w.RegionNames() {
		w.Handles.ShardsByHome[name] = fmt.Sprintf("%d-%d", i*w.Handles.Shards/maxRegions, (i+1)*w.Handles.Shards/maxRegions-1)
		w.Regions[i].Removed = i >= initialRegionCount
	}
	return &w, err
}

// topologyWithAllRegions returns a copy of the initial topology in which no region is marked as removed.
func topologyWithAllRegions(beginning *topology.Topology) *topology.Topology {
	w := *beginning
	w.Regions = slices.Clone(w.Regions)
	for i := range w.Regions {
		w.Regions[i].Removed = false
	}
	return &w
}

// defaultRTT is the round-trip time for pairs of regions that topology.yaml does not list.
const defaultRTT = 100 * time.Millisecond

func latencyMatrix(w *topology.Topology) map[string]time.Duration {
	rtt := map[string]time.Duration{}
	for i, a := range w.RegionNames() {
		for _, b := range w.RegionNames()[i+1:] {
			rtt[a+"-"+b] = cmp.Or(w.RoundTripTime(a, b), defaultRTT)
		}
	}
	return rtt
}
