package node_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// waitPut repeats a write of a profile until it has a status.
func waitPut(t *testing.T, w *regiontest.World, name, key string, status int) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, name, "PUT", "/profile/"+key, "1"); a.Status != status {
			return name + " responds " + a.Body
		}
		return ""
	})
}

func wantPinned(t *testing.T, w *regiontest.World, name, when string) {
	t.Helper()
	for _, method := range []string{"PUT", "GET"} {
		if a := w.Do(t, name, method, "/profile/gdpr:a", "1"); a.Status != 421 || a.Field("home") != "eu" {
			t.Fatalf("%s, %s responds to a %s with %d %s", when, name, method, a.Status, a.Body)
		}
	}
}

func withPins(w *regiontest.World, pins, unpin region.Pins) *topology.Topology {
	changed := *w.Topology
	changed.Pins, changed.PinsToRemove = pins, unpin
	return &changed
}

func TestPins_AStaleFileCausesNoLeak(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU()})
	waitPut(t, w, "eu", "gdpr:a", 200)
	w.Topology = withPins(w, nil, nil)
	w.ReloadTopology(t, "us", w.Topology)
	waitResponse(t, w, "us", "/metrics", 200, "\npangea_pins_unlisted 1")
	waitResponse(t, w, "eu", "/metrics", 200, "\npangea_topology_differs 1")
	waitResponse(t, w, "eu", "/status", 200, `"kind":"topology"`)
	waitResponse(t, w, "us", "/status", 200, `"kind":"pins"`)
	wantPinned(t, w, "us", "after a reload")

	w.Destroy(t, "us")
	w.Start(t, "us")
	wantPinned(t, w, "us", "with a new database")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if w.QueryInt(t, "us", "select count(*) from known_pin") == 0 {
			return "us has not saved the pin"
		}
		return ""
	})

	w.Stop(t, "us")
	resp, err := http.Get(route(t, w.Topology) + "/profile/gdpr:a")
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != 421 {
		t.Errorf("the router of us responds with %d while its region is away, want 421", resp.StatusCode)
	}

	w.Stop(t, "eu")
	w.Start(t, "us")
	wantPinned(t, w, "us", "after a restart without a peer")
}

func TestPins_EndOnlyByUnpinAndWithoutRecords(t *testing.T) {
	t.Parallel()
	pins := region.Pins{"gdpr:": "eu", "empty:": "eu", "moved:": "eu"}
	w := deletingWorld(t, regiontest.Options{Pins: pins})
	waitPut(t, w, "eu", "gdpr:a", 200)
	w.Stop(t, "ap")
	next := withPins(w, region.Pins{"moved:": "us"}, pins)
	w.ReloadTopology(t, "us", next)
	w.ReloadTopology(t, "eu", next)
	waitPut(t, w, "us", "empty:a", 200)
	waitResponse(t, w, "eu", "/profile/empty:a", 200, "")
	wantPinned(t, w, "us", "while eu has a record")

	w.Start(t, "ap") // with the former file
	regiontest.Consistently(t, 500*time.Millisecond, func() string {
		w.OK(t, "us", "PUT", "/profile/empty:a", "2")
		return ""
	})
	w.ReloadTopology(t, "ap", next)
	w.OK(t, "eu", "DELETE", "/profile/gdpr:a", "")
	waitPut(t, w, "us", "moved:a", 200)
	waitPut(t, w, "ap", "gdpr:a", 200)
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		waitResponse(t, w, name, "/profile/gdpr:a", 200, "")
		balanced(t, w, name)
	}
}

func TestPins_AnOverlappingPrefixMovesNoKey(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU()})
	waitPut(t, w, "eu", "gdpr:a", 200)
	for prefix, other := range map[string]string{"gd": "gdx", "gdpr:a": "x"} {
		next := withPins(w, region.Pins{prefix: "us", "x": "us"}, nil)
		w.ReloadTopology(t, "us", next)
		w.ReloadTopology(t, "eu", next)
		waitResponse(t, w, "us", "/world", 200, next.World().Digest)
		waitPut(t, w, "us", other, 200)
		waitPut(t, w, "eu", other, 421)
		wantPinned(t, w, "us", "with the prefix "+prefix)
		w.OK(t, "eu", "GET", "/profile/gdpr:a", "")
	}
}
