package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
)

// underWay is how long before a peer's report a write may have been stamped that the report does not count.
const underWay = position.ReportTimeout + 10*time.Millisecond

func wantUntil(t *testing.T, when string, tracker *position.Tracker, name string, want time.Time) {
	t.Helper()
	if got, has := tracker.View().WriteWatermarks().CompleteUntil[name]; !has || !got.Equal(want) {
		t.Errorf("%s, the writes of %s are in until %s (%t), want %s", when, name, got, has, want)
	}
}

func TestCompleteness_OfAPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, first := track("us", 0, "eu"), time.Now()
		tracker.RecordCommit(has(us, 5, nil))
		wantUntil(t, "without reports", tracker, "eu", time.Time{})
		tracker.ObserveReport(report(eu, 7, nil))
		wantUntil(t, "with its entries under way", tracker, "eu", time.Time{})
		time.Sleep(time.Minute)
		tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 7}))
		wantUntil(t, "with its entries applied", tracker, "eu", first.Add(-underWay))
		tracker.ObserveReport(report(eu, 7, nil))
		wantUntil(t, "when it has written nothing more", tracker, "eu", time.Now().Add(-underWay))

		ahead := report(eu, 7, nil)
		ahead.SentAt = ahead.SentAt.Add(time.Hour)
		tracker.ObserveReport(ahead)
		wantUntil(t, "with its clock ahead", tracker, "eu", time.Now())
	})
}

func TestCompleteness_OfTheRegionItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, local, beat := track("us", 0, "eu"), has(us, 5, nil), time.Now()
		tracker.RecordCommit(local)
		wantUntil(t, "before a peer has confirmed its log", tracker, "us", time.Time{})
		verified, restored := *local, *local
		verified.OwnLogState, restored.OwnLogState, restored.RollbackSuspicion = recovery.Verified, recovery.Verified, region.SuspectRollback
		tracker.RecordCommit(&restored)
		wantUntil(t, "in an older copy", tracker, "us", time.Time{})
		tracker.RecordCommit(&verified)
		wantUntil(t, "while a peer that may have more has not reported", tracker, "us", time.Time{})
		tracker.ObserveReport(report(eu, 0, nil))
		time.Sleep(time.Microsecond) // a write that begins now is stamped with the millisecond
		tracker.RecordCommit(&verified)
		time.Sleep(time.Second)
		wantUntil(t, "while a commit may be under way", tracker, "us", beat)
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 6}))
		wantUntil(t, "when a peer has more of its log", tracker, "us", time.Time{})
	})
}

// An expired record is deleted only if its time is before AllWritesAppliedUntil. So that must not pass the start of a commit which may be
// under way in a peer, whatever that peer's clock shows.
func TestCompleteUntil_StaysBeforeACommitUnderWay(t *testing.T) {
	for _, ahead := range []time.Duration{0, time.Hour, -time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			here, there := track("us", 0, "eu"), track("eu", ahead, "us")
			here.RecordCommit(has(us, 0, nil))
			there.RecordCommit(has(eu, 0, nil))
			connect(t, here, there, 40*time.Millisecond, 40*time.Millisecond)
			behind := func() time.Duration {
				view := here.View()
				return view.MedianClockTime().Sub(view.AllWritesAppliedUntil())
			}
			for range 10 {
				time.Sleep(time.Second)
				here.RecordWriterHeartbeat()
				there.RecordWriterHeartbeat()
			}
			if got := behind(); got > 2200*time.Millisecond {
				t.Errorf("with a clock %s ahead, and no commit under way, it is %s behind", ahead, got)
			}
			for begun := time.Now(); time.Since(begun) < 3*position.ReportTimeout; time.Sleep(100 * time.Millisecond) {
				if here.RecordWriterHeartbeat(); behind() < time.Since(begun) {
					t.Fatalf("with a clock %s ahead, it is only %s behind when a commit has taken %s", ahead, behind(), time.Since(begun))
				}
			}
		})
	}
}

// Older builds do not report when their writer was last between two commits.
func TestCompleteUntil_OfAnOlderBuild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 5, nil))
		tracker.ObserveReport(report(eu, 0, nil))
		if got, want := tracker.View().AllWritesAppliedUntil(), time.Now().Add(-underWay); !got.Equal(want) {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}
