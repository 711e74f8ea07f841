package console_test

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// serve runs a console of a real world, watched over HTTP.
func serve(t *testing.T, w *regiontest.World) string {
	t.Helper()
	c, err := console.New(console.Config{
		Title: "router us", Region: "us", SnapshotInterval: 250 * time.Millisecond, MetricsWindow: 2 * time.Second, DigestInterval: 200 * time.Millisecond,
		MaxDigestInterval: time.Second, FetchProxyLinks: wires(w.Links),
	}, w.Topology)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(c)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	t.Cleanup(func() {
		cancel() // ends the streams, without which Close would wait
		if err := <-done; err != nil {
			t.Error(err)
		}
		server.Close()
	})
	return server.URL
}

func wires(n *links.Network) func(context.Context) ([]console.ProxyLink, error) {
	return func(ctx context.Context) ([]console.ProxyLink, error) {
		states, err := n.Status(ctx)
		var all []console.ProxyLink
		for _, s := range states {
			all = append(all, console.ProxyLink{From: s.Target, To: s.Dialer, RTT: s.RTT, Jitter: s.Jitter, State: string(s.Health)})
		}
		return all, err
	}
}

// watcher is one page.
type watcher struct {
	t      *testing.T
	lines  *bufio.Scanner
	body   interface{ Close() error }
	events []console.Event // of all snapshots so far
	lost   []console.Conflict
}

func watch(t *testing.T, url string, header ...string) *watcher {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/console/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	if got, want := resp.Header.Get("Content-Type"), "text/event-stream"; got != want {
		t.Fatalf("the stream is %q, want %q", got, want)
	}
	w := &watcher{t: t, lines: bufio.NewScanner(resp.Body), body: resp.Body}
	w.lines.Buffer(nil, 1<<20)
	return w
}

// next is the data of the next event of that name.
func (w *watcher) next(name string) string {
	w.t.Helper()
	for named := false; w.lines.Scan(); {
		line := w.lines.Text()
		if line == "event: "+name {
			named = true
		}
		if data, ok := strings.CutPrefix(line, "data: "); ok && named {
			w.check(name, data)
			return data
		}
	}
	w.t.Fatalf("the stream ended before an event %q: %v", name, w.lines.Err())
	return ""
}

// check holds an event against the description.
func (w *watcher) check(name, data string) {
	w.t.Helper()
	openapitest.Read(w.t).CheckValue(w.t, map[string]string{"world": "ConsoleWorld", "snapshot": "ConsoleSnapshot"}[name], data)
}

func (w *watcher) snapshot() console.Snapshot {
	w.t.Helper()
	var s console.Snapshot
	if err := json.Unmarshal([]byte(w.next("snapshot")), &s); err != nil {
		w.t.Fatal(err)
	}
	w.events, w.lost = append(w.events, s.Events...), append(w.lost, s.Conflicts...)
	return s
}

// until reads snapshots until one is as wanted.
func (w *watcher) until(what string, wanted func(console.Snapshot) bool) console.Snapshot {
	w.t.Helper()
	var s console.Snapshot
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); {
		if s = w.snapshot(); wanted(s) {
			return s
		}
	}
	text, _ := json.MarshalIndent(s, "", " ")
	w.t.Fatalf("never: %s; the last snapshot: %s", what, text)
	return s
}

// hasEvent reports whether an event of that kind, with that text in it, was seen.
func (w *watcher) hasEvent(kind, text string) bool {
	for _, e := range w.events {
		if e.Kind == kind && strings.Contains(e.Text, text) {
			return true
		}
	}
	return false
}

// hasEventsBothWays is of what happens to both directions of a link, one after the other: a look
// that comes in between reports each.
func (w *watcher) hasEventsBothWays(kind, together, there, back string) bool {
	return w.hasEvent(kind, together) || w.hasEvent(kind, there) && w.hasEvent(kind, back)
}

func link(s console.Snapshot, from, to string) console.Link {
	for _, l := range s.Links {
		if l.From == from && l.To == to {
			return l
		}
	}
	return console.Link{}
}

