package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// us writes two entries a second, for ten seconds.
func TestLagOfHealthyPeers(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond, appliesUntil, reportsUntil uint64
		want                                  time.Duration
		awaitingDeps                          []crdt.Origin
	}{
		"keeps up":                 {2, 10, 10, 0, nil},
		"is slow":                  {1, 10, 10, 4 * time.Second, nil},
		"is blocked":               {1, 5, 10, 0, nil},
		"unreachable":              {1, 10, 5, 0, nil},
		"waits for a third region": {1, 10, 10, 0, []crdt.Origin{us}},
		"delays a third region":    {1, 10, 10, 4 * time.Second, []crdt.Origin{ap}},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu")
			for second := uint64(1); second <= 10; second++ {
				time.Sleep(time.Second)
				if tracker.RecordCommit(has(us, 2*second, nil)); second <= c.reportsUntil {
					r := report(eu, 0, crdt.Vector{us: c.perSecond * min(second, c.appliesUntil)})
					r.Ready, r.LogsAwaitingDeps = true, c.awaitingDeps
					tracker.ObserveReport(r)
				}
			}
			if got := tracker.View().LagOfHealthyPeers(); got != c.want {
				t.Errorf("%s: the lag is %s, want %s", name, got, c.want)
			}
		})
	}
}

// us writes ten entries a second for an hour. After the first exchange, one direction of the link delays everything.
func TestLagOfHealthyPeers_OnACongestedLink(t *testing.T) {
	const delay = 2 * time.Second
	for name, c := range map[string]struct{ toPeer, fromPeer, peerStep time.Duration }{
		"to the peer":                       {delay, 0, 0},
		"from the peer":                     {0, delay, 0},
		"to a peer whose clock is set back": {delay, 0, -time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			here := track("us", 0, "eu")
			here.RecordCommit(has(us, 0, nil))
			here.ObserveReport(saying(eu, time.Hour, 0))
			for seq := uint64(1); seq <= 36_000; seq++ {
				here.RecordCommit(has(us, seq, nil))
				sentAt := time.Now()
				go func() { // In a bubble, concurrent timers of zero duration crash the race detector of Go 1.26.
					time.Sleep(c.toPeer)
					r := saying(eu, time.Hour+c.peerStep, 0)
					r.Applied[us], r.Echoes["us"] = seq, region.ReportEcho{SentAt: sentAt, ReceivedAt: r.SentAt}
					time.Sleep(c.fromPeer)
					here.ObserveReport(r)
				}()
				time.Sleep(100 * time.Millisecond)
			}
			if got := here.View().LagOfHealthyPeers(); (got - c.toPeer).Abs() > 300*time.Millisecond {
				t.Errorf("with a delay %s, the lag is %s, want %s", name, got, c.toPeer)
			}
			time.Sleep(delay) // The last reports arrive.
		})
	}
}
