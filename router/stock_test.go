package router

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	data "github.com/pangea-db/pangea/region"
)

const takePath = "/stock/lamp/take"

// escrowHeldBy responds that a region has the 2 units that are left.
func escrowHeldBy(region string, frozen int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(503)
		fmt.Fprintf(w, `{"status":503,"type":"/problems/rights-away","region":%q,"left":2,"here":0,"frozen":%d}`, region, frozen)
	}
}

// asked fails the test unless us, eu and ap have had so many requests since it was last called.
func (s *stage) asked(want ...int64) {
	s.t.Helper()
	for i, name := range []string{"us", "eu", "ap"} {
		if n := s.region[name].served.Swap(0); n != want[i] {
			s.t.Errorf("%s was asked %d times, want %d", name, n, want[i])
		}
	}
}

func TestStock_ATakeFollowsTheRightsOnce(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.play(escrowHeldBy("ap", 0), "us")
	s.servedBy(s.do("POST", takePath, ""), "ap")
	s.servedBy(s.do("POST", atomicPath, `{"op":"stock.take","key":"lamp"}`), "ap")
	s.asked(2, 0, 2)
	s.play(escrowHeldBy("sa", 0), "us")
	s.servedBy(s.do("POST", takePath, ""), "eu")
	s.asked(1, 1, 0)

	s.play(escrowHeldBy("ap", 0), "us")
	for _, second := range []http.HandlerFunc{escrowHeldBy("eu", 0), respondsWithProblem(503, "unavailable")} {
		s.play(second, "ap")
		got := s.do("POST", takePath, "")
		if s.problem(got, 503, "rights-away"); got.header.Get("X-Served-By") != "us" {
			t.Errorf("the response is that of %s", got.header.Get("X-Served-By"))
		}
		s.asked(1, 0, 1)
	}
	s.play(hangUp, "ap")
	s.problem(s.do("POST", takePath, ""), 504, "unknown-outcome")
	s.asked(1, 0, 1)
}

func TestStock_ATakeIsNotRepeatedInVain(t *testing.T) {
	s := newStage(t, rarelyChecked, func(c *Config) { c.Timeout = 1500 * time.Millisecond })
	s.play(escrowHeldBy("ap", 2), "us")
	s.problem(s.do("POST", takePath, ""), 503, "rights-away")
	s.play(escrowHeldBy("ap", 0), "us")
	s.problem(s.do("POST", takePath, "", "X-Only-Region", "us"), 503, "rights-away")
	s.play(func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(550 * time.Millisecond) // ap would not have the time that the client allows it
		escrowHeldBy("ap", 0)(w, r)
	}, "us")
	s.problem(s.do("POST", takePath, "", "Prefer", "wait=5"), 503, "rights-away")
	s.asked(3, 0, 0)
}

// A region without rights is well: it keeps its clients, and is not checked before its time.
func TestStock_ARegionWithoutRightsIsNotDoubted(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.play(escrowHeldBy("ap", 0), "us")
	us := s.router.table.regions[0]
	before := us.lastSuccess.Load()
	s.servedBy(s.do("POST", takePath, ""), "ap")
	if s.current() != "us" || us.lastSuccess.Load() == before {
		t.Errorf("clients go to %s, or the response of us did not count as a good one", s.current())
	}
}

func TestStock_PinnedKeysAndReleasesStay(t *testing.T) {
	s := newStage(t)
	s.pin(data.Pins{"own:": "us", "gdpr:": "eu"}, "gdpr:a")
	s.play(escrowHeldBy("ap", 0), "us")
	s.problem(s.do("POST", "/stock/own:a/take", ""), 503, "rights-away")
	s.problem(s.do("POST", atomicPath, `{"op":"stock.take","key":"lamp"}`+"\n"+`{"op":"stock.take","key":"own:a"}`), 503, "rights-away")
	s.play(respondsWithProblem(503, "unavailable"), "us")
	s.problem(s.do("POST", "/release/lamp", `{"by":1}`), 503, "unavailable")
	s.problem(s.do("GET", "/stock?prefix=own:", ""), 503, "unavailable")
	s.asked(4, 0, 0)
	s.servedBy(s.do("POST", takePath, ""), "eu")
}

func TestStock_IsNotSentToAnOlderRegion(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.format = "5" })
	s.region["us"].server.CloseClientConnections()
	for _, w := range []write{{"POST", takePath, "", nil}, {"GET", "/stock/lamp", "", nil}, {"GET", "/stock", "", nil}} {
		s.servedBy(s.send(w), "eu")
	}
	got := s.do("POST", "/release/lamp", `{"by":1}`)
	if s.problem(got, 503, "unavailable"); !strings.Contains(got.body, "us runs an older build, which knows no stock") {
		t.Error(got.body)
	}
}
