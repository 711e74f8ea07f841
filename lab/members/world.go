package members

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region/topology"
)

// The number of regions at the start of a round, and after all have joined.
const first, all = 2, 5

// initialTopology returns a topology of maxRegions regions, in which all but the first initialRegions are marked as
// removed, so that their addresses are known in advance. If base has too few regions, more are added on free ports.
func beginning(base *topology.Topology) (*topology.Topology, error) {
	w := *base
	w.Regions = slices.Clone(base.Regions[:min(all, len(base.Regions))])
	w.RTT, w.Links.Listeners, w.Handles.Owners = maps.Clone(base.RTT), map[string]string{}, map[string]string{}
	p := &ports{taken: map[string]bool{}}
	for _, name := range []string{"us", "eu", "ap", "sa", "af"} {
		if len(w.Regions) < all && !slices.Contains(w.Names(), name) {
			w.Regions = append(w.Regions, topology.Region{Name: name, Router: p.free(), HTTP: p.free(), NATS: p.free(), Monitor: p.free(), Postgres: p.free()})
		}
	}
	if w.Links.API == "" {
		w.Links.API = p.free()
	}
	for _, link := range w.AllLinks() {
		w.Links.Listeners[link.Name()] = base.Links.Listeners[link.Name()]
		if w.Links.Listeners[link.Name()] == "" {
			w.Links.Listeners[link.Name()] = p.free()
		}
	}
	w.RTT = distances(&w)
	for i, name := range w.Names() {
		w.Handles.Owners[name] = fmt.Sprintf("%d-%d", i*w.Handles.Shards/all, (i+1)*w.Handles.Shards/all-1)
		w.Regions[i].Removed = i >= first
	}
	return &w, p.err
}

// fullTopology returns a copy of the initial topology in which no region is marked as removed.
func complete(beginning *topology.Topology) *topology.Topology {
	w := *beginning
	w.Regions = slices.Clone(w.Regions)
	for i := range w.Regions {
		w.Regions[i].Removed = false
	}
	return &w
}

// defaultRTT is the round-trip time for pairs of regions that topology.yaml does not list.
const usual = 100 * time.Millisecond

func distances(w *topology.Topology) map[string]time.Duration {
	rtt := map[string]time.Duration{}
	for i, a := range w.Names() {
		for _, b := range w.Names()[i+1:] {
			if rtt[a+"-"+b] = w.Distance(a, b); rtt[a+"-"+b] == 0 {
				rtt[a+"-"+b] = usual
			}
		}
	}
	return rtt
}

// portAllocator hands out free local addresses, each at most once.
type ports struct {
	taken map[string]bool
	err   error
}

func (p *ports) free() string {
	for p.err == nil {
		var address string
		if address, p.err = postgres.FreeAddress(); !p.taken[address] {
			p.taken[address] = true
			return address
		}
	}
	return ""
}
