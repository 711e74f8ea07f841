package node_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A region is added to a world under load, and another one is taken out. Nobody restarts, every write at the regions
// that stay is accepted, and nothing that was acknowledged is missing.
func TestMembers_ChangeWhileAllServe(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu", "ap", "sa"}, ManualStart: true, RelayAfter: time.Second, AdjustConfig: own.change})
	small := regiontest.TopologyWithoutRegion(t, w.Topology, "sa", "us")
	for _, name := range []string{"us", "eu", "ap"} {
		own[name] = small
		w.StartWithoutWaiting(t, name)
	}
	for _, name := range []string{"us", "eu", "ap"} {
		w.WaitReady(t, name)
	}
	waitMembers(t, w, "ap", "eu", "us")
	b := newClientLedger()
	stay := background(t, steadily(t, w, b, "us"), steadily(t, w, b, "eu"))
	leaves := background(t, func(ctx context.Context) {
		every(ctx, 5*time.Millisecond, func() { b.send(t, w, "ap", incr("ap")) })
	})

	w.StartWithoutWaiting(t, "sa")
	for _, name := range []string{"us", "eu", "ap"} {
		w.ReloadTopology(t, name, w.Topology)
	}
	w.WaitReady(t, "sa")
	waitMembers(t, w, "ap", "eu", "sa", "us")
	b.send(t, w, "sa", incr("sa"))

	without := regiontest.TopologyWithoutRegion(t, w.Topology, "ap", "sa")
	w.ReloadTopology(t, "ap", without)
	w.WaitExited(t, "ap")
	leaves()
	for _, name := range []string{"eu", "sa", "us"} {
		w.ReloadTopology(t, name, without)
	}
	waitMembers(t, w, "eu", "sa", "us")
	stay()
	for key, want := range b.counters {
		for _, name := range []string{"us", "eu", "sa"} {
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if got := counter(t, w, name, key); !want.hold(got) {
					return fmt.Sprintf("%s: counter %s is %d, acknowledged and possible are %+v", name, key, got, want)
				}
				return ""
			})
		}
	}
}

// steadily is a client of a region that has to accept each of its writes.
func steadily(t *testing.T, w *regiontest.World, b *clientLedger, name string) func(context.Context) {
	return func(ctx context.Context) {
		every(ctx, 10*time.Millisecond, func() {
			if b.send(t, w, name, incr(name)) != done {
				t.Errorf("%s has refused a write", name)
			}
		})
	}
}

// waitMembers waits until some regions have agreed on who owns handles, and that these are all members.
func waitMembers(t *testing.T, w *regiontest.World, members ...string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		for _, name := range members {
			if name == region.Witness {
				continue
			}
			if s := w.WorldStatus(t, name); !s.OwnersElected || !s.AcceptsClaims || !slices.Equal(s.Members, members) {
				return fmt.Sprintf("%s says %+v", name, s)
			}
		}
		return ""
	})
}

// us is cut off from eu and ap, and a person says that these are lost for good. us goes on alone, and gives a handle that
// they, alive after all, give to somebody else. Once they are back, the claim at us stands, and theirs is listed.
func TestMembers_WhatTheLostHaveDecidedDoesNotCount(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{RelayAfter: time.Second})
	waitAgreed(t, w, w.Topology.Handles)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	handle := "/handle/" + handleOf(w, "eu", 1)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return claimed(t, w, "eu", handle, "user:2") })

	alone := *regiontest.TopologyWithoutRegion(t, regiontest.TopologyWithoutRegion(t, w.Topology, "eu", "us"), "ap", "us")
	alone.Generation = 1
	w.ReloadTopology(t, "us", &alone)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return claimed(t, w, "us", handle, "user:1") })

	all := *w.Topology
	all.Generation = 1
	w.HealAll(t)
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, &all)
	}
	waitMembers(t, w, "ap", "eu", "us")
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, name, handle, "claimant", "user:1") })
	}
	if a := w.OK(t, "eu", "GET", "/conflicts?limit=10", ""); !strings.Contains(a.Body, "user:2") {
		t.Errorf("the claim that lost is not listed: %s", a.Body)
	}
}

func claimed(t *testing.T, w *regiontest.World, name, handle, claimant string) string {
	t.Helper()
	if a := w.Do(t, name, "PUT", handle, `{"claimant":"`+claimant+`"}`); a.Status != 201 && a.Status != 200 { // an earlier try may have timed out
		return fmt.Sprintf("%s responds to %s with %d %s", name, claimant, a.Status, a.Body)
	}
	return ""
}

// In a world of two the owners of handles are swapped while us commits a claim. eu does not own the handle
// before it has that.
func TestMembers_AClaimUnderWayCounts(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	handle := "/handle/" + handleOf(w, "us", 1)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return w.Status(t, "us").Handles.RejectionReason })
	release := w.LockTable(t, "us", "outbox")
	first := make(chan regiontest.Response)
	go func() {
		a, _ := w.TryRequest(t, "us", "PUT", handle, `{"claimant":"user:1"}`)
		first <- a
	}()
	time.Sleep(500 * time.Millisecond) // it waits for the lock
	swapped := withHandles(t, w.Topology, func(h *topology.HandleSharding) {
		h.ShardsByHome["us"], h.ShardsByHome["eu"] = h.ShardsByHome["eu"], h.ShardsByHome["us"]
	})
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, swapped)
	}
	time.AfterFunc(3*time.Second, release)
	second := 0
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		a := w.Do(t, "eu", "PUT", handle, `{"claimant":"user:2"}`)
		if second = a.Status; second < 300 || second == 409 {
			return ""
		}
		return fmt.Sprint(a.Status, a.Body)
	})
	if a := <-first; a.Status == 201 && second < 300 {
		t.Error("two claimants have got the handle")
	}
}
