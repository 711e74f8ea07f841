package node_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// indexedWorld makes random writes, and compares queries with the oracle.
type indexedWorld struct {
	*regiontest.World
	t               *testing.T
	writes, queries *indexInputs // separate, so that a repeated query does not change later writes
	indexes         []oracleIndex
	comparedItems   map[string]int // by index
}

// Whatever has happened to a region, each query equals a scan of its records. PANGEA_INDEX_SEED selects other inputs.
func TestIndex_EqualsAScan(t *testing.T) {
	t.Parallel()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("PANGEA_INDEX_SEED"), "1"), 10, 64)
	noError(t, err)
	w := &indexedWorld{
		World: deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}}),
		t:     t, writes: newIndexInputs(seed), queries: newIndexInputs(seed), comparedItems: map[string]int{},
	}
	w.indexes = []oracleIndex{
		{"profiles", "profile", "a/", []string{"s", "n:number"}},
		{"prefs", "prefs", "a/", []string{"t", "n:number"}},
		{"counters", "counter", "a/", []string{"value:number"}},
		{"sets", "tags", "a/", []string{"tag"}},
		{"four_members", "profile", "", []string{"s", "t", "u", "v"}},
		{"nested_members", "profile", "", []string{"/S/b:bool", "/n:number"}},
		{"nested_fields", "prefs", "a*1", []string{"/S/b:bool", "/S/s"}},
		{"some_counters", "counter", "a/*é", []string{"value:number"}},
	}
	w.reloadUnderWrites()
	w.OK(t, "us", "POST", "/batch", w.writes.extremeLines()+largeRecordLines())
	w.checkConverged("the first writes")

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.OK(t, "eu", "POST", "/batch", `{"op":"tags.delete","key":"a/large"}
		{"op":"prefs.delete","key":"a/large"}
		{"op":"tags.add","key":"a/large","tag":"a999"}
		{"op":"prefs.patch","key":"a/large","value":{"n":2}}`)
	w.check("eu", "the deletion of large records")
	w.write()
	w.check("us", "writes in a partition")
	w.HealAll(t)
	w.checkConverged("the merge")

	w.Stop(t, "eu")
	w.DumpDatabase(t, "eu")
	w.Start(t, "eu")
	w.OK(t, "us", "POST", "/batch", numbered(1000, `{"op":"tags.add","key":"b","tag":"b%d"}`))
	w.OK(t, "us", "GET", "/tags/b?limit=0", "") // The region now maintains the size of this set, also in the steps of a build.
	w.indexes[0].fields, w.indexes[2].keys, w.indexes[3].keys = []string{"n:number"}, "", ""
	w.indexes[4] = oracleIndex{"four_fields", "prefs", "", []string{"s", "t", "u", "v"}}
	w.indexes = append(w.indexes, oracleIndex{"texts", "prefs", "", []string{"s"}}, oracleIndex{"some_sets", "tags", "*2", []string{"tag"}})
	w.reloadUnderWrites()
	w.checkConverged("changes of indexes")
	w.OK(t, "us", "DELETE", "/tags/b", "")

	erasure := erase(t, w.World, "us", `{"prefixes":["a/person/"],"keys":["a/2"]}`)
	w.write()
	w.check("us", "the start of an erasure")
	waitErasure(t, w.World, "us", erasure, "stage", "aging")
	w.checkConverged("an erasure")

	w.Stop(t, "eu")
	w.Restore(t, "eu")
	w.Start(t, "eu")
	w.WaitConverged(t)
	w.write()
	w.checkConverged("a restore")

	w.Destroy(t, "us")
	w.Start(t, "us")
	w.write()
	w.checkConverged("a snapshot")
	if n := metric(t, w.World, "us", `pangea_seed_joins_total{result="joined"}`); n == 0 {
		t.Error("us has installed no snapshot")
	}
	for name, n := range w.comparedItems {
		if n == 0 {
			t.Errorf("no query of %s had a result", name)
		}
	}
	t.Log("compared items:", w.comparedItems)
}

