package regiontest

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// StartClone starts a second instance of the named region from the copy that DumpDatabase made, and waits until it is
// ready. Peers cannot connect to the clone. The clone can connect to them unless partitioned is true.
func (w *World) StartClone(t testing.TB, name string, partitioned bool) *World {
	t.Helper()
	topo := *w.Topology
	topo.Regions = slices.Clone(topo.Regions)
	for i := range topo.Regions {
		if r := &topo.Regions[i]; r.Name == name {
			r.HTTP, r.NATS, r.NATSMonitor = porttest.Address(t), porttest.Address(t), porttest.Address(t)
		}
	}
	if partitioned {
		topo.Links.Listeners = maps.Clone(topo.Links.Listeners)
		for link := range topo.Links.Listeners {
			topo.Links.Listeners[link] = porttest.Address(t)
		}
	}
	second := &World{
		Topology: &topo, Links: w.Links,
		opts: w.opts, sharedPostgres: w.sharedPostgres, dedicatedPostgres: w.dedicatedPostgres, databasePrefix: w.databasePrefix, databaseSuffix: dumpSuffix, runningRegions: map[string]*runningRegion{},
		dir: w.dir + "/second",
	}
	must(t, os.MkdirAll(second.dir, 0o755))
	copyDir(t, w.storeDir(name)+dumpSuffix, second.storeDir(name))
	t.Cleanup(func() {
		for name := range second.runningRegions {
			second.Stop(t, name)
		}
	})
	second.Start(t, name)
	return second
}

// ReplaceWithClone replaces the region's database and stream with those of its stopped clone.
func (w *World) ReplaceWithClone(t testing.TB, name string) {
	t.Helper()
	w.dropDatabase(t, name, w.DatabaseName(name))
	w.Exec(t, name, "postgres", "alter database "+w.DatabaseName(name)+dumpSuffix+" rename to "+w.DatabaseName(name))
	copyDir(t, w.dir+"/second/"+name, w.storeDir(name))
}
