package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// currentForRelease040 counts 1 if release 0.4.0 would use the indexes without building them again.
const currentForRelease040 = `select count(*) from index_catalog, log_head where writer = any(sessions) and not indexes::jsonb @> '[{"stale":true}]'`

func indexedClasses() []string { return []string{"profile", "prefs", "counter", "tags"} }

// newIndexedWorld starts us and eu. us has an index of each class. Both take their clocks' skew from the returned file.
func newIndexedWorld(t *testing.T) (w *regiontest.World, skewFile string) {
	own, skewFile := files{}, filepath.Join(t.TempDir(), "skew")
	w = regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, ManualStart: true, AdjustConfig: func(c *node.Config) {
		own.change(c)
		c.ClockSkewFile = skewFile
	}})
	own["us"] = withIndexes(t, w.Topology, "profile: {class: profile, by: [name]}", "prefs: {class: prefs, by: [name]}", "tags: {class: tags}", "counter: {class: counter}")
	w.StartAll(t)
	waitIndexes(t, w, "us", len(indexedClasses()))
	return w, skewFile
}

// writeIndexed writes a record of each class, always with the same value.
func writeIndexed(t *testing.T, w *regiontest.World, key string) {
	t.Helper()
	w.RetryBatch(t, "us", fmt.Sprintf(`{"op":"profile.put","key":%[1]q,"value":{"name":"x"},"expires":"1h"}
		{"op":"prefs.patch","key":%[1]q,"value":{"name":"x"},"expires":"1h"}
		{"op":"tags.add","key":%[1]q,"tag":"x","expires":"1h"}
		{"op":"counter.incr","key":%[1]q,"expires":"1h"}`, key))
}

func expireIndexed(t *testing.T, w *regiontest.World, name, key string, after time.Duration) {
	t.Helper()
	for _, class := range indexedClasses() {
		w.OK(t, name, "POST", "/"+class+"/"+key+"/expire", "", "X-Expires", time.Now().Add(after).Format(time.RFC3339))
	}
}

// waitEntries waits until each index of us has the given number of parked entries, and otherwise only those of keys.
func waitEntries(t *testing.T, w *regiontest.World, parked int64, keys ...string) {
	t.Helper()
	for _, class := range indexedClasses() {
		count := "select count(*) from " + indexTableOf(t, w, "us", class) + " where get_byte(sort_key, 0)"
		waitCount(t, w, "us", count+" < 255", int64(len(keys)))
		waitCount(t, w, "us", count+" = 255", parked)
		wantIndexKeys(t, w, "us", class, keys...)
	}
}

func TestRegionAway_ExpiredEntriesLeaveTheIndexAndReturn(t *testing.T) {
	t.Parallel()
	w, _ := newIndexedWorld(t)
	for _, key := range []string{"again", "extended", "gone", "late", "live"} {
		writeIndexed(t, w, key)
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for _, key := range []string{"again", "extended", "gone"} {
		expireIndexed(t, w, "us", key, 0)
	}
	expireIndexed(t, w, "eu", "extended", time.Hour)
	waitEntries(t, w, 3, "late", "live")
	expireIndexed(t, w, "us", "late", -time.Hour) // The scan of expiries has passed that time.
	waitEntries(t, w, 4, "live")
	waitCount(t, w, "us", currentForRelease040, 0)
	writeIndexed(t, w, "again")
	waitEntries(t, w, 3, "again", "live")

	table := indexTableOf(t, w, "us", "tags")
	w.Stop(t, "us")
	w.HealAll(t)
	w.Start(t, "us")
	w.WaitConverged(t)
	waitEntries(t, w, 0, "again", "extended", "live")
	waitCount(t, w, "us", currentForRelease040, 1)
	if now := indexTableOf(t, w, "us", "tags"); now != table {
		t.Errorf("the restart has replaced %s with %s", table, now)
	}
}

func TestRegionAway_EntriesReturnWhenTheClockIsCorrected(t *testing.T) {
	t.Parallel()
	w, skewFile := newIndexedWorld(t)
	writeIndexed(t, w, "a")
	w.Stop(t, "eu")
	w.Stop(t, "us")
	noError(t, os.WriteFile(skewFile, []byte("2h"), 0o600))
	w.Start(t, "us")
	waitEntries(t, w, 1)
	noError(t, os.WriteFile(skewFile, []byte("0s"), 0o600))
	for _, class := range indexedClasses() {
		waitResponse(t, w, "us", "/index/"+class, 200, `"key":"a"`)
	}
}

func TestRegionAway_RemovedFieldsDoNotBreakIfMatch(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.WaitConverged(t)
	w.Stop(t, "eu")
	for part := range 11 {
		for _, value := range []string{"1", "null"} {
			w.OK(t, "us", "PATCH", "/prefs/jobs", "{"+numbered(999, fmt.Sprintf(`"%d-%%d":%s,`, part, value))+`"last":null}`)
		}
	}
	// The record is empty at first. The writer reads the removed field 0-0 as a sample, but not 0-1.
	for _, c := range [][2]string{{`{"0-0":1,"0-1":2}`, `{"0-0":1,"0-1":2}`}, {`{"0-0":null,"a":3}`, `{"0-1":2,"a":3}`}} {
		line := fmt.Sprintf(`{"op":"prefs.patch","key":"jobs","value":%s,"if_match":%q}`+"\n", c[0], w.OK(t, "us", "GET", "/prefs/jobs", "").Header.Get("ETag"))
		a := w.Do(t, "us", "POST", "/batch", line+line)
		etag := strings.Trim(w.OK(t, "us", "GET", "/prefs/jobs", "").Header.Get("ETag"), `"`)
		if first, second, _ := strings.Cut(a.Body, "\n"); !strings.Contains(first, etag) || !strings.Contains(second, "/problems/changed") || !strings.Contains(second, c[1]) {
			t.Fatalf("got %s, want the tag %s, and then a refusal that shows %s", a.Body, etag, c[1])
		}
	}
}
