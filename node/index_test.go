package node_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withIndexes returns a copy of topo with the given lines as its section "indexes".
func withIndexes(t *testing.T, topo *topology.Topology, lines ...string) *topology.Topology {
	t.Helper()
	changed := *topo
	changed.Indexes = nil
	noError(t, yaml.Unmarshal([]byte(strings.Join(lines, "\n")), &changed.Indexes))
	return &changed
}

// waitIndexes waits until a region has n indexes, all of which are ready.
func waitIndexes(t *testing.T, w *regiontest.World, name string, n int) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		all := w.Status(t, name).Indexes
		if len(all) != n || slices.ContainsFunc(all, func(s region.IndexStatus) bool { return s.State != region.IndexReady }) {
			return fmt.Sprintf("%s has the indexes %+v, want %d that are ready", name, all, n)
		}
		return ""
	})
}

// indexTableOf returns the newest table of an index. Each build has a new one.
func indexTableOf(t *testing.T, w *regiontest.World, name, index string) string {
	t.Helper()
	return fmt.Sprint("index_entries_", w.QueryInt(t, name,
		"select max((i->>'id')::bigint) from index_catalog, json_array_elements(indexes) i where i->>'name' = $1", index))
}

func wantIndexKeys(t *testing.T, w *regiontest.World, name, query string, want ...string) regiontest.Response {
	t.Helper()
	a := w.OK(t, name, "GET", "/index/"+query, "")
	var page struct{ Items []pageItem }
	noError(t, json.Unmarshal([]byte(a.Body), &page))
	if !slices.EqualFunc(page.Items, want, func(i pageItem, key string) bool { return i.Key == key }) {
		t.Errorf("%s in %s is %s, want the keys %q", query, name, a.Body, want)
	}
	return a
}

// markedEntries counts the rows of an index's table that have the mark in a key, tag or value.
func markedEntries(t *testing.T, w *regiontest.World, name, table string) int64 {
	t.Helper()
	encoded := strings.Map(func(r rune) rune { return r + 1 }, mark)
	return w.QueryInt(t, name, "select count(*) from "+table+" where strpos(key || tag, $1) > 0 or position($2::bytea in sort_key) > 0", mark, []byte(encoded))
}

// When an erasure is done, neither the entries, the catalog nor Postgres's statistics have the person (I17).
func TestIndex_ErasureLeavesNothing(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) { own.change(c); hasty(c) }})
	for _, person := range [][2]string{{"person/4/", mark}, {"person/42/", "other"}} {
		w.OK(t, "us", "POST", "/batch", fmt.Sprintf(`{"op":"profile.put","key":"%[1]sother","value":{"name":%[2]q}}
			{"op":"prefs.patch","key":"%[1]sother","value":{"name":%[2]q}}
			{"op":"tags.add","key":"%[1]sother","tag":%[2]q}
			{"op":"counter.incr","key":"%[1]s%[2]s"}`, person[0], person[1]))
	}
	// The build needs several steps for this set, so its position in the catalog has the mark for a while.
	w.OK(t, "eu", "POST", "/batch", numbered(600, `{"op":"tags.add","key":"person/4/large","tag":"`+mark+`%d"}`))
	w.WaitConverged(t)
	indexes := []string{"profile", "prefs", "tags", "counter"}
	for _, name := range w.RegionNames() {
		own[name] = withIndexes(t, w.Config(name).Topology,
			"profile: {class: profile, by: [name]}", "prefs: {class: prefs, by: [name]}", "tags: {class: tags}", "counter: {class: counter}")
		w.ReloadTopology(t, name, own[name])
		waitIndexes(t, w, name, len(indexes))
		for _, index := range indexes {
			table := indexTableOf(t, w, name, index)
			w.Exec(t, name, w.DatabaseName(name), "analyze index_catalog, "+table)
			if markedEntries(t, w, name, table) == 0 {
				t.Fatalf("the index %s of %s lacks the person before the erasure", index, name)
			}
		}
	}

	endDump := leaveUnfinishedBuild(t, w, "us", "person/4/other")
	erasure := erase(t, w, "us", `{"prefixes":["person/4/"]}`)
	waitErasureBlockedByIndex(t, w, "us", erasure)
	endDump()
	waitErasure(t, w, "us", erasure, "status", "done")
	for _, name := range w.RegionNames() {
		for _, index := range indexes {
			if n := markedEntries(t, w, name, indexTableOf(t, w, name, index)); n > 0 {
				t.Errorf("the index %s of %s has %d entries of the person", index, name, n)
			}
			wantIndexKeys(t, w, name, index, "person/42/other")
		}
		for rows, want := range map[string]int{
			"pg_tables where tablename ^@ 'index_entries_'":                    len(indexes),
			"pg_stats where tablename ^@ 'index_entries_'":                     0,
			"pg_stats s where tablename ^@ 'index_' and s::text ~ 'person/4/'": 0,
			"index_catalog c where c::text ~ 'person/4/|" + mark + "'":         0,
		} {
			if n := w.QueryInt(t, name, "select count(*) from "+rows); int(n) != want {
				t.Errorf("%s has %d rows in %s, want %d", name, n, rows, want)
			}
		}
	}
}

const indexByName = "people: {class: profile, by: [name]}"

