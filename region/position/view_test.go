package position_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

func queryResults(v position.View) string {
	return fmt.Sprint(v.Local(), v.Peers(), v.VoterReports(), v.Lag(), v.World(), v.StableVector(), v.AppliedByAll(), v.LogsToRelay(time.Second),
		v.ClockAheadOfMedian(), v.CanCommit(), v.WhyLeaving(), v.RegionExists("sa"), v.WhyUnwritable(region.Text))
}

// After each change a new view shows it, and all earlier views are unchanged.
func TestView_IsImmutable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		earlier := map[string]position.View{}
		for i, change := range []func(){
			func() { tracker.RecordCommit(has(us, 1, crdt.Vector{})) },
			func() { tracker.RestorePeer("ap", true, time.Now(), 0, crdt.Vector{ap: 2}, crdt.Vector{ap: 2}) },
			func() { tracker.ObserveReport(report(eu, 5, crdt.Vector{us: 1})) },
			func() { tracker.ObserveReport(report(ap, 3, crdt.Vector{us: 1, eu: 5})) },
			func() { tracker.RestorePeer("sa", true, time.Now(), 0, nil, nil) },
			func() { time.Sleep(3 * time.Second) },
			func() { tracker.RecordWriterHeartbeat() },
			func() { tracker.RecordCommit(has(us, 2, crdt.Vector{eu: 5, ap: 3})) },
			func() { tracker.SetPeerRegistered("eu", false) },
			func() { tracker.SetMembership(region.World{Regions: []string{"eu", "us"}, HasWitness: true}) },
			func() { tracker.ObserveReport(report(crdt.Origin{Region: region.Witness, Epoch: 1}, 0, crdt.Vector{})) },
			func() { tracker.BeginLeaving(region.World{}) },
		} {
			change()
			for was, view := range earlier {
				if is := queryResults(view); is != was {
					t.Fatalf("change %d altered a view from\n%s\nto\n%s", i, was, is)
				}
			}
			view := tracker.View()
			if earlier[queryResults(view)] = view; len(earlier) != i+1 {
				t.Fatalf("a new view does not show change %d", i)
			}
		}
	})
}
