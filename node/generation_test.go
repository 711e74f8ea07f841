package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The properties of expiry, by the numbers of docs/guarantees.md. us and eu are cut off from each other while both write.
func TestExpiry_AcrossACut(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	far, past := endIn(time.Hour), endIn(-time.Minute)
	renewed, both, reset := recordsOf(t, w, "us", "renewed"), recordsOf(t, w, "us", "both"), recordsOf(t, w, "us", "reset")
	for i := range renewed {
		renewed[i].write(1, "X-Expires", far)
		both[i].write(1, "X-Expires", far)
		reset[i].write(1, "X-Expires", far)
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for i := range renewed {
		renewed[i].write(1, "X-Expires", past)
		renewed[i].write(2)
		renewed[i].at("eu").write(4, "X-Expires", past) // 1 and 2: neither this write nor its later expiry is in the new record

		both[i].write(1, "X-Expires", past)
		both[i].write(2)
		both[i].at("eu").write(1, "X-Expires", endIn(-time.Second))
		both[i].at("eu").write(4, "X-Expires", far) // 1 and 2: two expiries end one record, and the new ones are one

		reset[i].at("eu").write(2)
		reset[i].delete() // 3
	}
	w.HealAll(t)
	w.WaitConverged(t)
	merged := map[string]string{"profile": "4", "prefs": "map[2:true 4:true]", "text": "42", "counter": "6", "tags": "[2 4]"}
	for i, r := range renewed {
		r.wantEverywhere(r.only(2))
		r.wantEnd("")
		both[i].wantEverywhere(merged[r.name])
		both[i].wantEnd(far)
		if r.merges() {
			reset[i].wantEverywhere(r.only(2))
			reset[i].wantEnd(far)
		}
	}
	balanced(t, w, "us")
	balanced(t, w, "eu")
}

// Property 4, however a record has become absent. In the end the garbage collector has removed the expiries that nobody replaced.
func TestExpiry_AnAbsentRecordHasNone(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	far := endIn(time.Hour)
	empty := map[string][3]string{"tags": {"POST", "/remove", `{"tag":"1"}`}, "text": {"POST", "/splice", `{"at":0,"delete":1}`}}
	nothing := map[string][3]string{"tags": empty["tags"], "text": {"POST", "/splice", `{"insert":""}`}, "prefs": {"PATCH", "", "{}"}}
	var absent []record
	for _, suffix := range []string{"", "-again"} {
		for i, r := range recordsOf(t, w, "us", "deleted"+suffix) {
			r.write(1, "X-Expires", far)
			responses := []regiontest.Response{r.delete()}
			absent = append(absent, r)
			if request, ok := empty[r.name]; ok {
				r = recordsOf(t, w, "us", "emptied"+suffix)[i]
				r.write(1, "X-Expires", far)
				responses, absent = append(responses, w.OK(t, "us", request[0], r.path()+request[1], request[2])), append(absent, r)
			}
			if request, ok := nothing[r.name]; ok {
				r = recordsOf(t, w, "us", "missing"+suffix)[i]
				responses, absent = append(responses, w.OK(t, "us", request[0], r.path()+request[1], request[2], "X-Expires", far)), append(absent, r)
			}
			for _, a := range responses {
				if got := a.Header.Get("X-Expires"); got != "" {
					t.Errorf("%s: a write that leaves the record absent shows the expiry %s", r, got)
				}
			}
		}
	}
	for _, r := range absent {
		read := w.Do(t, "us", "GET", r.path(), "").Header.Get("X-Expires")
		if line := r.lines("/read", fmt.Sprintf(`{"class":%q,"key":%q}`, r.name, r.key))[0]; read+line.Expires != "" {
			t.Errorf("%s is absent, and shows the expiries %q and %q", r, read, line.Expires)
		}
		if strings.HasSuffix(r.key, "-again") {
			r.write(2)
			r.wantEnd("")
		}
	}
	counter, once := recordsOf(t, w, "us", "replayed")[3], []string{"X-Expires", far, "Idempotency-Key", "once"}
	counter.write(1, once...)
	counter.delete()
	if got := counter.write(1, once...).Header.Get("X-Expires"); got != "" {
		t.Errorf("the replay of a write to a deleted counter shows the expiry %s", got)
	}
	for _, name := range w.RegionNames() {
		waitForRows(t, w, name, "life where part in ('expires', 'emptied') and value is not null")
	}
}

func waitForRows(t *testing.T, w *regiontest.World, name, from string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := w.QueryInt(t, name, "select count(*) from "+from); n > 0 {
			return fmt.Sprintf("%s has %d rows in %s", name, n, from)
		}
		return ""
	})
}

