package node_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The home joins the snapshot of a region that has none of its pinned keys, though it had applied the log that they are withheld
// from: they are not removed, and remain in the ledger.
func TestPins_StayWhenTheHomeJoinsASnapshot(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: pinnedToEU(), AdjustConfig: forgetful})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/counter/gdpr:a/incr", ""); a.Status != 200 {
			return a.Body
		}
		return ""
	})
	w.OK(t, "eu", "PUT", "/profile/gdpr:a", "1")
	w.OK(t, "eu", "POST", "/tags/gdpr:a/add", `{"tag":"b"}`)
	w.OK(t, "eu", "PATCH", "/prefs/gdpr:a", `{"b":1}`)
	w.OK(t, "eu", "POST", "/text/gdpr:a/splice", `{"insert":"b"}`)
	w.WaitConverged(t)
	estrange(t, w, newClientLedger())
	w.HealAll(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if metric(t, w, "eu", `pangea_seed_joins_total{result="joined"}`) == 0 {
			return "eu has joined no snapshot"
		}
		return ""
	})
	w.WaitConverged(t)
	for class, want := range map[string]string{"profile": `"value":1`, "counter": `"value":1`, "tags": `"tags":["b"]`, "prefs": `"value":{"b":1}`, "text": `"text":"b"`} {
		if a := w.OK(t, "eu", "GET", "/"+class+"/gdpr:a", ""); !strings.Contains(a.Body, want) {
			t.Errorf("after the join %s is %s, want %s", class, a.Body, want)
		}
	}
	balanced(t, w, "eu")
}

// A prefix that is taken out of topology.yaml remains pinned, so no peer ever has such a key: no response claims that one has.
func TestPins_NoPeerAcknowledgesThemLater(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/counter/gdpr:a/incr", ""); a.Status != 200 {
			return a.Body
		}
		return ""
	})
	without := *w.Topology
	without.Pins = nil
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, &without)
	}
	w.WaitReady(t, "eu")
	if a := w.Do(t, "eu", "PUT", "/profile/gdpr:a", "1", "X-Ack", "peer"); a.Status != 422 {
		t.Errorf("eu responds with %d %s, want 422", a.Status, a.Body)
	}
}
