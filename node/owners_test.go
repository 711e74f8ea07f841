package node_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The owners of handles, or their shards, are changed in topology.yaml, and the regions restarted one after the
// other. While the files differ, the regions go on with what they have agreed on. Then the new owner knows what the
// former one had decided (I10).
func TestOwners_AreChangedRegionByRegion(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*topology.HandleSharding){
		"owners": func(h *topology.HandleSharding) {
			h.ShardsByHome["us"], h.ShardsByHome["eu"] = h.ShardsByHome["eu"], h.ShardsByHome["us"]
		},
		"shards": func(h *topology.HandleSharding) {
			h.Shards, h.ShardsByHome = 128, map[string]string{"us": "0-42", "eu": "43-85", "ap": "86-127"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			changed := map[string]*topology.Topology{}
			w := regiontest.New(t, regiontest.Options{AdjustConfig: func(c *node.Config) {
				if next := changed[c.Region]; next != nil {
					c.Topology = next
				}
			}})
			next := withHandles(t, w.Topology, change)
			var moved []string // from us to eu
			for i := 0; len(moved) < 6; i++ {
				if h := fmt.Sprintf("h%d", i); w.Topology.Handles.Owner(h) == "us" && next.Handles.Owner(h) == "eu" {
					moved = append(moved, "/handle/"+h)
				}
			}
			waitAgreed(t, w, w.Topology.Handles)
			w.OK(t, "us", "PUT", moved[0], `{"claimant":"user:1"}`)

			for i, name := range []string{"eu", "us", "ap"} {
				w.Stop(t, name)
				changed[name] = next
				w.Start(t, name)
				for _, at := range w.RegionNames() {
					knowsWhose(t, w, at, moved[0])
				}
				if a := claimUntilKnown(t, w, "us", moved[i+1], "user:1"); a.Status/100 != 2 {
					t.Errorf("with %s restarted, us responds with %d %s", name, a.Status, a.Body)
				}
			}
			waitAgreed(t, w, next.Handles)
			for _, handle := range moved[:4] {
				if a := w.Do(t, "ap", "PUT", handle, `{"claimant":"user:2"}`); a.Status != 409 || a.Field("owner") != "eu" {
					t.Errorf("a handle of user:1 is claimed by user:2: %d %s", a.Status, a.Body)
				}
			}
			w.OK(t, "us", "PUT", moved[4], `{"claimant":"user:2"}`)
		})
	}
}

// claimUntilKnown repeats a claim while its outcome is unknown, as it can be if the owner changes while the claim is
// forwarded. If an earlier attempt took effect, the status is 200.
func claimUntilKnown(t *testing.T, w *regiontest.World, at, path, claimant string) (response regiontest.Response) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if response = w.Do(t, at, "PUT", path, `{"claimant":"`+claimant+`"}`); response.Status == 504 {
			return response.Body
		}
		return ""
	})
	return response
}

// waitAgreed waits until the regions have agreed on who owns which handles, and each owns its own.
func waitAgreed(t *testing.T, w *regiontest.World, h topology.HandleSharding) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		for _, name := range w.RegionNames() {
			world := w.WorldStatus(t, name)
			if !world.OwnersElected || !world.AcceptsClaims || len(world.Homes) != len(h.ShardsByHome) {
				return fmt.Sprintf("%s says %+v", name, world)
			}
			for _, home := range world.Homes {
				if home.Shards != h.ShardsByHome[home.Home] || home.Owner != home.Home {
					return fmt.Sprintf("%s says %+v", name, home)
				}
			}
		}
		return ""
	})
}

func withHandles(t *testing.T, topo *topology.Topology, change func(*topology.HandleSharding)) *topology.Topology {
	t.Helper()
	next := *topo
	next.Handles.ShardsByHome = maps.Clone(next.Handles.ShardsByHome)
	change(&next.Handles)
	if err := next.Validate(); err != nil {
		t.Fatal(err)
	}
	return &next
}

// eu gives a handle to user:1, which only ap stores, and is lost for good. us leads in its place, and first reads
// from ap what eu had decided (I10).
func TestOwners_TheSuccessorOfALostRegionHasItsDecisions(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{RelayAfter: time.Minute})
	waitAgreed(t, w, w.Topology.Handles)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	handle := "/handle/" + handleOf(w, "eu", 1)
	if a := w.Do(t, "eu", "PUT", handle, `{"claimant":"user:1"}`); a.Status != 201 {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	w.Destroy(t, "eu")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		a := w.Do(t, "us", "PUT", handle, `{"claimant":"user:2"}`)
		switch {
		case a.Status == 201:
			t.Fatalf("the handle of user:1 is given to user:2: %s", a.Body)
		case a.Status != 409 || a.Field("owner") != "us":
			return fmt.Sprintf("%d %s", a.Status, a.Body)
		}
		return ""
	})
}

// ap is added to a running world. us has the new topology.yaml, eu not yet, so eu does not know that ap
// may still write to a field which us has removed. It keeps the tombstone (I7).
func TestTombstone_IsKeptWhileARegionIsAdded(t *testing.T) {
	t.Parallel()
	var before *topology.Topology
	full := map[string]bool{}
	w := regiontest.New(t, regiontest.Options{ManualStart: true, RelayAfter: time.Second, AdjustConfig: func(c *node.Config) {
		if !full[c.Region] {
			c.Topology = before
		}
	}})
	before = regiontest.TopologyWithoutRegion(t, w.Topology, "ap", "eu")
	w.StartWithoutWaiting(t, "us")
	w.Start(t, "eu")
	w.WaitReady(t, "us")
	w.OK(t, "us", "PATCH", "/prefs/p", `{"f":1,"g":1}`)
	w.WaitConverged(t)
	full["us"], full["ap"] = true, true // eu is next
	w.Stop(t, "us")
	w.Start(t, "us")
	w.Start(t, "ap")
	w.WaitConverged(t)

	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	w.OK(t, "ap", "PATCH", "/prefs/p", `{"f":2}`)
	w.OK(t, "us", "PATCH", "/prefs/p", `{"f":null}`)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "eu", "/prefs/p", "value", "map[g:1]") })
	regiontest.Consistently(t, 12*time.Second, func() string { // eu looks for tombstones each 10 s
		if w.QueryInt(t, "eu", "select count(*) from prefs where removed") == 0 {
			return "eu has garbage-collected the removal"
		}
		return ""
	})
	w.HealAll(t)
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if problem := shows(t, w, name, "/prefs/p", "value", "map[g:1]"); problem != "" {
			t.Error(problem)
		}
	}
}