// TestConsole_ShowsACutAndItsHeal: both sides of a cut stay visible, what one lacks is
// counted while it lasts, and what the heal makes of it is reported.
func TestConsole_ShowsACutAndItsHeal(t *testing.T) {
	tier.WithoutRaceDetector(t)
	w := regiontest.New(t, regiontest.Options{})
	page := watch(t, serve(t, w))
	page.until("all regions agree", func(s console.Snapshot) bool {
		return s.Convergence.Verdict == console.VerdictEqual && link(s, "us", "eu").StreamConnected
	})

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for range 5 {
		w.OK(t, "us", "POST", "/batch", strings.Repeat(`{"op":"counter.incr","key":"a"}`+"\n", 10))
	}
	w.OK(t, "us", "PUT", "/profile/p", `"from us"`)
	w.OK(t, "eu", "PUT", "/profile/p", `"from eu"`)
	page.until("the cut, and what it holds up", func(s console.Snapshot) bool {
		l := link(s, "us", "eu")
		return l.State == string(links.Refused) && l.UnappliedEntries >= 2 && l.UnappliedWrites == 51 && *l.LagSeconds > 1 &&
			link(s, "eu", "us").UnappliedWrites == 1 && link(s, "us", "ap").State == console.LinkHealthy
	})
	page.until("vectors differ", func(s console.Snapshot) bool { return s.Convergence.Verdict == console.VerdictBehind })
	if !page.hasEventsBothWays(console.EventLinkCut, "us and eu cannot reach each other (refused)", "us's data does not reach eu (refused)", "eu's data does not reach us (refused)") {
		t.Errorf("the cut is not reported: %+v", page.events)
	}

	w.Heal(t, "us", "eu")
	page.until("all agree again", func(s console.Snapshot) bool {
		return s.Convergence.Verdict == console.VerdictEqual && link(s, "us", "eu").UnappliedEntries == 0 && *link(s, "us", "eu").LagSeconds == 0
	})
	if !page.hasEventsBothWays(console.EventLinkHealed, "us and eu reach each other", "us's data reaches eu", "eu's data reaches us") || !page.hasEvent(console.EventConverged, "") {
		t.Errorf("the heal is not reported: %+v", page.events)
	}
	page.until("the lost write is shown", func(console.Snapshot) bool { return len(page.lost) > 0 })
	if len(page.lost) != 1 || page.lost[0].Key != "p" || page.lost[0].Loser.Value == page.lost[0].Winner.Value {
		t.Errorf("lost writes: %+v, want one of p with both values", page.lost)
	}
}

// TestConsole_GoesOnWithoutARegion: an unreachable region is reported, and the rest is shown.
func TestConsole_GoesOnWithoutARegion(t *testing.T) {
	tier.WithoutRaceDetector(t)
	w := regiontest.New(t, regiontest.Options{})
	page := watch(t, serve(t, w))
	page.until("three regions serve", func(s console.Snapshot) bool {
		return s.Regions[0].Ready && s.Regions[1].Ready && s.Regions[2].Ready
	})
	page.until("the recovery state of eu is shown", func(s console.Snapshot) bool {
		return s.Regions[1].Recovery.LogState == "verified" && s.Regions[1].Recovery.DataState == "ready"
	})
	w.Stop(t, "eu")
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	page.until("eu is unreachable, and lacks what us has written", func(s console.Snapshot) bool {
		l := link(s, "us", "eu")
		return strings.Contains(s.Regions[1].Error, "refused") && s.Regions[0].Ready && l.LagSeconds == nil && l.UnappliedEntries == 1
	})
	page.until("the other two are compared", func(s console.Snapshot) bool {
		return s.Convergence.Verdict == console.VerdictReachableRegionsEqual && len(s.Convergence.Digests) == 2
	})
	w.Start(t, "eu")
	page.until("eu serves and lacks nothing", func(s console.Snapshot) bool {
		return s.Regions[1].Ready && link(s, "us", "eu").UnappliedEntries == 0
	})
	if !page.hasEvent(console.EventProcessDown, "eu is unreachable") || !page.hasEvent(console.EventProcessUp, "eu") {
		t.Errorf("eu's absence is not reported: %+v", page.events)
	}
}

