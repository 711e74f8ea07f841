package node_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/router"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// ap was taken out of topology.yaml, and its name is in every response. The clients of us, who send
// no vector themselves, do not notice that us is drained.
func TestDrain_AfterARegionWasRemoved(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{AdjustConfig: own.change})
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	remove(t, w, own, "ap")
	drain(t, own["us"])
}

// ap is added to topology.yaml, and eu has not been restarted with that yet when us is drained.
func TestDrain_WhileARegionIsAdded(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{ManualStart: true, AdjustConfig: own.change})
	own["eu"] = regiontest.TopologyWithoutRegion(t, w.Topology, "ap", "eu")
	w.StartAll(t)
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	drain(t, w.Topology)
}

// The second machine has no file. When the first returns, its file has a drain that has ended.
func TestDrain_OutlastsATakeover(t *testing.T) {
	t.Parallel()
	machine := "first"
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: func(c *node.Config) { c.DrainFile = c.StoreDir + machine }})
	for _, step := range []struct{ method, next, want string }{{"POST", "second", "true"}, {"DELETE", "first", "false"}} {
		w.OK(t, "us", step.method, "/drain", "")
		waitCount(t, w, "us", "select count(*) from region_note where value like '"+step.want+"%'", 1)
		w.Stop(t, "us")
		machine = step.next
		w.Start(t, "us")
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if mark := w.Do(t, "us", "GET", "/readyz", "").Header.Get("X-Drained"); !strings.HasPrefix(mark, step.want) {
				return "the " + machine + " machine reports the drain " + mark
			}
			return ""
		})
	}
}

// drain drains us, whose clients go through a router that knows topo, and has them write.
func drain(t *testing.T, topo *topology.Topology) {
	t.Helper()
	base := route(t, topo)
	post(t, base+"/counter/a/incr", "us")
	post(t, base+"/router/drain/us", "")
	for range 20 {
		post(t, base+"/counter/a/incr", "eu")
	}
}

// route runs the router of us until the test ends, and returns its URL.
func route(t *testing.T, topo *topology.Topology) string {
	t.Helper()
	return routeWith(t, topo, slog.New(slog.DiscardHandler))
}

func routeWith(t *testing.T, topo *topology.Topology, log *slog.Logger) string {
	t.Helper()
	return routeAs(t, topo, router.Config{Region: "us", Log: log})
}

func routeAs(t *testing.T, topo *topology.Topology, cfg router.Config) string {
	t.Helper()
	r, err := router.New(cfg, topo, prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx, ln) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("the router ended: %v", err)
		}
	})
	return "http://" + ln.Addr().String()
}

// post fails the test unless the request succeeds, and by that region.
func post(t *testing.T, url, by string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if got := resp.Header.Get("X-Served-By"); err != nil || resp.StatusCode != 200 || got != by {
		t.Fatalf("POST %s: %d by %q, want 200 by %q: %s", url, resp.StatusCode, got, by, body)
	}
}
