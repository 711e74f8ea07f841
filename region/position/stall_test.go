package position_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// The region us cannot merge the first entry of eu.
func TestStall_WhoGoesOnServing(t *testing.T) {
	entry := crdt.Vector{eu: 1}
	origin, healthy, lacking := report(eu, 1, nil), report(ap, 0, entry), report(ap, 0, nil)
	stalled, unready := origin, origin
	stalled.ApplyStalled, unready.Ready = true, false
	for name, c := range map[string]struct {
		peers        []region.Report
		full, serves bool
	}{
		"two healthy peers":       {peers: []region.Report{origin, healthy}},
		"one healthy peer of one": {peers: []region.Report{origin}},
		"only the origin has it":  {peers: []region.Report{origin, lacking}, serves: true},
		"a mutual stall":          {peers: []region.Report{stalled}, serves: true},
		"the peer does not serve": {peers: []region.Report{unready}, serves: true},
		"no peer is reachable":    {serves: true},
		"a full disk":             {peers: []region.Report{origin, healthy}, full: true, serves: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker, local := track("us", 0, "eu", "ap"), has(us, 1, nil)
			local.DiskFull = c.full
			tracker.RecordCommit(local)
			tracker.ObserveReport(report(eu, 0, nil))
			tracker.ObserveReport(lacking)
			for second := range 6 {
				if r := tracker.Readiness(); !r.Ready {
					t.Fatalf("%s: after %d s: %s", name, second, r.Reason)
				}
				time.Sleep(time.Second) // of the simulated clock
				tracker.RecordCommit(local)
				tracker.RecordMergeFailure(entry, entry, errors.New("refused"))
				for _, r := range c.peers {
					tracker.ObserveReport(r)
				}
			}
			if r := tracker.Readiness(); r.Ready != c.serves || !strings.HasSuffix(tracker.View().WhyMergeStalled(), "refused") {
				t.Errorf("%s: %+v, stalled by %q", name, r, tracker.View().WhyMergeStalled())
			}
			tracker.ObserveReport(report(eu, 2, nil))
			tracker.RecordCommit(has(us, 1, entry))
			if r := tracker.Readiness(); r.Ready != c.serves || tracker.View().MergeIsFailing() {
				t.Errorf("%s: while it catches up: %+v", name, r)
			}
		})
	}
}