func (w *indexedWorld) reloadUnderWrites() {
	var lines []string
	for _, x := range w.indexes {
		lines = append(lines, x.yamlLine())
	}
	w.write()
	w.Topology = withIndexes(w.t, w.Topology, lines...)
	for _, name := range w.RegionNames() {
		w.ReloadTopology(w.t, name, w.Topology)
	}
	for _, name := range w.RegionNames() {
		w.write()
		waitIndexes(w.t, w.World, name, len(lines))
	}
}

// write sends random batches to the regions by turns. Only a write of an absent or erased record may be refused.
func (w *indexedWorld) write() {
	for _, name := range w.RegionNames() {
		w.RetryBatch(w.t, name, `{"op":"text.delete","key":"first"}`) // After a start, deletions wait for the peer's report.
	}
	for i := range 10 {
		lines := make([]string, 1+w.writes.IntN(30))
		for j := range lines {
			lines[j] = w.writes.line()
		}
		a := w.Do(w.t, w.RegionNames()[i%2], "POST", "/batch", strings.Join(lines, "\n"))
		for j, body := range strings.Split(strings.TrimSpace(a.Body), "\n") {
			r := regiontest.Response{Body: body}
			if r.Field("status") != "200" && r.Field("type") != "/problems/absent" && r.Field("type") != "/problems/erased" {
				w.t.Fatalf("%.300s gets %s", lines[j], body)
			}
		}
	}
}

func (w *indexedWorld) checkConverged(after string) {
	w.WaitConverged(w.t)
	for _, name := range w.RegionNames() {
		w.check(name, after)
	}
}

// check queries each index of a region. It tries again only if the records have changed during the queries.
func (w *indexedWorld) check(name, after string) {
	waitIndexes(w.t, w.World, name, len(w.indexes))
	for _, x := range w.indexes {
		prefix, _, _ := strings.Cut(x.keys, "*")
		list := "/" + x.class + "?prefix=" + prefix
		regiontest.Eventually(w.t, regiontest.Timeout, func() string {
			records, vector := w.readPages(name, list, 1000)
			problem := w.compareQueries(name, x, x.entries(records))
			if problem != "" {
				if again, now := w.readPages(name, list, 1000); now == vector && reflect.DeepEqual(again, records) {
					w.t.Fatalf("in %s after %s: %s", name, after, problem)
				}
			}
			return problem
		})
	}
}

// compareQueries reads the whole index and some random ranges, and returns the first difference from the oracle.
func (w *indexedWorld) compareQueries(name string, x oracleIndex, entries []oracleEntry) string {
	var q oracleQuery
	for range 5 {
		want, path := q.result(entries), "/index/"+x.name+"?"+q.rangeParameters()
		ordered := path + map[bool]string{true: "&order=desc"}[q.descending]
		got, _ := w.readPages(name, ordered, 1+len(want)/4+w.queries.IntN(3))
		if difference := firstItemDifference(got, want); difference != "" {
			return fmt.Sprintf("%.300s has %s", ordered, difference)
		}
		if count := w.OK(w.t, name, "GET", path+"&count=true", "").Field("count"); count != fmt.Sprint(len(want)) {
			return fmt.Sprintf("%.300s counts %s, want %d", path, count, len(want))
		}
		w.comparedItems[x.name] += len(want)
		q = w.queries.query(x, entries)
	}
	return ""
}

// readPages returns the items of all pages, and the version vector of the last.
func (w *indexedWorld) readPages(name, path string, limit int) (items []pageItem, vector string) {
	after := ""
	for range 2000 {
		var page struct {
			Items  []pageItem
			Next   string
			Vector string `json:"version_vector"`
		}
		noError(w.t, json.Unmarshal([]byte(w.OK(w.t, name, "GET", fmt.Sprint(path, "&limit=", limit, after), "").Body), &page))
		if len(page.Items) > limit {
			w.t.Fatalf("a page of %.300s has %d items, want at most %d", path, len(page.Items), limit)
		}
		if items = append(items, page.Items...); page.Next == "" {
			return items, page.Vector
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
	w.t.Fatalf("the pages of %.300s do not end", path)
	return nil, ""
}
