package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// underWay is how long before a peer's report a write may have been stamped that the report does not count.
const underWay = position.Silence + 10*time.Millisecond

func wantUntil(t *testing.T, when string, tracker *position.Tracker, name string, want time.Time) {
	t.Helper()
	if got, has := tracker.Look().Completeness().Until[name]; !has || !got.Equal(want) {
		t.Errorf("%s, the writes of %s are in until %s (%t), want %s", when, name, got, has, want)
	}
}

func TestCompleteness_OfAPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, first := track("us", 0, "eu"), time.Now()
		tracker.Advance(has(us, 5, nil))
		wantUntil(t, "with nothing heard", tracker, "eu", time.Time{})
		tracker.Observe(report(eu, 7, nil))
		wantUntil(t, "with its entries under way", tracker, "eu", time.Time{})
		time.Sleep(time.Minute)
		tracker.Advance(has(us, 5, crdt.Vector{eu: 7}))
		wantUntil(t, "with its entries applied", tracker, "eu", first.Add(-underWay))
		tracker.Observe(report(eu, 7, nil))
		wantUntil(t, "when it has written nothing more", tracker, "eu", time.Now().Add(-underWay))

		ahead := report(eu, 7, nil)
		ahead.SentAt = ahead.SentAt.Add(time.Hour)
		tracker.Observe(ahead)
		wantUntil(t, "with its clock ahead", tracker, "eu", time.Now())
	})
}

func TestCompleteness_OfTheRegionItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, local, beat := track("us", 0, "eu"), has(us, 5, nil), time.Now()
		tracker.Advance(local)
		wantUntil(t, "before a peer has confirmed its log", tracker, "us", time.Time{})
		proven, restored := *local, *local
		proven.Proven, restored.Proven, restored.Doubt = true, true, region.Older
		tracker.Advance(&restored)
		wantUntil(t, "in an older copy", tracker, "us", time.Time{})
		tracker.Advance(&proven)
		wantUntil(t, "while a peer that may have more has not answered", tracker, "us", time.Time{})
		tracker.Observe(report(eu, 0, nil))
		time.Sleep(time.Microsecond) // a write that begins now is stamped with the millisecond
		tracker.Advance(&proven)
		time.Sleep(time.Second)
		wantUntil(t, "while a commit may be under way", tracker, "us", beat)
		tracker.Observe(report(eu, 0, crdt.Vector{us: 6}))
		wantUntil(t, "when a peer has more of its log", tracker, "us", time.Time{})
	})
}
