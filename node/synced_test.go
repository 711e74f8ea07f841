package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// interruption is what happens to eu while it is cut off.
type interruption struct {
	name     string
	own      string // the region with a Postgres of its own
	restored bool   // eu cannot rule out a restore
	do       func(*testing.T, *regiontest.World)
}

func interruptions() []interruption {
	restart := func(t *testing.T, w *regiontest.World, meanwhile func(testing.TB, string)) {
		w.Stop(t, "eu")
		meanwhile(t, "eu")
		w.StartWithoutWaiting(t, "eu")
	}
	nothing := func(testing.TB, string) {}
	return []interruption{
		{name: "two restarts", do: func(t *testing.T, w *regiontest.World) {
			restart(t, w, nothing) // eu has never written
			w.WaitReady(t, "eu")
			// The first write begins an epoch. Its stream confirms the database once the shipper has stopped reading the outbox.
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				w.OK(t, "eu", "POST", "/counter/a/incr", "")
				if metric(t, w, "eu", "pangea_shipper_next_seq")-1 <= metric(t, w, "eu", "pangea_shipper_read_back_entries_total") {
					return "eu is still replacing its stream"
				}
				return ""
			})
			restart(t, w, nothing)
		}},
		{name: "a stall, and a restart of Postgres", own: "eu", do: func(t *testing.T, w *regiontest.World) {
			offline(t, w, "eu", func(*postgres.Cluster) {
				regiontest.Eventually(t, regiontest.Timeout, func() string {
					if a := w.Do(t, "eu", "GET", "/readyz", ""); !strings.Contains(a.Body, "blocked for") {
						return a.Body
					}
					return ""
				})
			})
		}},
		{name: "a restore, and a restart", restored: true, do: func(t *testing.T, w *regiontest.World) {
			restart(t, w, func(testing.TB, string) { w.DumpDatabase(t, "eu"); w.Restore(t, "eu") })
			w.WaitReady(t, "eu")
			restart(t, w, nothing)
		}},
		{name: "a lost stream, and a restart", restored: true, do: func(t *testing.T, w *regiontest.World) {
			restart(t, w, w.RemoveStream)
			waitCount(t, w, "eu", "select count(*) from synced where synced", 0)
			restart(t, w, nothing)
		}},
	}
}

// A deletion in us wins against a later write in eu, which is cut off, unless eu may have been restored.
func TestDeletion_WinsAgainstARestartedRegion(t *testing.T) {
	t.Parallel()
	for _, i := range interruptions() {
		t.Run(i.name, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, OwnPostgresRegion: i.own})
			sessions := recordsOf(t, w, "us", "session")[:2] // a profile and prefs
			for _, r := range sessions {
				r.write(1, "X-Ack", "all")
			}
			waitSynced(t, w, "eu")
			w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
			i.do(t, w)
			w.WaitReady(t, "eu")
			for _, r := range sessions {
				r.delete()
				r.at("eu").write(2, "If-Match", "*")
			}
			w.HealAll(t)
			w.WaitConverged(t)
			for _, r := range sessions {
				r.wantEverywhere(map[bool]string{true: r.only(2)}[i.restored])
			}
			waitSynced(t, w, "eu")
		})
	}
}

// With us down, eu restarts and still deletes an expired pinned record.
func TestExpiry_OfAPinAfterARestartWithARegionDown(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU()})
	w.RetryBatch(t, "eu", `{"op":"counter.incr","key":"gdpr:first"}`) // the first pin needs all regions
	waitSynced(t, w, "eu")
	w.Stop(t, "us")
	w.Stop(t, "eu")
	w.Start(t, "eu")
	w.OK(t, "eu", "PUT", "/profile/gdpr:login", "1", "X-Expires", time.Now().Add(time.Second).Format(time.RFC3339Nano))
	waitCount(t, w, "eu", "select count(*) from profile", 0)
}

func waitSynced(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	waitCount(t, w, name, "select count(*) from synced join log_head using (epoch) where synced", 1)
}

func waitCount(t *testing.T, w *regiontest.World, name, query string, want int64) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if got := w.QueryInt(t, name, query); got != want {
			return fmt.Sprintf("%s: %s is %d, want %d", name, query, got, want)
		}
		return ""
	})
}
