package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

func TestNeed_TheLastCompleteIndexWaitsForABuild(t *testing.T) {
	complete, building := map[string]bool{"a": true, "b": true}, map[string]bool{"a": true, "b": false}
	for name, c := range map[string]struct {
		us, eu, ap        map[string]bool
		apInstalls, waits bool
		after             time.Duration
	}{
		"both peers build":                {us: complete, eu: building, ap: building, waits: true},
		"the builds take too long":        {us: complete, eu: building, ap: building, after: 10 * time.Minute},
		"one peer has finished":           {us: complete, eu: building, ap: complete},
		"that peer installs a snapshot":   {us: complete, eu: building, ap: complete, apInstalls: true, waits: true},
		"each peer has one index":         {us: complete, eu: building, ap: map[string]bool{"a": false, "b": true}},
		"this region builds too":          {us: building, eu: building, ap: building},
		"one peer runs an older release":  {us: complete, eu: building, waits: true},
		"both peers run an older release": {us: complete},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu", "ap")
			tracker.TrackIndexes(func() map[string]bool { return c.us })
			tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 4, ap: 1}))
			tracker.ObserveReport(report(eu, 4, crdt.Vector{us: 3, ap: 1}))
			tracker.ObserveReport(report(ap, 1, crdt.Vector{us: 3, eu: 4}))
			wantReady(t, tracker)
			var donors []string
			for begun := time.Now(); time.Since(begun) < c.after+10*time.Second; beat(tracker, time.Second) {
				a, e := report(ap, 1, crdt.Vector{us: 3, eu: 4}), keeps(report(eu, 9, crdt.Vector{us: 3, ap: 1}), crdt.Vector{eu: 7})
				a.Indexes, e.Indexes, a.Ready = c.ap, c.eu, !c.apInstalls
				tracker.ObserveReport(a)
				tracker.ObserveReport(e)
				_, donors = tracker.WhySnapshotNeeded()
			}
			if (len(donors) == 0) != c.waits {
				t.Errorf("%s: the donors are %v", name, donors)
			}
			wantReady(t, tracker)
		})
	}
}
