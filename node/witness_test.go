package node_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/witness"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Two regions are cut off from each other, and a witness reaches both. One of them owns all handles, and the
// other about none. Afterwards both know the same claimants, and lead again.
func TestWitness_OneOfTwoPartitionedRegionsLeads(t *testing.T) {
	t.Parallel()
	var all *topology.Topology
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, ManualStart: true, AdjustConfig: func(c *node.Config) { c.Topology = all }})
	with := *w.Topology
	with.Witness = &topology.Witness{HTTP: porttest.Address(t), NATS: porttest.Address(t)}
	all = &with
	bearWitness(t, all)
	w.StartAll(t)
	waitMembers(t, w, "eu", "us", region.Witness)

	w.CutLink(t, "us", "eu", links.BothWays, links.Blackhole)
	time.Sleep(4 * time.Second) // until then both may own their own
	leader, n := "", 0
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		n++
		for _, name := range w.RegionNames() {
			if leader == "" && claimed(t, w, name, fmt.Sprintf("/handle/%s%d", name, n), "user:1") == "" {
				leader = name
			}
		}
		if leader == "" || w.WorldStatus(t, leader).Homes[0].Owner != w.WorldStatus(t, leader).Homes[1].Owner {
			return "no region owns all handles"
		}
		return ""
	})
	for i := range 8 { // some are of either home
		if why := claimed(t, w, leader, fmt.Sprintf("/handle/one%d", i), leader); why != "" {
			t.Error(why)
		}
	}
	w.OK(t, leader, "POST", atomicBatch, accountLine("ada")+claimLine("ada", "ada"))
	wantRefusal(t, w.Do(t, leader, "POST", atomicBatch, accountLine("bob")+claimLine("bob", "bob"), "X-Ack", "peer"), 504, "not-acknowledged", 0)
	for _, name := range w.RegionNames() {
		if name != leader && claimed(t, w, name, "/handle/other", "user:1") == "" {
			t.Errorf("%s leads, and %s too", leader, name)
		}
	}
	w.HealAll(t)
	waitMembers(t, w, "eu", "us", region.Witness)
	for i := range 8 {
		for _, name := range w.RegionNames() {
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				return shows(t, w, name, fmt.Sprintf("/handle/one%d", i), "claimant", leader)
			})
		}
	}
}

func bearWitness(t *testing.T, topo *topology.Topology) {
	t.Helper()
	x, err := witness.New(witness.Config{Topology: topo, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- x.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		select {
		case err := <-ended:
			if err != nil {
				t.Errorf("the witness ended: %v", err)
			}
		case <-time.After(10 * time.Second):
			t.Error("the witness does not end")
		}
	})
}
