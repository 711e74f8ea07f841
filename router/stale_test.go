package router

import (
	"net/http"
	"testing"
	"time"
)

func TestStale_ChoiceOfRegion(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	table, begun := s.router.table, time.Now()
	for _, step := range []struct {
		why, region string
		stale       bool
		second      time.Duration
		want        string
	}{
		{"one report moves the clients", "us", true, 0, "eu"},
		{"a short recovery does not count", "us", false, 30, "eu"},
		{"the region is stale again", "us", true, 40, "eu"},
		{"the hold-down has begun anew", "us", false, 70, "eu"},
		{"the last region that merges is used", "eu", true, 71, "ap"},
		{"clients do not move between stale regions", "ap", true, 72, "ap"},
		{"the hold-down is over", "us", false, 100, "us"},
	} {
		table.recordStaleness(table.indexOf(step.region), step.stale, begun.Add(step.second*time.Second))
		if got := s.current(); got != step.want {
			t.Fatalf("%s: clients are at %s, want %s", step.why, got, step.want)
		}
	}
	s.problem(s.do("POST", "/router/drain/us", ""), 409, "last-region")
	s.do("GET", "/router/status", "") // This checks the response against openapi.yaml.
}

func TestStale_ARefusedConditionalWriteMovesTheClients(t *testing.T) {
	s := newStage(t)
	s.region["us"].set(func(a *actor) { a.handler = refuseAsStale })
	s.servedBy(s.do("PUT", "/profile/a", "1", "If-None-Match", "*"), "eu")
	if got := s.current(); got != "eu" {
		t.Errorf("clients are at %s, want eu", got)
	}
}

func TestStale_IsReadFromTheReadinessOfOlderReleases(t *testing.T) {
	for body, want := range map[string]bool{
		`{"region":"us","ready":true,"isolated":false,"silent":[],"stalled":"the writes of other regions could not be merged"}`: true,
		`{"region":"stalled","ready":true,"isolated":true,"silent":["eu"]}`:                                                     false,
	} {
		if got := reportsStale(nil, []byte(body)); got != want {
			t.Errorf("%s: stale is %t, want %t", body, got, want)
		}
	}
}

func TestStale_ClientsStayWhileNoPeerCanGetItsWrites(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	table, now := s.router.table, time.Now()
	keepLog(s, "us", "us=9")
	keepLog(s, "ap", "us=8")
	euLog := keepLog(s, "eu", "us=8")
	s.servedBy(s.do("GET", "/counter/a", ""), "us")
	table.recordStaleness(0, true, now)
	s.do("GET", "/counter/a", "") // This moves the clients to eu, to ap, and back.
	for range 4 {
		now = now.Add(table.cfg.HoldDown / 2)
		table.extendHoldDown(1, []byte(`{"silent":["us"]}`), now)
		table.extendHoldDown(2, []byte(`{"silent":["us"]}`), now)
		table.recordStaleness(0, true, now)
		if got := s.current(); got != "us" {
			t.Fatalf("clients are at %s, want us", got)
		}
	}
	euLog.apply(t, "us=9")
	s.region["us"].set(func(a *actor) { a.handler = refuseAsStale })
	s.servedBy(s.do("POST", "/counter/a/incr", ""), "eu")
	if got := s.current(); got != "eu" {
		t.Errorf("clients are at %s, and would not read their write in eu", got)
	}
}

func refuseAsStale(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("X-Stale", "true")
	sendProblem(w, 503, "unavailable", "Nothing was written.")
}
