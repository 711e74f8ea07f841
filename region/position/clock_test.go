package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

var hours = map[string]time.Duration{"equal clocks": 0, "an hour ahead": time.Hour, "an hour behind": -time.Hour}

// The estimate is wrong by half of the difference between the two ways, as NTP's is.
func TestOffset_AcrossAnAsymmetricPath(t *testing.T) {
	for name, ahead := range hours {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				here, there := track("us", 0, "eu"), track("eu", ahead, "us")
				here.RecordCommit(has(us, 0, nil))
				there.RecordCommit(has(eu, 0, nil))
				connect(t, here, there, 10*time.Millisecond, 90*time.Millisecond)
				time.Sleep(3 * time.Second)
				if got, want := here.View().ClockOffset("eu"), ahead-40*time.Millisecond; got != want {
					t.Errorf("us takes eu for %s ahead, want %s", got, want)
				}
				if off := time.Since(here.View().MedianClockTime()); ahead == 0 && off != 0 {
					t.Errorf("records expire %s late in us, although the clocks agree", off)
				}
				if got, want := there.View().ClockOffset("us"), 40*time.Millisecond-ahead; got != want {
					t.Errorf("eu takes us for %s ahead, want %s", got, want)
				}
			})
		})
	}
}

// A slow exchange says less than an older quick one, until the clocks may have drifted apart by as much.
func TestOffset_KeepsTheBestExchange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		exchange := func(back time.Duration) time.Duration {
			r := report(eu, 0, nil)
			time.Sleep(back)
			tracker.ObserveReport(r)
			return tracker.View().ClockOffset("eu")
		}
		if got := exchange(time.Second); got != -500*time.Millisecond {
			t.Errorf("offset %s at first", got)
		}
		if got := exchange(2 * time.Millisecond); got != -time.Millisecond {
			t.Errorf("offset %s after a quicker exchange", got)
		}
		if got := exchange(2 * time.Second); got != -time.Millisecond {
			t.Errorf("offset %s after an exchange that took 2 s", got)
		}
		time.Sleep(10 * time.Minute)
		if got := exchange(2 * time.Second); got != -time.Millisecond {
			t.Errorf("offset %s after ten minutes of a congested link", got)
		}
		if got := exchange(20 * time.Millisecond); got != -10*time.Millisecond {
			t.Errorf("offset %s, though the best exchange is ten minutes old", got)
		}
	})
}

// On a link that is congested in one direction, every exchange is at the limit of its possible error. A small drift must
// not make it look like a step.
func TestOffset_DriftIsNoStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const drift = -10 * time.Millisecond
		tracker := track("us", 0, "eu")
		tracker.ObserveReport(saying(eu, 0, 0))
		time.Sleep(10 * time.Minute)
		r := saying(eu, drift, 0)
		time.Sleep(5 * time.Second)
		if tracker.ObserveReport(r); tracker.View().ClockOffset("eu") != 0 {
			t.Errorf("eu is taken for %s ahead, and is %s", tracker.View().ClockOffset("eu"), drift)
		}
	})
}

// A step of this region's clock shows at once, and one of a peer's with its next report, though
// an exchange was quicker before.
func TestOffset_FollowsAStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ours, theirs time.Duration
		tracker := position.New("us", "us", func() time.Time { return time.Now().Add(ours) })
		tracker.SetMembership(region.World{Regions: []string{"eu"}})
		tracker.ObserveReport(saying(eu, theirs, ours))
		check := func(when string) {
			t.Helper()
			if got, want := tracker.View().ClockOffset("eu"), theirs-ours; (got - want).Abs() > 10*time.Millisecond {
				t.Errorf("%s: eu is taken for %v ahead, and is %v", when, got, want)
			}
		}
		for _, step := range []time.Duration{time.Hour, -time.Hour, 2 * time.Second, 0} {
			ours = step
			check("us has stepped")
			theirs = -step
			r := saying(eu, theirs, ours)
			time.Sleep(20 * time.Millisecond)
			tracker.ObserveReport(r)
			check("eu has stepped")
		}
	})
}

// saying is a report of a peer whose clock is ahead by theirs, to us, which is ahead by ours.
func saying(from crdt.Origin, theirs, ours time.Duration) region.Report {
	r := report(from, 0, nil)
	echo := r.Echoes["us"]
	echo.SentAt, echo.ReceivedAt = echo.SentAt.Add(ours), echo.ReceivedAt.Add(theirs)
	r.Echoes["us"], r.SentAt = echo, r.SentAt.Add(theirs)
	return r
}

// The clock in the middle is right; of two, the earlier. What has passed by it may still be
// ahead of another.
func TestLead_IsAheadOfTheMedian(t *testing.T) {
	const h = time.Hour
	for _, tt := range []struct {
		us         time.Duration
		peers      []time.Duration
		lead, past time.Duration
	}{
		{0, nil, 0, 0},
		{h, nil, 0, h},
		{h, []time.Duration{0}, h, 0},
		{0, []time.Duration{h}, 0, 0},
		{h, []time.Duration{0, 0}, h, 0},
		{0, []time.Duration{h, 0}, 0, 0},
		{0, []time.Duration{-h, 0}, 0, -h},
		{-h, []time.Duration{0, 0}, -h, -h},
		{3 * h, []time.Duration{h, 2 * h, 0}, 2 * h, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			names := []string{"eu", "ap", "sa"}[:len(tt.peers)]
			tracker := track("us", tt.us, names...)
			for i, name := range names {
				tracker.ObserveReport(saying(crdt.Origin{Region: name, Epoch: 1}, tt.peers[i], tt.us))
			}
			if got, past := tracker.View().ClockAheadOfMedian(), time.Until(tracker.View().SlowestClockTime()); got != tt.lead || past != tt.past {
				t.Errorf("us is %v ahead and its peers %v: it leads by %v, and what is %v ahead has passed", tt.us, tt.peers, got, past)
			}
		})
	}
}
