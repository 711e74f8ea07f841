package gc

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/schedule"
)

// Each job sees a page of 500 items, while its garbage changes by 1,000 items a second.
func TestBacklog_IsWholeAndGrowsOnlyByWhatCanBeCollected(t *testing.T) {
	for name, c := range map[string]struct {
		step                 Progress
		perSecond            int
		wantSize, wantGrowth int
	}{
		"falling behind": {Progress{Backlog: 500, HasMoreSteps: true, changedRows: 500}, 1000, 120_000, 9000},
		"catching up":    {Progress{Backlog: 500, HasMoreSteps: true, changedRows: 500}, -1000, 80_000, 0},
		"blocked":        {Progress{Backlog: 500, WaitsFor: "region ap"}, 1000, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, collector := time.Now(), New(Config{})
			size := func() int { return 100_000 + c.perSecond*int(time.Since(start).Seconds()) }
			go collector.scheduler.run(t.Context(), []Job{{
				Interval: time.Second,
				Step:     func(ctx context.Context) (Progress, error) { poll.Sleep(ctx, 10*time.Millisecond); return c.step, nil },
				Estimate: func(context.Context) (all, collectable int, err error) { return size(), size(), nil },
			}})
			time.Sleep(20500 * time.Millisecond)
			near := func(a, b int) bool { return max(a-b, b-a) <= 2000 }
			if got, shown := collector.Backlog(schedule.Garbage), collector.Status()[0].Backlog; !near(shown, size()) || !near(got.Size, c.wantSize) || !near(got.Growth, c.wantGrowth) {
				t.Errorf("%s: the status shows %d of %d items, and the writer learns %+v", name, shown, size(), got)
			}
		})
	}
}

// A job ends a long round with the second of two estimates, has one short round, and then finds 30,000 items.
func TestBacklog_GrowsFromZeroWhileTheJobIsOverloaded(t *testing.T) {
	for name, c := range map[string]struct {
		estimates  [2]int
		pause      time.Duration
		shortRound Progress
		wantGrowth int
	}{
		"it was overloaded":               {[2]int{10_000, 20_000}, time.Second, Progress{}, 30_000},
		"it was overloaded long ago":      {[2]int{10_000, 20_000}, overloadDuration, Progress{}, 0},
		"it was blocked since":            {[2]int{10_000, 20_000}, time.Second, Progress{Backlog: 500, WaitsFor: "region ap"}, 0},
		"its backlog was shrinking":       {[2]int{20_000, 10_000}, time.Second, Progress{}, 0},
		"its backlog was not collectable": {[2]int{100_000, 200_000}, time.Second, Progress{}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m backlogMeter
			step := func(took time.Duration, estimate int, p Progress) schedule.Backlog {
				begun := time.Now()
				time.Sleep(took)
				m.update(t.Context(), Job{Estimate: func(context.Context) (int, int, error) { return estimate, estimate, nil }}, begun, &p)
				return p.collectable
			}
			step(2*longRound, c.estimates[0], Progress{HasMoreSteps: true, changedRows: 5000})
			step(2*longRound, c.estimates[1], Progress{changedRows: 5000})
			time.Sleep(c.pause)
			step(time.Millisecond, 0, c.shortRound)
			if got := step(2*longRound, 30_000, Progress{HasMoreSteps: true, changedRows: 5000}); got != (schedule.Backlog{Size: 30_000, Growth: c.wantGrowth}) {
				t.Errorf("%s: the writer learns %+v, want a growth of %d", name, got, c.wantGrowth)
			}
		})
	}
}
