package position_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

// A request for eu goes to eu, or to a peer that can reach eu.
func TestWays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		want := func(when string, ways ...string) {
			t.Helper()
			if got := tracker.View().RoutesTo("eu"); !slices.Equal(got, ways) {
				t.Errorf("%s: got %v, want %v", when, got, ways)
			}
		}
		tracker.ObserveReport(report(eu, 0, crdt.Vector{}))
		want("only eu has reported", "eu")
		tracker.ObserveReport(report(ap, 0, crdt.Vector{}))
		want("both reach each other", "eu", "ap")
		time.Sleep(position.FailoverTimeout)
		tracker.ObserveReport(report(ap, 0, crdt.Vector{}))
		want("eu is unreachable here", "ap", "eu")
		time.Sleep(position.ReportTimeout)
		tracker.ObserveReport(report(ap, 0, crdt.Vector{}))
		want("for long", "ap")
		deaf := report(ap, 0, crdt.Vector{})
		deaf.SentAt = deaf.SentAt.Add(position.FailoverTimeout)
		tracker.ObserveReport(deaf)
		want("ap does not reach eu either")
		if got := tracker.View().RoutesTo(""); len(got) > 0 {
			t.Errorf("a request for nobody, as long as nobody leads, goes to %v", got)
		}
	})
}
