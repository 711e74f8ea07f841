package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Age is measured between two clocks.
func TestLag_AgeWhateverTheClocks(t *testing.T) {
	for name, ahead := range hours {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				here, there := track("us", 0, "eu"), track("eu", ahead, "us")
				here.RecordCommit(has(us, 0, nil))
				there.RecordCommit(has(eu, 0, nil))
				connect(t, here, there, 50*time.Millisecond, 50*time.Millisecond)
				time.Sleep(3 * time.Second)
				there.RecordCommit(has(eu, 7, nil))
				time.Sleep(10 * time.Second)
				lag := here.View().Lag()[eu]
				if lag.Entries != 7 || lag.Writes != 70 {
					t.Errorf("behind by %d entries, %d writes", lag.Entries, lag.Writes)
				}
				if lag.Age < 9*time.Second || lag.Age > 10*time.Second { // a report may be a second late
					t.Errorf("behind by %s, want 10 s", lag.Age)
				}
			})
		})
	}
}

// What has been applied no longer counts: the age is that of the oldest missing entry.
func TestLag_AgeIsOfTheOldestMissingEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		for seq := range uint64(10) { // one a second
			time.Sleep(time.Second)
			tracker.ObserveReport(report(eu, seq+1, nil))
		}
		for applied := uint64(0); applied <= 10; applied++ {
			tracker.RecordCommit(has(us, 0, crdt.Vector{eu: applied}))
			lag, want := tracker.View().Lag()[eu], region.Lag{}
			if applied < 10 {
				want = region.Lag{Entries: 10 - applied, Writes: 10 * (10 - applied), Age: time.Duration(9-applied) * time.Second, TimeToCatchUp: -time.Second}
			}
			if lag != want {
				t.Errorf("%d applied: %+v, want %+v", applied, lag, want)
			}
		}
	})
}

// Another peer may store more entries than the origin's last report shows.
func TestLag_AnotherPeerKnowsMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 2}))
		tracker.ObserveReport(report(eu, 2, nil))
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 5}))
		if lag := tracker.View().Lag()[eu]; lag.Entries != 3 || lag.Writes != 30 {
			t.Errorf("ap has applied 5: %+v", lag)
		}
		stored := report(ap, 0, crdt.Vector{eu: 2})
		stored.Stored = crdt.Vector{eu: 6}
		tracker.ObserveReport(stored)
		if lag := tracker.View().Lag()[eu]; lag.Entries != 4 || lag.Writes != 4 {
			t.Errorf("ap stores 6, nobody says how many events: %+v, want one for each entry", lag)
		}
	})
}

// An unreachable peer may have written anything since its last report.
func TestLag_SilenceCountsAsAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 2}))
		tracker.ObserveReport(report(eu, 2, nil))
		time.Sleep(2 * time.Second)
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{}) {
			t.Errorf("after 2 s of silence: %+v", lag)
		}
		time.Sleep(time.Minute)
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{Age: 62 * time.Second, OriginUnreachable: true}) {
			t.Errorf("after 62 s of silence: %+v", lag)
		}
	})
}

// A peer that was bootstrapped again begins another log. Missing entries of its previous log, and of this region's own
// previous log, count as lag too.
func TestLag_AgeInANewEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 5}))
		tracker.ObserveReport(report(eu, 6, nil)) // the last is lost
		time.Sleep(time.Second)
		again := crdt.Origin{Region: "eu", Epoch: 2}
		tracker.ObserveReport(report(again, 1, nil))
		time.Sleep(time.Second)
		if lag := tracker.View().Lag()[again]; lag != (region.Lag{Entries: 1, Writes: 10, Age: time.Second, TimeToCatchUp: -time.Second}) {
			t.Errorf("an entry of a second ago: %+v", lag)
		}
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{}) {
			t.Errorf("of the previous log, which nobody has more of: %+v", lag)
		}
		former := crdt.Origin{Region: "us", Epoch: 9}
		tracker.ObserveReport(report(again, 1, crdt.Vector{eu: 8, former: 2, us: 4}))
		time.Sleep(time.Second)
		lags := tracker.View().Lag()
		if lag := lags[eu]; lag != (region.Lag{Entries: 3, Writes: 30, Age: 3 * time.Second, TimeToCatchUp: -time.Second}) {
			t.Errorf("of the previous log, once eu has more of it: %+v", lag)
		}
		if lag := lags[former]; lag != (region.Lag{Entries: 2, Writes: 20, Age: time.Second, TimeToCatchUp: -time.Second}) {
			t.Errorf("of a previous log of this region: %+v", lag)
		}
		if lag, ok := lags[us]; ok {
			t.Errorf("of the own log: %+v", lag)
		}
	})
}

// While a third region receives the origin's reports, only missing entries count as lag, not the time since the link
// was cut.
func TestLag_BehindACutIsWhatAThirdRegionKnows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, nil))
		tracker.ObserveReport(report(eu, 0, nil))
		for seq := range uint64(30) { // eu writes an entry a second, and ap says so
			time.Sleep(time.Second)
			tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: seq + 1}))
		}
		for applied, want := range []time.Duration{29 * time.Second, 28 * time.Second} {
			tracker.RecordCommit(has(us, 0, crdt.Vector{eu: uint64(applied)}))
			if lag := tracker.View().Lag()[eu]; lag.Age != want || lag.RelayPeer != "ap" || lag.OriginUnreachable {
				t.Errorf("%d of 30 applied: %+v, want %s by way of ap", applied, lag, want)
			}
		}
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 30}))
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{RelayPeer: "ap"}) {
			t.Errorf("all is relayed: %+v", lag)
		}

		last := report(ap, 0, crdt.Vector{eu: 30}).Echoes["eu"]
		time.Sleep(7 * time.Second)
		deaf := report(ap, 0, crdt.Vector{eu: 30})
		deaf.Echoes["eu"] = last
		tracker.ObserveReport(deaf)
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{Age: 7 * time.Second, OriginUnreachable: true}) {
			t.Errorf("ap has had no report from eu for 7 s: %+v", lag)
		}
	})
}

// A region that starts during a cut has no report to go by.
func TestLag_BehindAPeerThatNeverReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 0, crdt.Vector{eu: 2}))
		time.Sleep(time.Minute)
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{Age: time.Minute, OriginUnreachable: true}) {
			t.Errorf("after a minute alone: %+v", lag)
		}
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 2}))
		if lag := tracker.View().Lag()[eu]; lag != (region.Lag{RelayPeer: "ap"}) {
			t.Errorf("when ap reaches eu: %+v", lag)
		}
	})
}
