package position_test

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// wantUnready checks that the region does not serve, and says why.
func wantUnready(t *testing.T, tracker *position.Tracker, why string) {
	t.Helper()
	if r := tracker.Readiness(); r.Ready || !strings.Contains(r.Reason, why) {
		t.Errorf("ready %t, %q; want it not to be, with %q", r.Ready, r.Reason, why)
	}
}

func wantReady(t *testing.T, tracker *position.Tracker) {
	t.Helper()
	if r := tracker.Readiness(); !r.Ready {
		t.Errorf("not ready: %s", r.Reason)
	}
}

// beat keeps the writer alive for d.
func beat(tracker *position.Tracker, d time.Duration) {
	for range d / time.Second {
		time.Sleep(time.Second)
		tracker.RecordWriterHeartbeat()
	}
}

// A starting region waits for a report from every peer, and applies the reported entries (I13).
func TestReadiness_AwaitsEveryPeerAndCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		wantUnready(t, tracker, "the database is not open")
		tracker.RecordCommit(has(us, 3, nil))
		wantUnready(t, tracker, "waiting for a report from ap, eu")
		tracker.ObserveReport(report(eu, 7, crdt.Vector{us: 3}))
		wantUnready(t, tracker, "waiting for a report from ap")
		tracker.ObserveReport(report(ap, 0, crdt.Vector{us: 3, eu: 5}))
		wantUnready(t, tracker, "7 entries of eu")
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 6}))
		wantUnready(t, tracker, "1 entries of eu")
		tracker.ObserveReport(report(eu, 9, crdt.Vector{us: 3})) // written since the region began to wait
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 7}))
		wantReady(t, tracker)
	})
}

// A report that was made before the wait began may have been under way, or in a
// buffer, for long: it says nothing about what the peers have acknowledged since.
func TestReadiness_AnOldReportDoesNotCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before, never := report(eu, 1, nil), report(eu, 1, nil)
		before.Echoes["us"] = region.ReportEcho{Instance: "the last us", FreshnessRound: 7}
		never.Echoes = nil
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 1}))
		tracker.ObserveReport(before)
		wantUnready(t, tracker, "waiting for a report from eu")
		tracker.ObserveReport(never)
		wantUnready(t, tracker, "waiting for a report from eu")
		tracker.ObserveReport(report(eu, 1, nil))
		wantReady(t, tracker)
	})
}

// Two regions that start together find each other within a few round trips, whatever
// their clocks say; then they report once a second.
func TestReport_AsksOftenOnlyWhileTheRegionWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := track("us", 0, "eu"), track("eu", -time.Hour, "us")
		here.RecordCommit(has(us, 0, nil))
		there.RecordCommit(has(eu, 0, nil))
		out, _ := connect(t, here, there, 50*time.Millisecond, 50*time.Millisecond)
		time.Sleep(500 * time.Millisecond)
		wantReady(t, here)
		wantReady(t, there)
		time.Sleep(time.Second)
		before := out.sent.Load()
		for range 20 {
			time.Sleep(time.Second)
			here.RecordWriterHeartbeat()
			there.RecordWriterHeartbeat()
		}
		if sent := out.sent.Load() - before; sent < 19 || sent > 21 {
			t.Errorf("%d reports in 20 s", sent)
		}
	})
}

// A peer's acknowledgement counts even if this region's clock was changed after the probe.
func TestReadiness_AClockThatIsSetBackChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ahead atomic.Int64
		ahead.Store(int64(time.Hour))
		here, there := position.New("us", "us", func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }), track("eu", 0, "us")
		here.SetMembership(region.World{Regions: []string{"eu"}})
		here.RecordCommit(has(us, 0, nil))
		there.RecordCommit(has(eu, 0, nil))
		ahead.Store(0)
		connect(t, here, there, 50*time.Millisecond, 50*time.Millisecond)
		time.Sleep(500 * time.Millisecond)
		wantReady(t, here)
		if here.WhyCannotOwnHandles() != "" {
			t.Error("us leads no handle")
		}
	})
}

// A peer that has not reported within ReportTimeout is left out, and named. Without any peer the region is isolated.
func TestReadiness_LeavesSilentPeersOut(t *testing.T) {
	for name, received := range map[string]bool{"one of two": true, "both": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, "eu", "ap")
				tracker.RecordCommit(has(us, 0, nil))
				want := []string{"ap", "eu"}
				beat(tracker, 4*time.Second)
				if received {
					tracker.ObserveReport(report(eu, 0, nil))
					want = []string{"ap"}
				}
				wantUnready(t, tracker, "waiting for a report from ap")
				beat(tracker, time.Second)
				if r := tracker.Readiness(); !r.Ready || r.Isolated == received || !slices.Equal(r.UnreachablePeers, want) {
					t.Errorf("after 5 s: %+v, want it to be ready without %v", r, want)
				}
				tracker.ObserveReport(report(eu, 9, nil))
				if r := tracker.Readiness(); !r.Ready || r.Isolated {
					t.Errorf("once it has a report from eu: %+v", r)
				}
			})
		})
	}
}