// The deletion of wide prefs and texts hides their rows, and the garbage collector drops them. A trigger refuses each transaction that
// drops rows of the old records, until the test has read all that could show them.
func TestDeletion_HidesWideRecords(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) { c.Writer.MaxRowsDroppedPerTx = 4 }})
	records := recordsOf(t, w, "us", "wide")[1:3]
	prefs := records[0]
	waitForPacking(t, w)
	w.OK(t, "us", "PATCH", "/prefs/wide", `{"large":`+tooLargeToPack+`}`)
	for n := range 30 {
		w.OK(t, "us", "POST", "/batch", prefs.lineOf(100+n, "")+`{"op":"text.splice","key":"wide","at":0,"insert":"x"}`)
	}
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		w.Exec(t, name, w.DatabaseName(name), `create function keep() returns trigger language plpgsql as $$ begin raise exception 'kept'; end $$;
			create trigger keep before delete on prefs_field for each row execute function keep();
			create trigger keep before delete on text_run for each row when (old.value = 'x') execute function keep()`)
	}
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	prefs.at("eu").write(7)
	for _, r := range records {
		r.delete()
		r.want("")
		r.wantProblem(r.try(1, "If-Match", "*"), 412, "gone")
		r.write(2)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if status := w.OK(t, "us", "GET", "/status", "").Body; !strings.Contains(status, "ERROR: kept") {
			return "the status does not name the error of the garbage collector: " + status
		}
		return ""
	})
	for range 50 { // The failures of the garbage collector refuse no write.
		w.OK(t, "us", "POST", "/counter/other/incr", "")
	}
	w.HealAll(t)
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(2))
	}
	for _, name := range w.RegionNames() {
		shown := w.QueryInt(t, name, `select (select count(*) from report.prefs where value = '{"2":true}') + (select count(*) from report.text where value = '2') +
			(select count(*) from text_value where value = '2')`)
		if hidden := w.QueryInt(t, name, "select least((select count(*) from prefs), (select count(*) from text_run))"); shown != 3 || hidden < 30 {
			t.Errorf("%s: %d of 3 views show the new records, beside %d rows", name, shown, hidden)
		}
		if d := w.Digest(t, name).Classes["prefs"]; d.Rows != 1 {
			t.Errorf("the digest of %s has %d rows of prefs", name, d.Rows)
		}
	}
	for _, name := range w.RegionNames() {
		w.Exec(t, name, w.DatabaseName(name), "drop function keep cascade")
		waitForRows(t, w, name, "(select from prefs where field <> '2' union all select from text_run where value = 'x' union all select from life where part like 'cleared:%') hidden")
		balanced(t, w, name)
	}
	for _, r := range records {
		r.wantEverywhere(r.only(2))
	}
	if conflicts := w.OK(t, "eu", "GET", "/conflicts", "").Body; !strings.Contains(conflicts, `"value":{"7":true}`) {
		t.Errorf("the write that lost to the deletion is not listed: %s", conflicts)
	}
}

