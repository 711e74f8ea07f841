package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

var sa = crdt.Origin{Region: "sa", Epoch: 1}

// A region exists if any report has ever named it. It is not declared unknown while a peer that may know it is
// unreachable or has not reported yet.
func TestExists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RestorePeer("sa", true, time.Now(), 0, nil, nil) // in topology.yaml once
		want := func(name string, exists bool) {
			t.Helper()
			if tracker.View().RegionExists(name) != exists {
				t.Errorf("%s exists: %t, want %t", name, !exists, exists)
			}
		}
		want("af", true)
		tracker.RecordCommit(has(us, 1, crdt.Vector{ap: 2}))
		want("af", true)
		tracker.ObserveReport(report(eu, 1, nil))
		want("af", false)
		for _, name := range []string{"us", "eu", "ap", "sa"} {
			want(name, true)
		}
		for _, received := range []func(*region.Report){
			func(r *region.Report) { r.Stored = crdt.Vector{af: 1} },
			func(r *region.Report) { r.MissingDeps = crdt.Vector{af: 1} },
			func(r *region.Report) { r.Echoes["af"] = region.ReportEcho{} },
		} {
			r := report(eu, 1, nil)
			received(&r)
			tracker.ObserveReport(r)
			want("af", true)
			tracker.ObserveReport(report(eu, 1, nil))
		}
		want("af", false)
		time.Sleep(position.ReportTimeout)
		want("af", true)
	})
}

// A client has seen entry 7 of a region, of which nobody stores more than 5.
func TestWaitApplied_DoesNotWaitForARegionThatIsGone(t *testing.T) {
	lost := crdt.Vector{ap: 7}
	receives := func(name string, ago time.Duration) func(*region.Report) {
		return func(r *region.Report) { r.Echoes[name] = region.ReportEcho{ReceivedAt: r.SentAt.Add(-ago)} }
	}
	neverReceived := func(r *region.Report) { delete(r.Echoes, "ap") }
	deregister := func(names ...string) func(*position.Tracker) {
		return func(t *position.Tracker) {
			for _, name := range names {
				t.SetPeerRegistered(name, false)
			}
		}
	}
	for name, c := range map[string]struct {
		peers  []string // of us; ap is one, or not in topology.yaml
		seen   crdt.Vector
		before func(*position.Tracker)
		eu     func(*region.Report) // nil: unreachable
		want   error
	}{
		"registered":                                {[]string{"eu", "ap"}, lost, deregister(), receives("ap", time.Hour), errWaiting},
		"de-registered":                             {[]string{"eu", "ap"}, lost, deregister("ap"), receives("ap", time.Hour), nil},
		"de-registered, and eu reaches it":          {[]string{"eu", "ap"}, lost, deregister("ap"), receives("ap", time.Second), errWaiting},
		"de-registered, and eu is unreachable":      {[]string{"eu", "ap"}, lost, deregister("ap"), nil, errWaiting},
		"de-registered, as is eu: we are alone":     {[]string{"eu", "ap"}, lost, deregister("ap", "eu"), nil, errWaiting},
		"de-registered, as is af, which reached it": {[]string{"eu", "ap", "af"}, lost, deregister("ap", "af"), receives("ap", time.Hour), nil},
		"removed, and eu is unreachable":            {[]string{"eu"}, lost, deregister(), nil, errWaiting},
		"removed, and eu is de-registered":          {[]string{"eu"}, lost, deregister("eu"), nil, errWaiting},
		"removed":                                   {[]string{"eu"}, lost, deregister(), neverReceived, nil},
		"removed, and eu has the old file still":    {[]string{"eu"}, lost, deregister(), receives("ap", time.Hour), errWaiting},
		"removed, and eu has another file":          {[]string{"eu"}, lost, deregister(), func(r *region.Report) { neverReceived(r); r.WorldDigest = "another" }, errWaiting},
		"removed, and eu has just started":          {[]string{"eu"}, lost, deregister(), func(r *region.Report) { neverReceived(r); r.Ready = false }, errWaiting},
		"removed, as are all others":                {nil, lost, deregister(), nil, nil},
		"never reported":                            {[]string{"eu"}, crdt.Vector{sa: 1}, deregister(), neverReceived, errWaiting},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, c.peers...)
				tracker.ObserveReport(report(ap, 6, nil)) // it is lost with that
				last := report(af, 1, nil)
				receives("ap", 0)(&last)
				tracker.ObserveReport(last)
				time.Sleep(position.ReportTimeout)
				tracker.RecordCommit(has(us, 1, crdt.Vector{ap: 5}))
				c.before(tracker)
				if c.eu != nil {
					r := report(eu, 1, crdt.Vector{ap: 5})
					c.eu(&r)
					tracker.ObserveReport(r)
				}
				waitFor(func() error { return tracker.WaitApplied(t.Context(), c.seen) }).want(t, c.want)
				for log := range c.seen {
					if ended := tracker.View().LogEnded(log); ended != (c.want == nil) {
						t.Errorf("the log of %s has ended: %t", log.Region, ended)
					}
				}
			})
		})
	}
}

// eu has a topology.yaml with one more region, which may store what nobody else has: nothing counts as
// lost before this region has the same file.
func TestWaitApplied_WaitsForRegionsThatOnlyAPeerKnows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5}))
		ahead := report(eu2, 1, crdt.Vector{eu: 5})
		ahead.WorldDigest = "with one more region"
		tracker.ObserveReport(ahead)
		w := waitFor(func() error { return tracker.WaitApplied(t.Context(), crdt.Vector{eu: 6}) })
		w.want(t, errWaiting)
		tracker.ObserveReport(report(eu2, 1, crdt.Vector{eu: 5}))
		w.want(t, nil)
	})
}

// An entry whose dependency was lost with a removed region waits only for as long as a peer reads that region's log.
func TestLastRecoverable_OfARemovedRegion(t *testing.T) {
	for want, decommissioning := range map[uint64][]string{6: nil, 7: {"ap"}} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu")
			tracker.RecordCommit(has(us, 1, crdt.Vector{ap: 5}))
			for range 11 {
				r := report(eu, 1, crdt.Vector{ap: 6})
				delete(r.Echoes, "ap")
				r.Decommissioning = decommissioning
				tracker.ObserveReport(r)
				time.Sleep(time.Second)
			}
			if got := tracker.View().LastRecoverableSeq(ap, 7, time.Now()); got != want {
				t.Errorf("eu still reads %v: of 7 entries of ap %d remain, want %d", decommissioning, got, want)
			}
		})
	}
}

// A region that was removed may have written something concurrent, which eu has and us has not:
// nothing is stable before that is applied (I7).
func TestStable_WaitsForTheLogsOfARemovedRegion(t *testing.T) {
	tracker := track("us", 0, "eu")
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 3, ap: 1}))
	tracker.ObserveReport(report(eu, 3, crdt.Vector{us: 5, ap: 2}))
	wantVector(t, "stable is", tracker.View().StableVector(), nil)
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 3, ap: 2}))
	wantVector(t, "stable is", tracker.View().StableVector(), crdt.Vector{us: 5, eu: 3, ap: 2})
}
