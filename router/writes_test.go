package router

import (
	"net/http"
	"sync"
	"testing"
	"time"
)

// holdBatch starts a batch in the named region, which must be current. The batch ends, with the given vector in its
// trailer, when the returned function is called.
func holdBatch(s *stage, name, vector string) (finish func()) {
	arrived, released, done := make(chan struct{}), make(chan struct{}), make(chan reply, 1)
	s.region[name].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Trailer", versionVectorHeader)
			_, _ = w.Write(make([]byte, 256<<10)) // This exceeds the router's buffer, so the response is streamed.
			close(arrived)
			<-released
			w.Header().Set(versionVectorHeader, vector)
		}
	})
	go func() { done <- s.send(batchOf(plainLine)) }()
	<-arrived
	finish = sync.OnceFunc(func() { close(released); <-done })
	s.t.Cleanup(finish)
	return finish
}

// sendWaiting sends a write, and returns once the router has registered it after a write to another region.
func (s *stage) sendWaiting(w write) <-chan reply {
	s.t.Helper()
	result := make(chan reply, 1)
	go func() { result <- s.send(w) }()
	s.until("the write waits", func() bool {
		s.router.table.mu.Lock()
		defer s.router.table.mu.Unlock()
		pending := s.router.table.pendingWrites
		return len(result) > 0 || len(pending) == 2 && pending.last().count == 1
	})
	return result
}

func longTimeout(c *Config) { c.Timeout = time.Minute }

func TestMove_ConditionalWritesWaitForWritesInProgress(t *testing.T) {
	drain := func(s *stage) { s.do("POST", "/router/drain/us", "") }
	for name, c := range map[string]struct {
		from, to      string
		prepare, move func(*stage)
	}{
		"drain":    {"us", "eu", func(*stage) {}, drain},
		"undo":     {"eu", "us", drain, func(s *stage) { s.do("DELETE", "/router/drain/us", "") }},
		"failback": {"eu", "us", away, back},
	} {
		t.Run(name, func(t *testing.T) {
			for _, w := range conditionalWrites() {
				s := newStage(t, longTimeout)
				c.prepare(s)
				target, finish := keepLog(s, c.to, c.from+"=8"), holdBatch(s, c.from, c.from+"=8")
				c.move(s)
				result := s.sendWaiting(w)
				s.servedBy(s.do("POST", "/counter/a/incr", ""), c.to) // A write without a condition does not wait.
				finish()
				s.servedBy(<-result, c.to)
				if got, want := target.lastDemand(), c.from+"=8"; got != want {
					t.Errorf("%q demanded %q, want %q", w, got, want)
				}
			}
		})
	}
}

func TestMove_TheWaitForWritesIsLimited(t *testing.T) {
	s := newStage(t, func(c *Config) { c.Timeout = 3 * time.Second })
	holdBatch(s, "us", "us=8")
	s.do("POST", "/router/drain/us", "")
	s.problem(s.send(conditionalWrites()[0]), 503, "busy")
	if n := s.region["eu"].served.Load() + s.region["ap"].served.Load(); n > 0 {
		t.Errorf("the refused write was sent %d times", n)
	}
}

func TestMove_NoWriteWaitsForAFailedRegion(t *testing.T) {
	s := newStage(t, longTimeout)
	holdBatch(s, "us", "us=8")
	s.do("POST", "/router/drain/us", "")
	result := s.sendWaiting(conditionalWrites()[0])
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.servedBy(<-result, "eu")
}

func TestConditions_AWriteOutsideTheCurrentRegionIsDemanded(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.format = "6" })
	s.router.checkAllRegions(t.Context())
	keepLog(s, "eu", "eu=3")
	s.servedBy(s.send(conditionalWrites()[0]), "eu")
	if got := s.regionStatus("ap").RequiredVector; got != "eu=3" {
		t.Errorf("other regions must have %q, want eu=3", got)
	}
}

func TestConditions_ASessionThatIsAheadIsServedByAnotherRegion(t *testing.T) {
	s := newStage(t)
	keepLog(s, "us", "eu=2")
	keepLog(s, "eu", "eu=3")
	s.servedBy(s.do("PUT", "/profile/a", "1", "If-Match", `"1"`, minVersionVectorHeader, "eu=3"), "eu")
	if got := s.regionStatus("us").RequiredVector; got != "eu=3" {
		t.Errorf("us must have %q before it checks the next condition, want eu=3", got)
	}
}

func TestMove_AStoppingRegionIsNotLost(t *testing.T) {
	s := newStage(t, rarelyChecked)
	keepLog(s, "us", "us=7")
	target := keepLog(s, "eu", "us=7")
	s.servedBy(s.send(conditionalWrites()[0]), "us")
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Stopping", "true")
			sendProblem(w, 503, "not-ready", "Shutting down.")
		}
	})
	s.servedBy(s.send(conditionalWrites()[0]), "eu")
	if got := target.lastDemand(); got != "us=7" || s.current() != "eu" {
		t.Errorf("the write demanded %q and clients are at %s, want us=7 and eu", got, s.current())
	}
}
