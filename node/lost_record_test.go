package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func conflictsOf(t *testing.T, w *regiontest.World, name, query string) []region.Conflict {
	t.Helper()
	var page struct{ Conflicts []region.Conflict }
	if err := json.Unmarshal([]byte(w.OK(t, name, "GET", "/conflicts?"+query, "").Body), &page); err != nil {
		t.Fatal(err)
	}
	return page.Conflicts
}

// Expiry property 5: eu expires and recreates records while us cancels their TTL.
func TestExpiry_LostRecordsAreListedRestoredAndErased(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	records, wide := recordsOf(t, w, "us", "trial"), recordsOf(t, w, "us", strings.Repeat("w", 200))[4]
	var adds, removals strings.Builder
	for n := range 1200 {
		adds.WriteString(wide.lineOf(10+n, ""))
	}
	for n := range 1200 { // Removed fields sort first, and do not count towards the limit.
		fmt.Fprintf(&removals, `{"op":"prefs.patch","key":"trial","value":{"0%d":1}}`+"\n"+`{"op":"prefs.patch","key":"trial","value":{"0%[1]d":null}}`+"\n", n)
	}
	w.OK(t, "us", "POST", "/batch", adds.String())
	for _, r := range append(records, wide) {
		r.write(1, "X-Expires", "1h")
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.OK(t, "us", "POST", "/batch", removals.String())
	for _, r := range append(records, wide) {
		w.OK(t, "eu", "POST", r.path()+"/expire", "", "X-Expires", endIn(-time.Minute))
		r.at("eu").write(2)
		w.OK(t, "us", "POST", r.path()+"/expire", "", "X-Expires", "never")
	}
	w.HealAll(t)
	w.WaitConverged(t)
	waitForRows(t, w, "us", "life where part like 'cleared:%'") // Until then, conditions on wide records get 503.

	restored := map[string]string{"profile": "1", "prefs": "map[1:true 2:true]", "text": "21", "counter": "3", "tags": "[1 2]"}
	for _, r := range records {
		r.wantEverywhere(r.only(2))
		lost, end := conflictsOf(t, w, "us", "key=trial&class="+r.name), endIn(time.Hour)
		if len(lost) != 1 || lost[0].Reason != "expired" {
			t.Fatalf("%s: the conflicts are %+v", r, lost)
		}
		path := fmt.Sprintf("/conflicts/%s/restore", lost[0].ID)
		r.wantProblem(w.Do(t, "us", "POST", path, "", "If-None-Match", "*"), 412, "exists")
		for range 2 {
			w.OK(t, "us", "POST", path, "", "Idempotency-Key", r.name, "X-Expires", end, "X-Ack", "peer")
		}
		w.WaitConverged(t)
		r.wantEverywhere(restored[r.name])
		r.wantEnd(end)
	}
	lost := conflictsOf(t, w, "us", "key="+wide.key)
	if len(lost) != 1 || lost[0].Reason != "expired-truncated" {
		t.Fatalf("the conflicts of the wide set are %+v", lost)
	}
	wide.delete()
	waitForRows(t, w, "us", "life where part like 'cleared:%'")
	w.OK(t, "us", "POST", fmt.Sprintf("/conflicts/%s/restore", lost[0].ID), "", "If-None-Match", "*")
	if size := w.OK(t, "us", "GET", wide.path()+"?limit=0", "").Field("size"); size != "1000" {
		t.Errorf("%s tags of the wide set are restored, want 1000", size)
	}
	if n := metric(t, w, "us", `pangea_lost_records_total{class="tags"}`); n != 2 {
		t.Errorf("the metric counts %v lost sets, want 2", n)
	}
	balanced(t, w, "us")
	if n, others := w.QueryInt(t, "us", "select sum(concurrent)::bigint from ledger"), conflictsOf(t, w, "eu", ""); n > 0 || len(others) > 0 {
		t.Errorf("the ledger of us counts %d lost writes, and eu lists %+v", n, others)
	}
	if a := w.Do(t, "us", "POST", "/erasures", `{"keys":["trial"]}`); a.Status != 202 {
		t.Fatalf("the erasure gets %d %s", a.Status, a.Body)
	}
	waitForRows(t, w, "us", "conflicts where key = 'trial'")
}

// Neither of two regions knows whose clock is wrong.
func TestExpiry_ASlowClockShortensNoDuration(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
		if c.Region == "eu" {
			c.ClockSkew = -time.Hour
		}
	}})
	for _, name := range w.RegionNames() {
		header := w.OK(t, name, "PUT", "/profile/"+name, "1", "X-Expires", "30m").Header.Get("X-Expires")
		if end, _ := time.Parse(time.RFC3339, header); time.Until(end).Round(10*time.Minute) != 30*time.Minute {
			t.Errorf("%s turns 30m into %s at %s", name, header, time.Now().UTC())
		}
	}
}

// A restarted region remembers which format an absent peer reads, unless an older build has used its database since.
func TestFormat_OfAnAbsentPeerIsRemembered(t *testing.T) {
	t.Parallel()
	for since, want := range map[string]int{"select": 200, "update peer set reported = now()": 503} {
		t.Run(since, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
			waitForRows(t, w, "us", "log_head where not exists (select from peer where format > 0)")
			w.Stop(t, "eu")
			w.Stop(t, "us")
			w.Exec(t, "us", w.DatabaseName("us"), since)
			w.Start(t, "us")
			for _, a := range []regiontest.Response{
				w.Do(t, "us", "PUT", "/profile/a", "1", "X-Expires", "30m"), w.Do(t, "us", "DELETE", "/profile/a", ""), w.Do(t, "us", "POST", "/stock/a/add", `{"by":1}`),
			} {
				if a.Status != want {
					t.Errorf("got %d %s, want %d", a.Status, a.Body, want)
				}
			}
		})
	}
}
