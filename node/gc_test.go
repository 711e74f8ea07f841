package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func waitCollected(t *testing.T, w *regiontest.World, name, rows string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := w.QueryInt(t, name, "select count(*) from "+rows); n > 0 {
			return fmt.Sprintf("%s has %d rows of %s; its jobs are %+v", name, n, rows, w.Status(t, name).GC)
		}
		return ""
	})
}

func waitJob(t *testing.T, w *regiontest.World, name, job, waitsFor string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		jobs := w.Status(t, name).GC
		if !slices.ContainsFunc(jobs, func(j region.JobStatus) bool {
			return j.Name == job && j.Backlog > 0 && j.BacklogAgeSeconds > 0 && strings.Contains(j.WaitsFor, waitsFor)
		}) {
			return fmt.Sprintf("%s does not wait for %s: %+v", job, waitsFor, jobs)
		}
		return ""
	})
}

// In a world with pins, records are deleted whose expiries follow each other closely, and so is one that expires behind the cursor.
func TestCollector_DeletesExpiredRecordsBesidePins(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU()})
	var lines strings.Builder
	for i := range 600 {
		fmt.Fprintf(&lines, `{"op":"profile.put","key":"s%d","value":1,"expires":%q}`+"\n", i, endIn(time.Duration(i)*time.Millisecond))
	}
	w.RetryBatch(t, "eu", lines.String())
	waitCollected(t, w, "eu", "profile")
	w.OK(t, "eu", "PUT", "/profile/past", "1", "X-Expires", "2001-01-01T00:00:00Z")
	waitCollected(t, w, "eu", "profile")
}

// us is away, and eu is restored from a backup with many expired records, which have to wait for us. eu deletes its expired pinned
// records and the rows of a deleted set, and says what the rest waits for.
func TestCollector_GoesOnWhileARegionIsAway(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU()})
	w.RetryBatch(t, "eu", `{"op":"profile.put","key":"gdpr:first","value":1}`)
	w.RetryBatch(t, "eu", numbered(1200, `{"op":"tags.add","key":"set","tag":"%d"}`))
	w.WaitConverged(t)
	w.Stop(t, "us")
	path := erase(t, w, "eu", `{"keys":["nobody"]}`)
	w.Stop(t, "eu")
	w.Exec(t, "eu", w.DatabaseName("eu"), `insert into life select 'profile', 's' || n, 'expires', '2020-01-01T00:00:00.000Z', 1, 'eu', 1, n from generate_series(1, 20000) n`)
	w.DumpDatabase(t, "eu")
	w.Restore(t, "eu")
	w.RemoveStream(t, "eu")
	w.Start(t, "eu")
	w.WaitReady(t, "eu")

	for _, expiry := range []string{endIn(500 * time.Millisecond), "2001-01-01T00:00:00Z"} {
		w.RetryBatch(t, "eu", `{"op":"profile.put","key":"gdpr:login","value":1,"expires":"`+expiry+`"}`)
		waitCollected(t, w, "eu", "profile where key = 'gdpr:login'")
	}
	w.OK(t, "eu", "DELETE", "/tags/set", "")
	waitCollected(t, w, "eu", "tags")
	waitJob(t, w, "eu", "expired", "region us")
	waitJob(t, w, "eu", "erasures", "to synchronize")
	if a := w.OK(t, "eu", "GET", path, ""); !strings.Contains(a.Field("detail"), "to synchronize") {
		t.Errorf("the erasure says %s", a.Body)
	}
	if n := w.QueryInt(t, "eu", "select count(*) from life where key like 's%' and part = 'expires'"); n != 20000 {
		t.Errorf("%d of 20000 expired records are left, though us may have extended them", n)
	}
}
