package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// refuseKey has a region's database refuse the profile with a key, until allow is called.
func refuseKey(t *testing.T, w *regiontest.World, name, key string) (allow func()) {
	t.Helper()
	w.Exec(t, name, w.DatabaseName(name), `create function audit() returns trigger language plpgsql as $$ begin raise 'audit is broken'; end $$`)
	w.Exec(t, name, w.DatabaseName(name), "create trigger audit before insert on profile for each row when (new.key = '"+key+"') execute function audit()")
	return func() { w.Exec(t, name, w.DatabaseName(name), "drop trigger audit on profile") }
}

// waitResponse waits until a GET has a status, and a text in its body.
func waitResponse(t *testing.T, w *regiontest.World, name, path string, status int, text string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, name, "GET", path, ""); a.Status != status || !strings.Contains(a.Body, text) {
			return fmt.Sprintf("%s of %s is %d %.2000s, want %d with %q", path, name, a.Status, a.Body, status, text)
		}
		return ""
	})
}

func TestStall_OneRegionStopsServingUntilItMerges(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	allow := refuseKey(t, w, "eu", "a")
	w.OK(t, "us", "PUT", "/profile/a", "1")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		w.OK(t, "ap", "POST", "/counter/b/incr", "") // eu can still store this log
		if a := w.Do(t, "eu", "GET", "/readyz", ""); a.Status != 503 || !strings.Contains(a.Body, "audit is broken (SQLSTATE P0001)") {
			return a.Body
		}
		return ""
	})
	waitResponse(t, w, "eu", "/metrics", 200, "\npangea_merge_stalled 1")
	waitResponse(t, w, "eu", "/status", 200, `"kind":"merge"`)
	allow()
	w.WaitReady(t, "eu")
	w.OK(t, "eu", "GET", "/profile/a", "")
	waitResponse(t, w, "eu", "/metrics", 200, "\npangea_merge_stalled 0")
}

func TestStall_AnEntryThatStopsAllRegionsLeavesThemServing(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	refuseKey(t, w, "eu", "a")
	w.Exec(t, "ap", w.DatabaseName("ap"), "alter table profile add constraint audit check (key <> 'a')")
	w.OK(t, "us", "PUT", "/profile/a", "1")
	write := func() string {
		for _, name := range w.RegionNames() {
			w.OK(t, name, "POST", "/counter/b/incr", "")
		}
		return ""
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if write(); metric(t, w, "eu", "pangea_merge_stalled")+metric(t, w, "ap", "pangea_merge_stalled") < 2 {
			return "eu and ap do not both report a stall"
		}
		return ""
	})
	regiontest.Consistently(t, time.Second, write)
	waitResponse(t, w, "ap", "/readyz", 200, "SQLSTATE 23514")
}

func TestStall_ADeletionThatTheDatabaseRefusesIsReported(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us"}})
	refuseKey(t, w, "us", "other")
	w.Exec(t, "us", w.DatabaseName("us"), "create trigger keep before update or delete on profile for each row execute function audit()")
	w.OK(t, "us", "PUT", "/profile/a", "1", "X-Expires", time.Now().Add(time.Second).Format(time.RFC3339Nano))
	const failing = "a retry after an error: the database refused a statement"
	waitResponse(t, w, "us", "/status", 200, failing)
	regiontest.Consistently(t, 3*time.Second, func() string { // A problem is reported only if no step succeeds in between.
		if a := w.Do(t, "us", "GET", "/status", ""); !strings.Contains(a.Body, failing) {
			return a.Body
		}
		return ""
	})
	w.Exec(t, "us", w.DatabaseName("us"), "drop trigger keep on profile")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "us", "GET", "/status", ""); strings.Contains(a.Body, failing) || w.QueryInt(t, "us", "select count(*) from profile") > 0 {
			return a.Body
		}
		return ""
	})
}
