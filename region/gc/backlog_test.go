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

// Each series has the estimates of a long round. The job catches up after each, and then rests for 25 s.
func TestBacklog_GrowsFromZeroWhileTheJobIsOverloaded(t *testing.T) {
	overload, drain := []int{10_000, 20_000}, []int{30_000, 20_000, 10_000}
	for name, c := range map[string]struct {
		series     [][]int
		wantGrowth int // after the last estimate
	}{
		"a burst after an overload":                {[][]int{overload, {30_000}}, 30_000},
		"a burst without an overload":              {[][]int{drain, {30_000}}, 0},
		"a burst after a slight growth":            {[][]int{{10_000, 12_000}, {30_000}}, 0},
		"a mass expiry after an overload":          {[][]int{overload, {1_000_000}}, 0},
		"bursts that shrink do not prolong it":     {[][]int{overload, drain, drain, {30_000}}, 0},
		"bursts that grow prolong it":              {[][]int{overload, overload, overload, {30_000}}, 30_000},
		"a mass expiry that has shrunk to a burst": {[][]int{overload, {100_000, 30_000}}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m backlogMeter
			step := func(took time.Duration, estimate int, p Progress) schedule.Backlog {
				begun := time.Now()
				time.Sleep(took)
				m.update(t.Context(), Job{Estimate: func(context.Context) (int, int, error) { return estimate, estimate, nil }}, begun, &p)
				return p.collectable
			}
			var last schedule.Backlog
			for _, estimates := range c.series {
				for _, size := range estimates {
					last = step(longRound+time.Millisecond, size, Progress{HasMoreSteps: true, changedRows: size})
				}
				step(0, 0, Progress{}) // This ends the long round.
				step(0, 0, Progress{})
				time.Sleep(25 * time.Second)
			}
			if last.Growth != c.wantGrowth {
				t.Errorf("%s: the writer learns %+v, want a growth of %d", name, last, c.wantGrowth)
			}
		})
	}
}
