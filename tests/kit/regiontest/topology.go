package regiontest

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

// TopologyWithoutRegion returns a copy of the topology without the removed region. The successor region takes over its
// shards of handles (unique names).
func TopologyWithoutRegion(t testing.TB, full *topology.Topology, removed, successor string) *topology.Topology {
	t.Helper()
	topo := *full
	topo.Regions = slices.DeleteFunc(slices.Clone(full.Regions), func(r topology.Region) bool { return r.Name == removed })
	topo.RTT, topo.Links.Listeners = maps.Clone(full.RTT), maps.Clone(full.Links.Listeners)
	maps.DeleteFunc(topo.RTT, func(pair string, _ time.Duration) bool { return slices.Contains(strings.Split(pair, "-"), removed) })
	maps.DeleteFunc(topo.Links.Listeners, func(link, _ string) bool { return slices.Contains(strings.Split(link, "_"), removed) })
	topo.Handles.ShardsByHome = maps.Clone(full.Handles.ShardsByHome)
	topo.Handles.ShardsByHome[successor] += "," + topo.Handles.ShardsByHome[removed]
	delete(topo.Handles.ShardsByHome, removed)
	if err := topo.Validate(); err != nil {
		t.Fatalf("the smaller topology is not a valid one: %v", err)
	}
	return &topo
}
