package position_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

type publisherFunc func(region.Report)

func (f publisherFunc) PublishReport(r region.Report) error {
	f(r)
	return nil
}

// survivors are the trackers of us and ap. They report to each other, and the test plays eu.
type survivors struct {
	us, ap    *position.Tracker
	apIsOlder atomic.Bool
}

// newSurvivors returns just after a report of eu.
func newSurvivors(t *testing.T) *survivors {
	s := &survivors{us: track("us", 0, "eu", "ap"), ap: track("ap", 0, "eu", "us")}
	s.us.RecordCommit(has(us, 0, nil))
	s.ap.RecordCommit(has(ap, 0, nil))
	go func() { _ = s.us.PublishReports(t.Context(), publisherFunc(s.ap.ObserveReport)) }()
	go func() {
		_ = s.ap.PublishReports(t.Context(), publisherFunc(func(r region.Report) {
			if echo, ok := r.Echoes["eu"]; ok && s.apIsOlder.Load() {
				echo.Silent = false
				r.Echoes["eu"] = echo
			}
			s.us.ObserveReport(r)
		}))
	}()
	time.Sleep(time.Second)
	reportOfEU(s.us, s.ap)
	return s
}

func reportOfEU(to ...*position.Tracker) {
	for _, tracker := range to {
		tracker.ObserveReport(report(eu, 100, nil))
	}
}

func (s *survivors) killEU() {
	s.us.ObserveLink("eu", false)
	s.ap.ObserveLink("eu", false)
}

// repeat calls f with 1, 2 and so on, after each interval, until the test ends.
func repeat(t *testing.T, interval time.Duration, f func(n uint64)) {
	go func() {
		for n := uint64(1); ; n++ {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(interval):
				f(n)
			}
		}
	}()
}

// wantWait checks how a wait of up to 8 s ends, and when, to half a second.
func wantWait(t *testing.T, want string, wait func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
	defer cancel()
	begin, got := time.Now(), "timeout"
	err := wait(ctx)
	if e, ok := errors.AsType[*region.UnreachableError](err); ok {
		got = fmt.Sprint(e.Regions, " after ", time.Since(begin).Truncate(500*time.Millisecond))
	} else if err == nil {
		got = "success"
	}
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestUnreachable_EndsOnlyAWaitThatCannotSucceed(t *testing.T) {
	wanted := crdt.Vector{eu: 100}
	for name, c := range map[string]struct {
		want  string
		fault func(*testing.T, *survivors)
	}{
		"killed":     {"[eu] after 500ms", func(_ *testing.T, s *survivors) { s.killEU() }},
		"cut off":    {"[eu] after 2s", func(*testing.T, *survivors) {}},
		"known":      {"[eu] after 0s", func(*testing.T, *survivors) { time.Sleep(3 * time.Second) }},
		"older peer": {"[eu] after 5s", func(_ *testing.T, s *survivors) { s.apIsOlder.Store(true) }},
		"reconnected": {"[eu] after 2s", func(_ *testing.T, s *survivors) {
			time.Sleep(3 * time.Second)
			s.us.ObserveLink("eu", true)
		}},
		"late reports": {"timeout", func(t *testing.T, s *survivors) {
			repeat(t, 1900*time.Millisecond, func(uint64) { reportOfEU(s.us, s.ap) })
		}},
		"one link is cut": {"timeout", func(t *testing.T, s *survivors) {
			s.us.ObserveLink("eu", false)
			repeat(t, time.Second, func(uint64) { reportOfEU(s.ap) })
		}},
		"reports queue behind entries": {"timeout", func(t *testing.T, s *survivors) {
			repeat(t, 300*time.Millisecond, func(n uint64) { s.us.RecordCommit(has(us, 0, crdt.Vector{eu: n})) })
		}},
		"received":           {"[eu] after 4s", func(_ *testing.T, s *survivors) { time.AfterFunc(4*time.Second, s.us.BeginDelivery()) }},
		"received by a peer": {"[eu] after 4s", func(_ *testing.T, s *survivors) { time.AfterFunc(4*time.Second, s.ap.BeginDelivery()) }},
		"stored by a peer":   {"timeout", func(_ *testing.T, s *survivors) { s.ap.RecordCommit(has(ap, 0, wanted)) }},
		"stored": {"timeout", func(_ *testing.T, s *survivors) {
			l := has(us, 0, nil)
			l.Stored = wanted
			s.us.RecordCommit(l)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSurvivors(t)
				c.fault(t, s)
				wantWait(t, c.want, func(ctx context.Context) error { return s.us.WaitAppliedOrUnreachable(ctx, wanted) })
			})
		})
	}
}

func TestUnreachable_NotJustAfterAStartOrPause(t *testing.T) {
	for want, paused := range map[string]bool{"[eu] after 5.5s": false, "[eu] after 500ms": true} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu")
			if tracker.RecordCommit(has(us, 0, nil)); paused {
				reportOfEU(tracker)
				time.Sleep(time.Minute)
			}
			go func() { _ = tracker.PublishReports(t.Context(), publisherFunc(func(region.Report) {})) }()
			wantWait(t, want, func(ctx context.Context) error { return tracker.WaitAppliedOrUnreachable(ctx, crdt.Vector{eu: 1}) })
		})
	}
}

func TestUnreachable_ReachablePeersAreStillAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, written := newSurvivors(t), crdt.Vector{us: 1}
		s.killEU()
		s.us.RecordCommit(has(us, 1, nil))
		time.AfterFunc(3*time.Second, func() { s.ap.RecordCommit(has(ap, 0, written)) })
		wantWait(t, "[eu] after 3s", func(ctx context.Context) error { return s.us.WaitStoredOrUnreachable(ctx, written, true) })
		wantWait(t, "success", func(ctx context.Context) error { return s.us.WaitStoredOrUnreachable(ctx, written, false) })
		wantWait(t, "timeout", func(ctx context.Context) error { return s.us.WaitAppliedOrUnreachable(ctx, crdt.Vector{ap: 1}) })
	})
}
