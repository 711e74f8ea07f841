package gc

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

func schedule(t *testing.T, jobs ...Job) *scheduler {
	s := new(newScheduler(slog.New(slog.DiscardHandler)))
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
			schedule(t, Job{Every: time.Second, Step: func(ctx context.Context) (Progress, error) {
				steps.Add(1)
				poll.Sleep(ctx, 8*time.Second)
				return Progress{More: end.more}, end.err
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
		s := schedule(t,
			Job{Name: "busy", Every: time.Second, Step: func(ctx context.Context) (Progress, error) {
				poll.Sleep(ctx, 10*time.Millisecond)
				return Progress{More: true, Backlog: 7}, nil
			}},
			Job{Name: "fails", Every: time.Minute, Step: func(context.Context) (Progress, error) { return Progress{}, errors.New("no room") }},
			Job{Name: "hangs", Every: time.Second, Step: func(ctx context.Context) (Progress, error) { <-ctx.Done(); return Progress{}, ctx.Err() }},
			Job{Name: "idle", Every: time.Second, Step: func(context.Context) (Progress, error) { steps.Add(1); return Progress{}, nil }})
		time.Sleep(40500 * time.Millisecond)
		if n := steps.Load(); n != 41 {
			t.Errorf("%d rounds in 40.5 s, want 41", n)
		}
		got := s.status()
		for i := range got {
			got[i].OldestSeconds = float64(int(got[i].OldestSeconds))
		}
		want := []region.JobStatus{
			{Name: "busy", Backlog: 7, OldestSeconds: 40},
			{Name: "fails", OldestSeconds: 40, WaitsFor: "a retry after an error: no room"},
			{Name: "hangs", OldestSeconds: 10, WaitsFor: "a retry after an error: context deadline exceeded"},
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
		s := schedule(t, Job{Name: "logs", Every: time.Second, Step: func(context.Context) (Progress, error) {
			if time.Now().Before(repaired) {
				return Progress{}, errors.New("permission denied")
			}
			return Progress{}, nil
		}})
		for i, want := range []int{0, 1, 0} {
			<-time.After(20 * time.Second)
			if got := s.problems(); len(got) != want || want > 0 && !strings.HasSuffix(got[0].Detail, "permission denied") {
				t.Errorf("after %d s the problems are %+v, want %d", 20*(i+1), got, want)
			}
		}
	})
}

// A cursor reads each time once. It returns only to the times of expiries that it has missed, and only when they may be due.
func TestCursor_ReadsNothingTwiceWithoutAReason(t *testing.T) {
	at := func(ms int64) region.Expiry { return region.ExpiryAt(time.UnixMilli(ms)) }
	c, us := &expiryCursor{}, crdt.Origin{Region: "us", Epoch: 1}
	round := func(why, world string, until int64, stable uint64, want ...span) {
		t.Helper()
		var got []span
		for more := true; more; more = c.advance([]store.LifecyclePart{}, true) {
			got = append(got, c.next(world, time.UnixMilli(until), crdt.Vector{us: stable}))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: it reads %+v, want %+v", why, got, want)
		}
	}
	round("at first", "a", 100, 1, span{until: at(100)})
	round("later", "a", 200, 1, span{positionBefore(at(101)), at(200)})
	c.rescanWhenStable(positionBefore(at(7)))
	c.rescanWhenStable(positionBefore(at(5)))
	round("after expiries in the past", "a", 300, 2, span{positionBefore(at(5)), at(7)}, span{positionBefore(at(201)), at(300)})
	c.rescanWhenStable(positionBefore(at(5)))
	round("while they are not stable", "a", 400, 2, span{positionBefore(at(301)), at(400)})
	c.rescanNextRound(positionBefore(at(6)))
	round("after a failure", "a", 500, 2, span{positionBefore(at(5)), at(6)}, span{positionBefore(at(401)), at(500)})
	round("when the clock is set back", "a", 50, 2, span{positionBefore(at(51)), at(50)})
	round("after that", "a", 60, 2, span{positionBefore(at(51)), at(60)})
	round("with other pins", "b", 70, 2, span{until: at(70)})
	c.reset()
	round("after a snapshot", "b", 80, 2, span{until: at(80)})
}
