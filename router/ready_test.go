package router

import (
	"testing"
	"time"
)

func TestReady_RespondsWhileClientsAreTurnedAway(t *testing.T) {
	s := newStage(t, func(c *Config) { c.Timeout = 100 * time.Millisecond })
	for _, r := range s.router.table.regions {
		for range cap(r.upstream.requestSlots) {
			r.upstream.requestSlots <- struct{}{}
		}
	}
	s.problem(s.do("GET", "/counter/a", ""), 503, "busy")
	for _, method := range []string{"GET", "HEAD"} {
		got := s.do(method, "/readyz", "")
		if s.servedBy(got, "us"); got.header.Get("X-Format") != "8" {
			t.Errorf("%s lacks the format of us: %v", method, got.header)
		}
	}
}

func TestReady_FollowsTheChecks(t *testing.T) {
	s := newStage(t)
	for _, step := range []struct{ lost, next string }{{"us", "eu"}, {"eu", "ap"}, {"ap", "none"}} {
		s.servedBy(s.do("GET", "/readyz", ""), step.lost)
		s.region[step.lost].set(func(a *actor) { a.ready = false })
		s.until(step.next+" is current", func() bool { return s.current() == step.next })
	}
	s.problem(s.do("GET", "/readyz", ""), 503, "no-region-ready")
}
