package node_test

import (
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A build reads every record once. It must neither cache them, nor prefetch their entries in other indexes.
func TestIndex_BuildLeavesTheCacheAndOtherIndexesAlone(t *testing.T) {
	t.Parallel()
	const records, first = 1000, "first: {class: prefs, by: [city]}"
	own := files{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: own.change})
	declare := func(indexes ...string) {
		own["us"] = withIndexes(t, w.Config("us").Topology, indexes...)
		w.ReloadTopology(t, "us", own["us"])
		waitIndexes(t, w, "us", len(indexes))
	}
	for _, line := range []string{
		`{"op":"prefs.patch","key":"k%d","value":{"city":"a","name":"b"}}`, `{"op":"profile.put","key":"k%d","value":{"name":"b"}}`, `{"op":"counter.incr","key":"k%d"}`,
	} {
		w.OK(t, "us", "POST", "/batch", numbered(records, line))
	}
	declare(first)
	before := stopAndCountLookups(t, w, "first")
	w.Exec(t, "us", w.DatabaseName("us"), "alter function pg_stat_get_xact_blocks_hit rename to unavailable") // The data counts as cold.
	w.Start(t, "us")

	declare(first, "prefs: {class: prefs, by: [name]}", "profile: {class: profile, by: [name]}", "counter: {class: counter}")
	if cached := cachedBytes(t, w, "us"); cached > 50*records {
		t.Errorf("the builds have left %.0f bytes in the cache", cached)
	}
	if lookups := stopAndCountLookups(t, w, "first") - before; lookups > records/10 {
		t.Errorf("the builds have made %d lookups in another index", lookups)
	}
}

// stopAndCountLookups stops the region, whose connections report their statistics when they end.
func stopAndCountLookups(t *testing.T, w *regiontest.World, index string) int64 {
	w.Stop(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := w.QueryInt(t, "us", "select count(*) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()"); n > 0 {
			return fmt.Sprint(n, " connections are open")
		}
		return ""
	})
	return w.QueryInt(t, "us", "select idx_scan + seq_scan from pg_stat_user_tables where relname = $1", indexTableOf(t, w, "us", index))
}
