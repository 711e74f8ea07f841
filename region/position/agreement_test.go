package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

func world(digest string, regions ...string) region.World {
	return region.World{Digest: digest, Regions: regions}
}

// A region whose topology.yaml has changed learns all earlier decisions before it leads (I10). Each decision is stored
// by its owner and a peer, so one region may be unreachable, provided that none was removed.
func TestWhyNotLeading_InAnotherWorldThanBefore(t *testing.T) {
	for name, c := range map[string]struct {
		before    region.World
		suspicion region.RollbackSuspicion
		missing   int  // of eu, ap and sa
		lost      bool // the last of them has lost its database
		leads     bool
	}{
		"the same":                                     {before: world("new", "ap", "eu", "sa", "us"), missing: 2, leads: true},
		"a database of the first release":              {missing: 2, leads: true},
		"a new database":                               {before: world("none"), suspicion: region.SuspectEmptyDatabase, missing: 1},
		"owners changed, all report":                   {before: world("old", "ap", "eu", "sa", "us"), leads: true},
		"owners changed, one is missing":               {before: world("old", "ap", "eu", "sa", "us"), missing: 1, leads: true},
		"owners changed, one is missing, one was lost": {before: world("old", "ap", "eu", "sa", "us"), missing: 1, lost: true},
		"owners changed, two are missing":              {before: world("old", "ap", "eu", "sa", "us"), missing: 2},
		"a region was taken out, all report":           {before: world("old", "ap", "eu", "sa", "us", "xx"), leads: true},
		"a region was taken out, and one is absent":    {before: world("old", "ap", "eu", "sa", "us", "xx"), missing: 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, "eu", "ap", "sa")
				tracker.SetMembership(world("new", "ap", "eu", "sa", "us"))
				l := has(us, 1, nil)
				l.World, l.RollbackSuspicion, l.OwnLogState = c.before, c.suspicion, recovery.Verified
				tracker.RecordCommit(l)
				time.Sleep(11 * time.Second)
				for _, origin := range []crdt.Origin{eu, ap, {Region: "sa", Epoch: 1}}[c.missing:] {
					r := report(origin, 0, nil)
					r.MayLackHandleWrites = c.lost && origin.Region == "sa"
					tracker.ObserveReport(r)
				}
				if why := tracker.WhyCannotOwnHandles(); (why == "") != c.leads {
					t.Errorf("got %q", why)
				}
			})
		})
	}
}

// A new owner applies what its peers stored when they had all acknowledged it. Later decisions are its own.
func TestWhyNotLeading_UntilEarlierDecisionsAreApplied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.SetMembership(world("new", "eu", "us"))
		local := func(eus uint64) {
			l := has(us, 1, crdt.Vector{eu: eus})
			l.World, l.OwnLogState = world("old", "eu", "us"), recovery.Verified
			tracker.RecordCommit(l)
		}
		local(3)
		tracker.ObserveReport(report(eu, 5, nil))
		tracker.ObserveReport(report(eu, 9, nil))
		if tracker.WhyCannotOwnHandles() == "" {
			t.Error("us leads without entries 4 and 5 of eu")
		}
		local(5)
		if why := tracker.WhyCannotOwnHandles(); why != "" {
			t.Error(why)
		}
	})
}

// While reachable regions have different topology files, no region leads, and a report with another topology confirms
// nothing.
func TestDisagreement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.SetMembership(world("old", "ap", "eu", "us"))
		l := has(us, 7, nil)
		l.World, l.OwnLogState = world("old", "ap", "eu", "us"), recovery.Verified
		tracker.RecordCommit(l)
		other := report(eu, 0, crdt.Vector{us: 7})
		other.WorldDigest, other.Checksums = "new", map[crdt.Origin]region.Checksum{us: {}}
		tracker.ObserveReport(other)
		if tracker.WhyCannotOwnHandles() == "" || tracker.View().TopologyMismatch() == "" {
			t.Error("us leads beside another file")
		}
		confirmed := waitFor(func() error { return tracker.WaitStoredWithSameTopology(t.Context(), crdt.Vector{us: 7}, false) })
		confirmed.want(t, errWaiting)
		waitFor(func() error { return tracker.WaitStored(t.Context(), crdt.Vector{us: 7}, false) }).want(t, nil)
		if !tracker.View().Isolated() || tracker.WhyCannotOwnHandles() != tracker.View().TopologyMismatch() {
			t.Errorf("no reachable peer agrees, and %s", tracker.WhyCannotOwnHandles())
		}
		tracker.ObserveReport(report(ap, 0, crdt.Vector{us: 7})) // of the first release: it does not say
		confirmed.want(t, nil)
		time.Sleep(6 * time.Second)
		tracker.ObserveReport(report(ap, 0, crdt.Vector{us: 7}))
		if why := tracker.WhyCannotOwnHandles(); why != "" {
			t.Errorf("eu is unreachable, and %s", why)
		}
	})
}

// A region that is cut off from all peers does not serve its handles: two peers may have made decisions under another
// topology.yaml. If they were restarted, it first applies their entries (I10).
func TestWhyNotLeading_WhileAndAfterARegionIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		l := has(us, 1, nil)
		l.OwnLogState = recovery.Verified
		tracker.RecordCommit(l)
		observe := func(instance string, eus uint64) {
			for _, r := range []region.Report{report(eu, eus, nil), report(ap, 0, nil)} {
				r.Instance = instance
				tracker.ObserveReport(r)
			}
		}
		for _, step := range []struct {
			instance string
			eus      uint64
			leads    bool
		}{{"first", 0, true}, {"first", 3, true}, {"second", 5, false}} {
			observe(step.instance, step.eus)
			if why := tracker.WhyCannotOwnHandles(); (why == "") != step.leads {
				t.Errorf("%+v: %q", step, why)
			}
			time.Sleep(6 * time.Second)
			if tracker.WhyCannotOwnHandles() == "" {
				t.Error("it leads while it is cut off")
			}
		}
		observe("second", 5)
		caught := has(us, 1, crdt.Vector{eu: 5})
		caught.OwnLogState = recovery.Verified
		tracker.RecordCommit(caught)
		if why := tracker.WhyCannotOwnHandles(); why != "" {
			t.Error(why)
		}
	})
}

// A region that no peer lists in its topology.yaml does not serve: the peers would collect tombstones that its writes
// may conflict with (I7).
func TestReadiness_WaitsUntilARegionKnowsThisOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.SetMembership(world("new", "ap", "eu", "us"))
		tracker.RecordCommit(has(us, 0, nil))
		observe := func(origin crdt.Origin, world string, knows bool) {
			r := report(origin, 0, nil)
			if r.WorldDigest = world; !knows {
				delete(r.Echoes, "us")
			}
			tracker.ObserveReport(r)
		}
		for range 10 {
			observe(eu, "old", false)
			observe(ap, "old", false)
			beat(tracker, time.Second)
		}
		wantUnready(t, tracker, "no reachable region has this one")
		observe(eu, "new", true)
		wantReady(t, tracker)
	})
}