// TestConsole_MeasuresOverTheWindow: rates and quantiles are of what clients did of late.
func TestConsole_MeasuresOverTheWindow(t *testing.T) {
	tier.WithoutRaceDetector(t)
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	page := watch(t, serve(t, w))
	page.until("nothing is measured while nobody writes", func(s console.Snapshot) bool {
		return s.Regions[0].Ready && s.Regions[0].Writes.P50 == nil && is(s.Regions[0].Writes.Rate, 0)
	})
	page.until("reads and writes of us", func(s console.Snapshot) bool {
		w.OK(t, "us", "POST", "/counter/a/incr", "") // with each snapshot, as a scrape that is late empties the window
		w.OK(t, "us", "GET", "/counter/a", "")
		us, eu := s.Regions[0], s.Regions[1]
		return us.Writes.Rate != nil && *us.Writes.Rate > 0 && *us.Reads.Rate > 0 && us.Writes.P50 != nil && us.Reads.P99 != nil &&
			*us.Writes.P50 > 0 && *us.Writes.P50 <= *us.Writes.P99 && *us.Writes.P99 < 5 && is(eu.Writes.Rate, 0)
	})
	page.until("nothing any more", func(s console.Snapshot) bool {
		return is(s.Regions[0].Writes.Rate, 0) && s.Regions[0].Writes.P99 == nil
	})
}

func is(known *float64, want float64) bool { return known != nil && *known == want }

// TestConsole_ReportsALostWriteOnce: a region that restarts counts from zero again, and has
// lost nothing new.
func TestConsole_ReportsALostWriteOnce(t *testing.T) {
	tier.WithoutRaceDetector(t)
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	page := watch(t, serve(t, w))
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.OK(t, "us", "PUT", "/profile/p", `"from us"`)
	w.OK(t, "eu", "PUT", "/profile/p", `"`+strings.Repeat("ü", 1000)+`"`)
	w.Heal(t, "us", "eu")
	page.until("a write is lost", func(console.Snapshot) bool { return len(page.lost) > 0 })
	if sizes := len(page.lost[0].Loser.Value) + len(page.lost[0].Winner.Value); sizes > 300 {
		t.Errorf("the values have %d bytes, want the beginning of the long one", sizes)
	}
	loser := page.lost[0].Region
	serves := func(s console.Snapshot) bool { return s.Regions[0].Ready && s.Regions[1].Ready }
	w.Stop(t, loser)
	page.until("it is unreachable", func(s console.Snapshot) bool { return !serves(s) })
	w.Start(t, loser)
	page.until("it serves", func(s console.Snapshot) bool {
		return serves(s) && s.Regions[0].ConflictsPerSecond != nil && s.Regions[1].ConflictsPerSecond != nil
	})
	if len(page.lost) != 1 {
		t.Errorf("lost writes: %+v, want one", page.lost)
	}
}

// TestConsole_SendsWhatAWatcherMissed: the stream goes on where a browser left it.
func TestConsole_SendsWhatAWatcherMissed(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	url := serve(t, w)
	first := watch(t, url)
	var world console.ClusterInfo
	if err := json.Unmarshal([]byte(first.next("world")), &world); err != nil {
		t.Fatal(err)
	}
	if world.Title != "router us" || len(world.Regions) != 2 || len(world.RegionPairs) != 1 || world.CanInjectFaults {
		t.Errorf("the world is %+v, want us and eu, their pair, and no faults", world)
	}
	a, b := first.snapshot(), first.snapshot()
	late := watch(t, url)
	if got := late.snapshot(); !got.At.Equal(a.At) {
		t.Errorf("who comes later begins at %v, want %v", got.At, a.At)
	}
	back := watch(t, url, "Last-Event-ID", milliseconds(a.At))
	if got := back.snapshot(); !got.At.Equal(b.At) {
		t.Errorf("who comes back goes on at %v, want %v", got.At, b.At)
	}
}

func milliseconds(at time.Time) string {
	text, _ := json.Marshal(at.UnixMilli())
	return string(text)
}

// TestNew_FaultsNeedALoopbackListener: nobody else may break the stack.
func TestNew_FaultsNeedALoopbackListener(t *testing.T) {
	top := aWorld()
	for address, ok := range map[string]bool{"127.0.0.1": true, "::1": true, "0.0.0.0": false, "::": false, "192.0.2.1": false} {
		_, err := console.New(console.Config{ChaosProgram: "chaos", ListenAddr: &net.TCPAddr{IP: net.ParseIP(address)}}, top)
		if (err == nil) != ok {
			t.Errorf("on %s: %v, want an error: %t", address, err, !ok)
		}
	}
	if _, err := console.New(console.Config{ChaosProgram: "chaos"}, top); err == nil {
		t.Error("without an address: got no error")
	}
}
