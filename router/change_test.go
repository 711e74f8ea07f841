package router

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region/topology"
)

// change has another router take over, in a world of these regions. It returns the one before.
func (s *stage) change(regions ...string) (previous *Router) {
	s.t.Helper()
	top := *s.top
	top.Regions = slices.DeleteFunc(slices.Clone(top.Regions), func(r topology.Region) bool { return !slices.Contains(regions, r.Name) })
	previous = s.router
	r, err := New(previous.cfg, &top, prometheus.NewRegistry())
	if err != nil {
		s.t.Fatal(err)
	}
	s.next <- r
	s.until("the regions are those of the next router", func() bool {
		return strings.Count(s.do("GET", "/router/status", "").body, `"address"`) == len(regions)
	})
	s.router = r
	return previous
}

// A region leaves the world while clients are there: its drained neighbour remains drained, and the
// third one must have what the clients saw.
func TestChange_KeepsDrainsAndFreshReads(t *testing.T) {
	s := newStage(t)
	keepLog(s, "us", "eu=9,us=7")
	keepLog(s, "eu", "eu=9,us=7")
	apLog := keepLog(s, "ap", "eu=9,us=7")
	s.do("POST", "/router/drain/us", "")
	s.servedBy(s.do("GET", "/counter/a", ""), "eu")
	s.change("us", "ap")
	s.servedBy(s.do("GET", "/counter/a", ""), "ap")
	if got, want := apLog.lastDemand(), "eu=9,us=7"; got != want {
		t.Errorf("the first request elsewhere demanded %q, want %q", got, want)
	}
	s.servedBy(s.do("GET", "/counter/a", ""), "ap")
	if got := apLog.lastDemand(); got != "" {
		t.Errorf("covered, but %q is still demanded", got)
	}
	s.do("DELETE", "/router/drain/us", "")
	s.servedBy(s.do("GET", "/counter/a", ""), "us")
}

// What only the removed region had is waited for once.
func TestChange_DoesNotAskForeverForWhatWasLost(t *testing.T) {
	s := newStage(t)
	keepLog(s, "us", "us=7")
	keepLog(s, "eu", "eu=9")
	keepLog(s, "ap", "us=7")
	s.do("POST", "/router/drain/us", "")
	s.servedBy(s.do("GET", "/counter/a", ""), "eu")
	s.change("us", "ap")
	s.servedBy(s.do("GET", "/counter/a", ""), "us") // ap was asked first
}

// A region that comes back into the world is not drained.
func TestChange_DiscardsTheDrainOfARegionThatLeaves(t *testing.T) {
	s := newStage(t)
	s.do("POST", "/router/drain/ap", "")
	s.change("us", "eu")
	s.change("us", "eu", "ap")
	if s.regionStatus("ap").Drained {
		t.Error("ap is drained")
	}
}

// Of two regions that are as near as each other, clients keep the one where they are.
func TestChange_ClientsStayWhereTheyAre(t *testing.T) {
	top := &topology.Topology{Regions: []topology.Region{{Name: "us"}, {Name: "eu"}}}
	var worlds []*regionTable
	for range 2 {
		r, err := New(Config{Region: "us", Policy: MeasuredDistance}, top, prometheus.NewRegistry())
		if err != nil {
			t.Fatal(err)
		}
		worlds = append(worlds, r.table)
	}
	previous, w := worlds[0], worlds[1]
	previous.currentIndex = 1
	for i, rtt := range []time.Duration{20 * time.Millisecond, 21 * time.Millisecond} {
		previous.regions[i].observedState = observedState{health: health{ready: true, lastCheck: time.Now()}, smoothedRTT: rtt}
	}
	w.inheritState(previous)
	w.updateCurrentRegion(time.Now())
	if got := w.nameAt(w.currentIndex); got != "eu" {
		t.Errorf("clients are at %s, want eu", got)
	}
}

func TestChange_HoldsARegionThatIsBehind(t *testing.T) {
	s := newStage(t)
	keepLog(s, "us", "eu=8")
	keepLog(s, "eu", "eu=9")
	away(s)
	back(s)
	s.servedBy(s.do("GET", "/counter/a", ""), "eu") // us is behind, and held
	asked := s.region["us"].served.Load()
	s.change("us", "eu")
	s.servedBy(s.do("GET", "/counter/a", ""), "eu")
	if s.region["us"].served.Load() != asked {
		t.Error("us was asked again while it is held")
	}
}

// The previous router serves the request that it has, also by a region that has left, and is then
// closed. What that response shows is demanded of the others.
func TestChange_RequestsUnderWayFinish(t *testing.T) {
	console := running{page: func(http.ResponseWriter, *http.Request) {}, ended: make(chan struct{}, 2)}
	s := newStage(t, func(c *Config) { c.Console = console })
	usLog := keepLog(s, "us", "eu=10")
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("eu is current", func() bool { return s.current() == "eu" })
	arrived, finish := make(chan struct{}), make(chan struct{})
	release := sync.OnceFunc(func() { close(finish) })
	defer release()
	s.region["eu"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			close(arrived)
			<-finish
			w.Header().Set("X-Version-Vector", "eu=10")
		}
	})
	late := make(chan reply, 1)
	go func() { late <- s.do("GET", "/counter/a", "") }()
	<-arrived
	previous := s.change("us", "ap")
	s.until("the former console ends", func() bool { return len(console.ended) == 1 })
	s.servedBy(s.do("GET", "/counter/a", ""), "ap")
	release()
	s.servedBy(<-late, "eu")
	s.until("the former router is closed", func() bool {
		u := previous.table.regions[0].upstream
		u.mu.Lock()
		defer u.mu.Unlock()
		return u.reachable.Err() != nil
	})
	back(s)
	s.servedBy(s.do("GET", "/counter/a", ""), "us")
	if got, want := usLog.lastDemand(), "eu=10"; got != want {
		t.Errorf("demanded %q after the late response, want %q", got, want)
	}
}

// running is a console that reports when it ends.
type running struct {
	page
	ended chan struct{}
}

func (r running) Run(ctx context.Context) error {
	<-ctx.Done()
	r.ended <- struct{}{}
	return nil
}