func TestIndex_IsLocalToItsRegion(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU(), ManualStart: true, AdjustConfig: own.change})
	own["us"], own["eu"] = withIndexes(t, w.Topology, indexByName), withIndexes(t, w.Topology, indexByName, "top: {class: counter}")
	w.StartAll(t)
	waitIndexes(t, w, "us", 1)
	waitIndexes(t, w, "eu", 2)
	w.RetryBatch(t, "eu", `{"op":"profile.put","key":"gdpr:a","value":{"name":"`+mark+`"}}
		{"op":"profile.put","key":"b","value":{"name":"bo"}}`)
	w.WaitConverged(t)

	t.Run("a pinned record is indexed at home only", func(t *testing.T) {
		wantIndexKeys(t, w, "eu", "people", "gdpr:a", "b")
		if a := wantIndexKeys(t, w, "us", "people", "b"); a.Field("pinned") != "map[gdpr::eu]" {
			t.Errorf("us does not say what it leaves out: %s", a.Body)
		}
		for name, want := range map[string]int64{"us": 0, "eu": 1} {
			if n := markedEntries(t, w, name, indexTableOf(t, w, name, "people")); n != want {
				t.Errorf("%s has %d entries of the pinned record, want %d", name, n, want)
			}
		}
	})
	t.Run("differing indexes do not stop handles", func(t *testing.T) {
		for i, name := range w.RegionNames() {
			for _, owner := range w.RegionNames() {
				regiontest.Eventually(t, regiontest.Timeout, func() string { return claimed(t, w, name, "/handle/"+handleOf(w, owner, i+1), "user:1") })
			}
		}
	})
	t.Run("only the commit of an older build causes a rebuild", func(t *testing.T) { rebuildAfterOlderBuild(t, w) })
	t.Run("a locked obsolete index stops nothing", func(t *testing.T) { replaceLockedIndex(t, w) })
}

func rebuildAfterOlderBuild(t *testing.T, w *regiontest.World) {
	first := indexTableOf(t, w, "us", "people")
	for range 2 { // The second restart follows a session without writes.
		w.Stop(t, "us")
		w.Start(t, "us")
		wantIndexKeys(t, w, "us", "people?eq=bo", "b")
		if now := indexTableOf(t, w, "us", "people"); now != first {
			t.Fatalf("a restart has replaced %s with %s", first, now)
		}
	}

	w.Stop(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), `update profile set value = '{"name":"cy"}' where key = 'b';
		update log_head set writer = gen_random_uuid(), cycle = cycle + 1`)
	w.Start(t, "us")
	if a := w.Do(t, "us", "GET", "/index/people?eq=bo", ""); a.Field("type") != "/problems/index-building" && a.Field("items") != "[]" {
		t.Errorf("the stale index is served: %s", a.Body)
	}
	waitIndexes(t, w, "us", 1)
	wantIndexKeys(t, w, "us", "people?eq=bo")
	wantIndexKeys(t, w, "us", "people?eq=cy", "b")
	waitCount(t, w, "us", "select count(to_regclass('"+first+"'))", 0)
}

// replaceLockedIndex changes an index whose table has the lock that pg_dump takes.
func replaceLockedIndex(t *testing.T, w *regiontest.World) {
	old := indexTableOf(t, w, "us", "people")
	release := w.LockTableForReading(t, "us", old)
	w.OK(t, "us", "PUT", "/profile/c", `{"name":"al","age":30}`)
	w.ReloadTopology(t, "us", withIndexes(t, w.Topology, `people: {class: profile, by: ["age:number"]}`))
	waitJob(t, w, "us", "obsolete_indexes", "locked")
	regiontest.Consistently(t, 2*time.Second, func() string { // The region tries to drop the table each second.
		w.OK(t, "us", "PUT", "/profile/d", fmt.Sprintf(`{"name":"%d","age":4}`, time.Now().UnixNano()))
		return ""
	})
	waitResponse(t, w, "us", "/index/people", 200, "")
	wantIndexKeys(t, w, "us", "people", "d", "c")
	release()
	waitIndexes(t, w, "us", 1)
	waitCount(t, w, "us", "select count(to_regclass('"+old+"'))", 0)
}

// Records that a region stored before their prefix was pinned elsewhere are in no page, cursor or count.
func TestIndex_SkipsRecordsPinnedSince(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	for n := range 5 { // One query of Postgres skips 10,000 entries.
		w.OK(t, "us", "POST", "/batch", numbered(5000, fmt.Sprintf(`{"op":"tags.add","key":"gdpr:é%d/%%d","tag":"t"}`, n)))
	}
	for _, key := range []string{"a", "gdpr:", "z"} {
		w.OK(t, "us", "POST", "/tags/"+key+"/add", `{"tag":"t"}`)
	}
	w.WaitConverged(t)
	changed := withIndexes(t, withPins(w, region.Pins{"gdpr:é": "eu", "z": "us"}, nil), "sets: {class: tags}")
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, changed)
	}
	for name, want := range map[string]string{"us": "3", "eu": "25002"} {
		waitIndexes(t, w, name, 1)
		if got := w.OK(t, name, "GET", "/index/sets?count=true", "").Field("count"); got != want {
			t.Errorf("%s counts %s, want %s", name, got, want)
		}
	}
	for query, pages := range map[string][][]string{"limit=1": {{"a"}, {"gdpr:"}, {"z"}}, "order=desc": {{"z"}, {"gdpr:", "a"}}} {
		var page struct{ Next string }
		for i, keys := range pages {
			a := wantIndexKeys(t, w, "us", "sets?"+query+"&after="+page.Next, keys...)
			page.Next = ""
			noError(t, json.Unmarshal([]byte(a.Body), &page))
			if key := changed.Indexes[0].CursorKey(page.Next); (key == keys[len(keys)-1]) != (i < len(pages)-1) {
				t.Errorf("page %d of %s has a cursor at %q", i, query, key)
			}
		}
	}
	if a := wantIndexKeys(t, w, "us", "sets?order=desc&limit=1", "z"); a.Field("next_region") != "us" {
		t.Errorf("a cursor at a pinned key does not name its region: %s", a.Body)
	}
}
