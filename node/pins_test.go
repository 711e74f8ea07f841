package node_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

const mark = "MARIE-CURIE"

// Keys that are pinned to eu are written there and nowhere else: no table, file or response of another region has a byte of them,
// not even after a region has joined eu's snapshot (I11). The same search finds them in eu.
func TestPins_NothingLeavesTheHome(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	key := "gdpr:" + mark
	writes := map[string]string{
		"PUT /profile/" + key:            `"` + mark + `"`,
		"POST /counter/" + key + "/incr": `{"by":7}`,
		"POST /tags/" + key + "/add":     `{"tag":"` + mark + `"}`,
		"PATCH /prefs/" + key:            `{"` + mark + `":"` + mark + `"}`,
		"POST /text/" + key + "/splice":  `{"insert":"` + mark + `"}`,
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/counter/"+key+"/incr", ""); a.Status != 200 {
			return a.Body
		}
		return ""
	})
	for route, body := range writes {
		method, path, _ := strings.Cut(route, " ")
		w.OK(t, "eu", method, path, body)
		for _, name := range []string{"us", "ap"} {
			if a := w.Do(t, name, method, path, body); a.Status != 421 || a.Field("home") != "eu" || strings.Contains(a.Body, mark) {
				t.Errorf("%s at %s: %d %s", route, name, a.Status, a.Body)
			}
		}
		if a := w.Do(t, "eu", method, path, body, "X-Ack", "peer"); a.Status != 422 {
			t.Errorf("%s with X-Ack: peer: %d %s", route, a.Status, a.Body)
		}
	}
	w.OK(t, "eu", "GET", "/profile/"+key, "", "X-Ack", "peer") // which is about writes
	line := fmt.Sprintf(`{"op":"profile.put","key":%q,"value":1}`, key)
	if a := w.Do(t, "us", "POST", "/batch", line); !strings.Contains(a.Body, `"home":"eu"`) {
		t.Errorf("a line of a batch at us: %s", a.Body)
	}
	w.OK(t, "eu", "PUT", "/profile/shared", "1", "X-Ack", "all")
	w.WaitConverged(t)
	w.Destroy(t, "ap")
	w.StartWithoutWaiting(t, "ap")
	w.WaitReady(t, "ap")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		balanced(t, w, name)
		if n := marks(t, w, name); (n > 0) != (name == "eu") {
			t.Errorf("%s has the mark in %d places", name, n)
		}
	}
}

// marks counts the tables and files of a region that have the mark.
func marks(t *testing.T, w *regiontest.World, name string) (n int) {
	t.Helper()
	n = int(w.QueryInt(t, name, `select count(*) from pg_class c cross join lateral (
		select query_to_xml(format('select * from %s', c.oid::regclass), false, true, '')::text as content) t
		where relkind = 'r' and relnamespace = 'public'::regnamespace and content like '%`+mark+`%'`))
	n += int(w.QueryInt(t, name, "select count(*) from entry where position('"+mark+"'::bytea in payload) > 0"))
	err := filepath.WalkDir(w.Config(name).StoreDir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte(mark)) {
			n++
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// What was written to such keys after a backup is gone with the database, and the ledger says so. An edit of a text that is gone
// removes nothing from the one that is back.
func TestPins_ARestoredHomeRecordsWhatIsLost(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	add := func(want string) string {
		if a := w.Do(t, "eu", "POST", "/counter/gdpr:a/incr", ""); a.Status != 200 || a.Field("value") != want {
			return a.Body
		}
		return ""
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string { return add("1") })
	edit := func(body string) regiontest.Response { return w.Do(t, "eu", "POST", "/text/gdpr:a/splice", body) }
	edit(splice("keep this. not that."))
	w.Stop(t, "eu")
	w.DumpDatabase(t, "eu")
	w.Start(t, "eu")
	screen := edit(`{"at":0,"delete":11}`)
	for _, want := range []string{"2", "3"} {
		if got := add(want); got != "" {
			t.Fatal(got)
		}
	}
	w.OK(t, "eu", "POST", "/counter/shared/incr", "", "X-Ack", "all")
	w.Stop(t, "eu")
	w.Restore(t, "eu")
	w.Start(t, "eu")
	w.WaitConverged(t)
	replace := func(read regiontest.Response) regiontest.Response {
		return edit(fmt.Sprintf(`{"at":0,"delete":4,"seen":%q}`, read.Field("version_vector")))
	}
	now := replace(screen)
	if now.Status != 409 || now.Field("text") != "keep this. not that." {
		t.Errorf("an edit of a text that is lost: %d %s", now.Status, now.Body)
	}
	if now = replace(now); now.Field("text") != " this. not that." {
		t.Errorf("an edit of the text that there is: %d %s", now.Status, now.Body)
	}
	if got := add("2"); got != "" {
		t.Errorf("after the restore: %s", got)
	}
	balanced(t, w, "eu")
	lost := int64(0)
	for _, row := range w.Ledger(t, "eu") {
		lost += row.Lost
	}
	if lost != 3 {
		t.Errorf("%d events are recorded as lost, want 3", lost)
	}
}

// A prefix that cannot be pinned is no reason for a router to take its clients elsewhere.
func TestPins_WhatIsNotPinnedMovesNobody(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.OK(t, "us", "POST", "/counter/used:a/incr", "")
	pinned := *w.Topology
	pinned.Pins = region.Pins{"used:": "us"}
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, &pinned)
	}
	base := route(t, &pinned)
	for range 3 {
		resp, err := http.Post(base+"/counter/used:a/incr", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != 503 {
			t.Errorf("a key that cannot be pinned: %d", resp.StatusCode)
		}
		post(t, base+"/counter/a/incr", "us")
	}
}
