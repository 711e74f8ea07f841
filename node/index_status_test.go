package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The count covers all steps of a build, and survives a restart. It excludes deleted records and other suffixes.
func TestIndex_BuildCountsSkippedRecords(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse) // Tombstones now stay.
	unpacked := strings.ReplaceAll(numbered(500, `"f%d":1,`), "\n", "")
	for _, op := range []string{"profile.put", "prefs.patch"} {
		line := func(key, members string) string {
			return fmt.Sprintf(`{"op":%q,"key":%q,"value":{%s}}`, op, key, members)
		}
		w.RetryBatch(t, "us", numbered(450, line("p/a%d/other", `"x":1`))+numbered(300, line("p/b%d/s", `"o":{"on":"true"}`))+strings.Join([]string{
			line("p/missing/s", `"x":1`), line("p/missing-large/s", unpacked+`"x":1`), line("p/deleted/s", unpacked+`"x":1`),
			line("p/y/s", `"o":{"on":true}`), line("p/z/s", unpacked+`"o":{"on":false}`),
		}, "\n"))
	}
	w.RetryBatch(t, "us", `{"op":"profile.delete","key":"p/deleted/s"}
		{"op":"prefs.delete","key":"p/deleted/s"}
		{"op":"profile.put","key":"p/emptied/s","value":{}}
		{"op":"prefs.patch","key":"p/emptied/s","value":{"x":1}}
		{"op":"prefs.patch","key":"p/emptied/s","value":{"x":null}}`)
	const options = `, prefix: p/, suffix: /s, by: ["/o/on:bool"], pointers: true}`
	w.Topology = withIndexes(t, w.Topology, "profile: {class: profile"+options, "prefs: {class: prefs"+options)
	w.ReloadTopology(t, "us", w.Topology)
	waitIndexes(t, w, "us", 2)
	table := indexTableOf(t, w, "us", "prefs")
	w.HealAll(t)
	w.Stop(t, "us")
	w.Start(t, "us")
	if waitIndexes(t, w, "us", 2); indexTableOf(t, w, "us", "prefs") != table {
		t.Error("the restart has rebuilt the index")
	}
	for _, ix := range w.Status(t, "us").Indexes {
		if ix.Skipped != 303 || ix.Suffix != "/s" || !ix.Pointers {
			t.Errorf("got %+v, want 303 skipped records, the suffix and pointers", ix)
		}
		wantIndexKeys(t, w, "us", ix.Name, "p/z/s", "p/y/s")
		wantIndexKeys(t, w, "us", ix.Name+"?eq=true", "p/y/s")
		waitResponse(t, w, "us", "/index/"+ix.Name+"?eq=1", 400, "/o/on must be true or false")
	}
}

func TestIndex_WarnsWhileEmptyBesideRecords(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	waitWarnings := func(want ...string) {
		t.Helper()
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			got := w.Status(t, "us").Warnings
			if !slices.EqualFunc(got, want, func(p region.Problem, text string) bool { return strings.Contains(p.Detail, text) }) || strings.Contains(fmt.Sprint(got), mark) {
				return fmt.Sprintf("got the warnings %q, want %q without a key or value", got, want)
			}
			return ""
		})
	}
	w.ReloadTopology(t, "us", withIndexes(t, w.Topology,
		"a: {class: prefs, suffix: /s, by: [country, active]}", "b: {class: profile, by: [city]}", "c: {class: counter, suffix: /posts}",
		`filled: {class: prefs, by: ["active:bool"]}`, "unused: {class: prefs, prefix: none, by: [x]}"))
	waitIndexes(t, w, "us", 5)
	w.RetryBatch(t, "us", fmt.Sprintf(`{"op":"prefs.patch","key":"%[1]s/a","value":{"x":1}}
		{"op":"prefs.patch","key":"%[1]s/s","value":{"country":%[1]q,"active":true}}
		{"op":"profile.put","key":%[1]q,"value":{"town":%[1]q}}
		{"op":"counter.incr","key":"%[1]s/logins"}`, mark))
	waitWarnings(`"active" has the type bool`, `"city" is missing`, `does not end with "/posts"`)
	w.RetryBatch(t, "us", fmt.Sprintf(`{"op":"profile.delete","key":%[1]q}
		{"op":"counter.incr","key":"%[1]s/posts"}`, mark))
	waitWarnings("the index a is empty")
	w.ReloadTopology(t, "us", w.Topology)
	waitWarnings()
}