// What nobody within reach stores cannot be waited for.
func TestReadiness_WaitsForNothingThatIsOutOfReach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, nil))
		tracker.ObserveReport(report(eu, 9, nil))
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 4}))
		wantUnready(t, tracker, "9 entries of eu")
		beat(tracker, 4*time.Second)
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 4}))
		beat(tracker, time.Second) // eu has been unreachable for 5 s
		wantUnready(t, tracker, "4 entries of eu")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 4}))
		wantReady(t, tracker)
	})
}

// A region whose writer stood still, as in a process that was paused, starts over:
// what reached it meanwhile is from before.
func TestReadiness_AWriterThatStoodStillStartsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 0, nil))
		tracker.ObserveReport(report(eu, 0, nil))
		wantReady(t, tracker)
		time.Sleep(position.ReportTimeout)
		wantReady(t, tracker)
		piledUp := early(report(eu, 0, nil))
		time.Sleep(time.Second)
		wantUnready(t, tracker, "the writer has been blocked for 6s")
		tracker.ObserveReport(piledUp)
		tracker.RecordWriterHeartbeat()
		wantUnready(t, tracker, "the writer was blocked for 6s: waiting for a report from eu")
		tracker.ObserveReport(report(eu, 2, nil))
		wantUnready(t, tracker, "2 entries of eu")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 2}))
		wantReady(t, tracker)
	})
}

// A peer that stores more of this region's log than the region itself knows that its
// database is an old copy (I14).
func TestReadiness_RollbackOfTheOwnLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 5, nil))
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 5}))
		wantReady(t, tracker)
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 6}))
		wantUnready(t, tracker, "eu stores our log up to 6 but this database ends at 5")
	})
}

// The reason why the database cannot be opened is reported until it is open.
func TestReadiness_NamesWhatTheWriterFailedOf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0)
		tracker.SetWriterError(errors.New("no such\n\tdatabase"))
		wantUnready(t, tracker, "the database is not open: no such database")
		tracker.RecordCommit(has(us, 0, nil))
		wantReady(t, tracker)
		time.Sleep(position.ReportTimeout + time.Second)
		tracker.SetWriterError(errors.New("it went away"))
		wantUnready(t, tracker, "the writer has been blocked for 6s: it went away")
	})
}

// A peer that is not registered is not waited for, unless none is: this region may have been the one that was cut off.
func TestReadiness_DoesNotWaitForUnregisteredPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, nil))
		tracker.ObserveReport(report(ap, 0, nil))
		tracker.SetPeerRegistered("eu", false)
		wantReady(t, tracker)
		tracker = track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, nil))
		tracker.SetPeerRegistered("eu", false)
		tracker.SetPeerRegistered("ap", false)
		wantUnready(t, tracker, "waiting for a report from ap")
		time.Sleep(position.ReportTimeout)
		wantReady(t, tracker)
	})
}

// Without the guard a region serves what it has, unless its database is known not to be the
// newest copy.
func TestReadiness_WithoutTheGuardStaleIsReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.AllowServingStaleData()
		wantUnready(t, tracker, "the database is not open")
		tracker.RecordCommit(has(us, 3, nil))
		wantReady(t, tracker)
		tracker.ObserveReport(report(eu, 7, crdt.Vector{us: 3}))
		wantReady(t, tracker)
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 2})) // of which entry 3 is not kept any more
		beat(tracker, position.ReportTimeout)
		tracker.ObserveReport(keeps(report(eu, 7, crdt.Vector{us: 3}), crdt.Vector{eu: 5}))
		wantNeed(t, tracker, "no reachable region keeps entry 3 of eu")
		wantReady(t, tracker)
		tracker.ObserveReport(report(ap, 7, crdt.Vector{us: 4}))
		wantUnready(t, tracker, "it is not the newest copy")
	})
}

func TestReadiness_RequirePeerHoldsBackOnlyAnEmptyRegionWithPeers(t *testing.T) {
	for name, c := range map[string]struct {
		peers       []string
		first, then uint64 // how many entries of eu the database has at the start, and later
		want        bool
	}{
		"empty":                 {peers: []string{"eu"}},
		"partly caught up":      {peers: []string{"eu"}, then: 1},
		"restarted with data":   {peers: []string{"eu"}, first: 1, then: 1, want: true},
		"a world of one region": {want: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, c.peers...)
			tracker.RequirePeer()
			tracker.RecordCommit(has(us, 0, crdt.Vector{eu: c.first}))
			for range 60 {
				tracker.Readiness()
				time.Sleep(time.Second)
				tracker.RecordCommit(has(us, 0, crdt.Vector{eu: c.then}))
			}
			if got := tracker.Readiness(); got.Ready != c.want {
				t.Errorf("%s: got %+v, want ready to be %t", name, got, c.want)
			}
		})
	}
}