// A deletion that may have to spare writes of a restored region still hides all other rows, in its own region and in the peer. A trigger
// refuses each transaction that would drop them.
func TestDeletion_HidesWideRecordsBesideAnUnsyncedEpoch(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{AdjustConfig: func(c *node.Config) { c.Writer.MaxRowsDroppedPerTx = 4 }})
	waitForPacking(t, w)
	for _, key := range []string{"wide", "own"} {
		w.OK(t, "us", "PATCH", "/prefs/"+key, `{"a":0,"b":0,"c":0,"d":0,"e":0,"f":0,"g":0,"h":`+tooLargeToPack+`}`, "X-Ack", "all")
	}
	w.WaitConverged(t)
	for _, pair := range [][2]string{{"us", "eu"}, {"us", "ap"}, {"eu", "ap"}} {
		w.CutLink(t, pair[0], pair[1], links.BothWays, links.Refuse)
	}
	w.Stop(t, "eu")
	w.RemoveStream(t, "eu")
	for _, name := range w.RegionNames() {
		w.Exec(t, name, w.DatabaseName(name), `create function keep() returns trigger language plpgsql as $$ begin raise exception 'kept'; end $$;
			create trigger keep before delete on prefs_field for each row when (old.field = 'h') execute function keep()`)
	}
	w.Start(t, "eu")
	w.OK(t, "eu", "PATCH", "/prefs/wide", `{"before":1}`)
	w.OK(t, "us", "DELETE", "/prefs/wide", "")
	w.OK(t, "eu", "PATCH", "/prefs/wide", `{"spared":true,"shadow":true}`)
	w.OK(t, "ap", "PATCH", "/prefs/wide", `{"shadow":false}`) // It wins until the deletion takes it.
	w.Heal(t, "eu", "ap")
	for _, name := range []string{"eu", "ap"} {
		waitCount(t, w, name, "select count(*) from life where part = 'shadow:shadow'", 1)
	}
	w.HealAll(t)
	w.WaitConverged(t)
	w.OK(t, "eu", "DELETE", "/prefs/own", "")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if body := w.OK(t, name, "GET", "/prefs/wide", "").Body; !strings.Contains(body, `"value":{"shadow":true,"spared":true}`) {
			t.Errorf("%s shows %s, want only the later fields of eu", name, body)
		}
		w.Exec(t, name, w.DatabaseName(name), "drop function keep cascade")
		waitForRows(t, w, name, "prefs where field not in ('shadow', 'spared') and value is not null")
		balanced(t, w, name)
	}
}

// An edit of a version from before a deletion gets 409, also when the tombstone is collected. Other empty texts can still be edited.
func TestText_AnEditFromBeforeADeletionIsOutdated(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us"}})
	w.OK(t, "us", "POST", "/text/gone/splice", `{"insert":"hello"}`)
	seen := w.OK(t, "us", "POST", "/text/note/splice", `{"insert":"hello"}`).Field("version_vector")
	w.OK(t, "us", "POST", "/batch", `{"op":"text.delete","key":"gone"}`+"\n"+`{"op":"text.delete","key":"note"}`+"\n"+`{"op":"text.splice","key":"note","insert":"new"}`)
	wantOutdated := func(when string) {
		for _, key := range []string{"note", "gone"} {
			for _, edit := range []string{`"at":1,"delete":2`, `"insert":"!"`} {
				if a := w.Do(t, "us", "POST", "/text/"+key+"/splice", `{`+edit+`,"seen":"`+seen+`"}`); a.Status != 409 {
					t.Errorf("%s, %s of %s: %d %s", when, edit, key, a.Status, a.Body)
				}
			}
		}
	}
	wantOutdated("at once")
	waitForRows(t, w, "us", "life")
	wantOutdated("without the tombstone")
	w.OK(t, "us", "POST", "/text/other/splice", `{"insert":"first","seen":"`+seen+`"}`)
	w.Stop(t, "us")
	w.StartAll(t)
	wantOutdated("after a restart")
}
