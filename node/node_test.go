package node_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) {
	if code, ok := runWithMounts(); ok {
		os.Exit(code)
	}
	regiontest.Main(m)
}

// Every class written in every region reads the same everywhere.
func TestWorld_EveryClassConverges(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{})
	for _, name := range w.RegionNames() {
		w.OK(t, name, "POST", "/counter/a/incr", "")
		w.OK(t, name, "POST", "/tags/a/add", fmt.Sprintf(`{"tag":%q}`, name))
		w.OK(t, name, "PATCH", "/prefs/a", fmt.Sprintf(`{%q:1}`, name))
		w.OK(t, name, "PUT", "/profile/a", fmt.Sprintf(`{"from":%q}`, name))
	}
	w.OK(t, "us", "PUT", "/handle/a", `{"claimant":"user:1"}`)
	if a := w.Do(t, "eu", "PUT", "/handle/a", `{"claimant":"user:2"}`); a.Status != 409 {
		t.Errorf("second claim: %d %s", a.Status, a.Body)
	}
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if got := w.OK(t, name, "GET", "/counter/a", "").Field("value"); got != "3" {
			t.Errorf("%s: counter %s", name, got)
		}
		if got := w.OK(t, name, "GET", "/tags/a", "").Field("tags"); got != "[ap eu us]" {
			t.Errorf("%s: tags %s", name, got)
		}
		if got := w.OK(t, name, "GET", "/prefs/a", "").Field("value"); got != "map[ap:1 eu:1 us:1]" {
			t.Errorf("%s: prefs %s", name, got)
		}
	}
}

// Both sides of a partition accept writes, and merge them afterwards (I7). This is the only world of the quick tier.
func TestWorld_ConvergesAfterAPartition(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Quick: true})
	w.OK(t, "us", "POST", "/tags/a/add", `{"tag":"old"}`)
	w.WaitConverged(t)

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.CutLink(t, "ap", "eu", links.BothWays, links.Refuse)
	w.OK(t, "eu", "POST", "/tags/a/remove", `{"tag":"old"}`)
	for _, name := range []string{"us", "ap", "eu"} {
		w.OK(t, name, "POST", "/counter/a/incr", "")
		w.OK(t, name, "POST", "/tags/a/add", fmt.Sprintf(`{"tag":%q}`, name))
		w.OK(t, name, "PATCH", "/prefs/a", fmt.Sprintf(`{%q:1}`, name))
	}
	w.OK(t, "us", "PUT", "/profile/a", `"earlier"`, "X-Ack", "peer")
	w.OK(t, "eu", "PUT", "/profile/a", `"later"`)
	if got := w.OK(t, "eu", "GET", "/counter/a", "").Field("value"); got != "1" {
		t.Errorf("eu counts %s increments during the partition, want only its own", got)
	}

	w.HealAll(t)
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		for _, c := range []struct{ path, field, want string }{
			{"/counter/a", "value", "3"},
			{"/tags/a", "tags", "[ap eu us]"},
			{"/prefs/a", "value", "map[ap:1 eu:1 us:1]"},
			{"/profile/a", "value", "later"},
		} {
			if got := w.OK(t, name, "GET", c.path, "").Field(c.field); got != c.want {
				t.Errorf("%s at %s is %s, want %s", c.path, name, got, c.want)
			}
		}
	}
}

// A region that restarts has its data, and goes on where it was (I1, I2).
func TestWorld_RestartKeepsData(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	for range 5 {
		w.OK(t, "us", "POST", "/counter/a/incr", "")
	}
	w.Stop(t, "us")
	w.Start(t, "us")
	a := w.OK(t, "us", "POST", "/counter/a/incr", "")
	if a.Field("value") != "6" || a.Field("version_vector") != "us=6" {
		t.Errorf("after the restart: %s", a.Body)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if s := w.Status(t, "us"); !s.Ready {
			return s.NotReadyReason
		}
		return ""
	})
}
