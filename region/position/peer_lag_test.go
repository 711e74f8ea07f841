package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// us writes two entries a second, for ten seconds.
func TestLagOfHealthyPeers(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond, appliesUntil, reportsUntil uint64
		want                                  time.Duration
	}{
		"keeps up":    {2, 10, 10, 0},
		"is slow":     {1, 10, 10, 4 * time.Second},
		"is blocked":  {1, 5, 10, 0},
		"unreachable": {1, 10, 5, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu")
			for second := uint64(1); second <= 10; second++ {
				time.Sleep(time.Second)
				if tracker.RecordCommit(has(us, 2*second, nil)); second <= c.reportsUntil {
					r := report(eu, 0, crdt.Vector{us: c.perSecond * min(second, c.appliesUntil)})
					r.Ready = true
					tracker.ObserveReport(r)
				}
			}
			if got := tracker.View().LagOfHealthyPeers(); got != c.want {
				t.Errorf("%s: the lag is %s, want %s", name, got, c.want)
			}
		})
	}
}
