package applier

import (
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

func wanted(names ...string) (all []position.RelayRequest) {
	for _, name := range names {
		all = append(all, position.RelayRequest{Origin: crdt.Origin{Region: name, Epoch: 1}, SourcePeers: []string{"us"}})
	}
	return all
}

// Each log gets a page in turn, however much there is of one, and none gets two at a
// time.
func TestTurns_GoRound(t *testing.T) {
	all, now, logs := wanted("a", "b", "c"), time.Now(), relaySchedule{}
	var taken []string
	for range 7 {
		now = now.Add(time.Second)
		first, ok := logs.beginNextRead(all, now)
		second, ok2 := logs.beginNextRead(all, now.Add(time.Millisecond))
		if !ok || !ok2 {
			t.Fatal("nothing is due")
		}
		taken = append(taken, first.Origin.Region, second.Origin.Region)
		logs.finishRead(first.Origin, now)
		logs.finishRead(second.Origin, now)
	}
	want := []string{"a", "b", "c", "a", "b", "c", "a", "b", "c", "a", "b", "c", "a", "b"}
	if !slices.Equal(taken, want) {
		t.Errorf("taken %v, want %v", taken, want)
	}
}

// A log that is being read, or that is backing off, is not due.
func TestTurns_OneAtATimeAndNotBeforeItIsDue(t *testing.T) {
	a, now, logs := wanted("a"), time.Now(), relaySchedule{}
	due := now.Add(time.Second)
	take := func(at time.Time, want bool) {
		t.Helper()
		if _, ok := logs.beginNextRead(a, at); ok != want {
			t.Errorf("due: %t, want %t", ok, want)
		}
	}
	take(now, true)
	take(now, false)
	logs.finishRead(a[0].Origin, due)
	take(due.Add(-1), false)
	take(due, true)
}

// What is no longer wanted is pruned, but not while it is read, or is backing off.
func TestSchedule_Prune(t *testing.T) {
	a, now, logs := wanted("a"), time.Now(), relaySchedule{}
	due := now.Add(time.Second)
	prune := func(wanted []position.RelayRequest, at time.Time, want int) {
		t.Helper()
		if got := logs.prune(wanted, at); len(got) != want {
			t.Errorf("pruned: %v, want %d", got, want)
		}
	}
	logs.beginNextRead(a, now)
	prune(nil, now, 0)
	logs.finishRead(a[0].Origin, due)
	prune(nil, due.Add(-1), 0)
	prune(a, due, 0)
	prune(nil, due, 1)
	prune(nil, due, 0)
}
