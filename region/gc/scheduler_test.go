package gc

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/watchdog"
)

func startJobs(t *testing.T, jobs ...Job) *scheduler {
	s := new(newScheduler(slog.New(slog.DiscardHandler), watchdog.New(0)))
	go s.run(t.Context(), jobs)
	return s
}

// A step takes 8 s, as when the database stalls. The next one follows within a second, however the slow one has ended.
func TestScheduler_PausesAreBounded(t *testing.T) {
	for _, end := range []struct {
		more bool
		err  error
	}{{}, {more: true}, {err: errors.New("failed")}} {
		synctest.Test(t, func(t *testing.T) {
			var steps atomic.Int64
			startJobs(t, Job{Interval: time.Second, Step: func(ctx context.Context) (Progress, error) {
				steps.Add(1)
				poll.Sleep(ctx, 8*time.Second)
				return Progress{HasMoreSteps: end.more}, end.err
			}})
			time.Sleep(9*time.Second + time.Millisecond)
			if n := steps.Load(); n != 2 {
				t.Errorf("after %+v, %d steps have begun, want 2", end, n)
			}
		})
	}
}

func TestScheduler_NoJobStarvesAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var steps atomic.Int64
		s := startJobs(t,
			Job{Name: "busy", Interval: time.Second, Step: func(ctx context.Context) (Progress, error) {
				poll.Sleep(ctx, 10*time.Millisecond)
				return Progress{HasMoreSteps: true, Backlog: 7}, nil
			}},
			Job{Name: "fails", Interval: time.Minute, Step: func(context.Context) (Progress, error) { return Progress{}, errors.New("no room") }},
			Job{Name: "hangs", Interval: time.Second, Step: func(ctx context.Context) (Progress, error) { <-ctx.Done(); return Progress{}, ctx.Err() }},
			Job{Name: "idle", Interval: time.Second, Step: func(context.Context) (Progress, error) { steps.Add(1); return Progress{}, nil }})
		time.Sleep(40500 * time.Millisecond)
		if n := steps.Load(); n != 41 {
			t.Errorf("%d rounds in 40.5 s, want 41", n)
		}
		got := s.status()
		for i := range got {
			got[i].BacklogAgeSeconds = float64(int(got[i].BacklogAgeSeconds))
		}
		want := []region.JobStatus{
			{Name: "busy", Backlog: 7, BacklogAgeSeconds: 40},
			{Name: "fails", BacklogAgeSeconds: 40, WaitsFor: "a retry after an error: no room"},
			{Name: "hangs", BacklogAgeSeconds: 10, WaitsFor: "a retry after an error: context deadline exceeded"},
			{Name: "idle"},
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestScheduler_ReportsAJobThatKeepsFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		repaired := time.Now().Add(50 * time.Second)
		s := startJobs(t, Job{Name: "logs", Interval: time.Second, Step: func(context.Context) (Progress, error) {
			if time.Now().Before(repaired) {
				return Progress{}, errors.New("permission denied")
			}
			return Progress{}, nil
		}})
		for i, want := range []bool{false, true, false} {
			<-time.After(20 * time.Second)
			if got := s.watchdog.Status()[0]; got.Stuck != want || want && got.Error != "permission denied" {
				t.Errorf("after %d s the job is %+v, want stuck = %t", 20*(i+1), got, want)
			}
		}
	})
}

// A cursor reads each time once. It returns only to the times of expiries that it has missed, and only when they may be due.
func TestCursor_ReadsNothingTwiceWithoutAReason(t *testing.T) {
	at := func(ms int64) region.Expiry { return region.ExpiryAt(time.UnixMilli(ms)) }
	c, us := &expiryCursor{}, crdt.Origin{Region: "us", Epoch: 1}
	round := func(why, world string, until int64, stable uint64, want ...expiryRange) {
		t.Helper()
		var got []expiryRange
		for more := true; more; more = c.advance([]store.LifecycleRow{}, true) {
			got = append(got, c.nextRange(world, time.UnixMilli(until), crdt.Vector{us: stable}))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: it reads %+v, want %+v", why, got, want)
		}
	}
	round("at first", "a", 100, 1, expiryRange{until: at(100)})
	round("later", "a", 200, 1, expiryRange{expiryIndexPositionBefore(at(101)), at(200)})
	c.rescanWhenStableVectorChanges(expiryIndexPositionBefore(at(7)))
	c.rescanWhenStableVectorChanges(expiryIndexPositionBefore(at(5)))
	round("after expiries in the past", "a", 300, 2, expiryRange{expiryIndexPositionBefore(at(5)), at(7)}, expiryRange{expiryIndexPositionBefore(at(201)), at(300)})
	c.rescanWhenStableVectorChanges(expiryIndexPositionBefore(at(5)))
	round("while they are not stable", "a", 400, 2, expiryRange{expiryIndexPositionBefore(at(301)), at(400)})
	c.rescanNextRound(expiryIndexPositionBefore(at(6)))
	round("after a failure", "a", 500, 2, expiryRange{expiryIndexPositionBefore(at(5)), at(6)}, expiryRange{expiryIndexPositionBefore(at(401)), at(500)})
	round("when the clock is set back", "a", 50, 2, expiryRange{expiryIndexPositionBefore(at(51)), at(50)})
	round("after that", "a", 60, 2, expiryRange{expiryIndexPositionBefore(at(51)), at(60)})
	round("with other pins", "b", 70, 2, expiryRange{until: at(70)})
	c.reset()
	round("after a snapshot", "b", 80, 2, expiryRange{until: at(80)})
}
