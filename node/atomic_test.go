package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

const atomicBatch = "/batch?atomic=true"

func TestAtomic_AllLinesOrNone(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu", "pipl:": "ap"}})
	waitAgreed(t, w, w.Topology.Handles)
	for name, test := range map[string]func(*testing.T, *regiontest.World){
		"of each class": writeAllOrNone, "beside other writes": refuseBesideOthers, "limits": keepLimits, "once": replayBatch,
		"refused by the database": refuseByDatabase, "pinned": writeAtHome, "bad requests": refuseBadBatches,
		"sign-up": signUp, "crossing": crossBatches, "many names": claimManyNames, "once with names": replayBatchWithNames,
	} {
		t.Run(name, func(t *testing.T) { test(t, w) })
	}
}

// wantRefusal checks the status, the name and the line of a problem; line 0 is none.
func wantRefusal(t *testing.T, a regiontest.Response, status int, name string, line int) {
	t.Helper()
	if want := strings.TrimPrefix(fmt.Sprint(line), "0"); a.Status != status || a.Field("type") != "/problems/"+name || a.Field("line") != want {
		t.Errorf("got %d %.300s, want %d %s of line %d", a.Status, a.Body, status, name, line)
	}
}

const goneLine = `{"op":"profile.put","key":"never written","value":1,"if_match":"*","id":"last"}` + "\n"

func writeAllOrNone(t *testing.T, w *regiontest.World) {
	records, first, second := recordsOf(t, w, "us", "all"), "", ""
	for _, r := range records {
		first, second = first+r.lineOf(1, ""), second+r.lineOf(2, `,"expires":"2999-01-01T00:00:00Z"`)+r.deletionLine("")+"\n"+r.lineOf(3, "")
	}
	w.OK(t, "us", "POST", atomicBatch, first)
	refused := w.Do(t, "us", "POST", atomicBatch, second+goneLine)
	if wantRefusal(t, refused, 412, "gone", 3*len(records)+1); refused.Field("id") != "last" {
		t.Errorf("the id of the line is missing: %s", refused.Body)
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(1))
	}
	if a := w.OK(t, "us", "POST", atomicBatch, second); strings.Count(a.Body, `"status":200`) != 3*len(records) || strings.Count(a.Body, `"value":3,`) != 2 {
		t.Errorf("want a line for each, and the counter at 3 twice: %s", a.Body)
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(3))
	}
}

// refuseBesideOthers sends so many batches at once that refused ones share entries with others.
func refuseBesideOthers(t *testing.T, w *regiontest.World) {
	const each = 100
	lines := `{"op":"counter.incr","key":"beside"}` + "\n" + `{"op":"text.splice","key":"beside","insert":"x"}` + "\n"
	var all sync.WaitGroup
	for range each {
		all.Go(func() { w.OK(t, "us", "POST", atomicBatch, lines) })
		all.Go(func() { wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, lines+goneLine), 412, "gone", 3) })
	}
	all.Wait()
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if n, text := counter(t, w, name, "beside"), w.OK(t, name, "GET", "/text/beside", "").Field("text"); n != each || len(text) != each {
			t.Errorf("%s counts %d and has %d characters, want %d", name, n, len(text), each)
		}
		balanced(t, w, name)
	}
}

func numbered(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format+"\n", i)
	}
	return b.String()
}

func keepLimits(t *testing.T, w *regiontest.World) {
	puts := func(lines, bytes int, prefix string) string {
		return numbered(lines, `{"op":"profile.put","key":"`+prefix+`:%d","value":"`+strings.Repeat("v", bytes)+`"}`)
	}
	w.OK(t, "us", "POST", atomicBatch, puts(region.MaxBatchWrites, 200, "fits"))
	for _, lines := range []string{puts(region.MaxBatchWrites+1, 1, "no"), puts(region.MaxBatchWrites, 250, "no"), puts(9, 60_000, "no")} {
		wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, lines), 413, "too-large", 0)
	}
	w.WaitConverged(t)
	const count = "select count(%s) from profile where key like '%s:%%'"
	rows, entries := w.QueryInt(t, "eu", fmt.Sprintf(count, "*", "fits")), w.QueryInt(t, "eu", fmt.Sprintf(count, "distinct seq", "fits"))
	if refused := w.QueryInt(t, "eu", fmt.Sprintf(count, "*", "no")); rows != region.MaxBatchWrites || entries != 1 || refused != 0 {
		t.Errorf("eu has %d rows of %d entries, and %d of refused batches", rows, entries, refused)
	}
}

func replayBatch(t *testing.T, w *regiontest.World) {
	lines := `{"op":"counter.incr","key":"replay","by":2}` + "\n" + `{"op":"tags.add","key":"replay","tag":"a,b"}` + "\n" + `{"op":"counter.incr","key":"replay"}`
	first := w.OK(t, "us", "POST", atomicBatch, lines, "Idempotency-Key", "k")
	again := w.OK(t, "us", "POST", "/batch?atomic=1", lines, "Idempotency-Key", "k")
	if again.Header.Get("Idempotency-Replayed") != "true" || strings.ReplaceAll(again.Body, `,"replayed":true`, "") != first.Body || counter(t, w, "us", "replay") != 3 {
		t.Errorf("got %s, and then %s", first.Body, again.Body)
	}
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, lines+"\n"+lines, "Idempotency-Key", "k"), 422, "idempotency-key-reused", 0)
}

// refuseByDatabase has the writer repeat a group write by write.
func refuseByDatabase(t *testing.T, w *regiontest.World) {
	w.Exec(t, "us", w.DatabaseName("us"), "alter table profile add constraint picky check (key <> 'unwanted')")
	a := w.Do(t, "us", "POST", atomicBatch, `{"op":"counter.incr","key":"picky"}`+"\n"+`{"op":"profile.put","key":"unwanted","value":1}`)
	if wantRefusal(t, a, 422, "rejected", 0); counter(t, w, "us", "picky") != 0 {
		t.Error("the first line stands")
	}
}

func writeAtHome(t *testing.T, w *regiontest.World) {
	lines := claimLine("gdpr:name", "u") + accountLine("gdpr:u") + accountLine("anywhere")
	a := w.Do(t, "us", "POST", atomicBatch, lines)
	if wantRefusal(t, a, 421, "pinned", 2); a.Field("home") != "eu" {
		t.Errorf("got %s, want the home", a.Body)
	}
	wantRefusal(t, w.Do(t, "eu", "POST", atomicBatch, lines+accountLine("pipl:u")), 422, "impossible", 4)
	w.RetryBatch(t, "eu", accountLine("gdpr:first"))
	w.OK(t, "eu", "POST", atomicBatch, lines)
	w.WaitConverged(t)
	wantHolder(t, w, "gdpr:name", "u")
	if n := w.QueryInt(t, "us", "select count(*) from profile where key in ('gdpr:u', 'anywhere')"); n != 1 {
		t.Errorf("us has %d of the two records, want the one that is not pinned", n)
	}
}

func refuseBadBatches(t *testing.T, w *regiontest.World) {
	good := `{"op":"counter.incr","key":"bad"}` + "\n"
	for _, query := range []string{"atomic", "atomic=yes", "Atomic=true", "atomic=true&atomic=false"} {
		wantRefusal(t, w.Do(t, "us", "POST", "/batch?"+query, good), 400, "malformed", 0)
	}
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, good+"{"), 400, "malformed", 2)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, good+`{"op":"handle.put","key":"bad"}`), 422, "impossible", 2)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, good+`{"op":"handle.put","key":"bad","claimant":"u","expires":"never"}`), 400, "malformed", 2)
	if a := w.OK(t, "us", "POST", "/batch?atomic=false", claimLine("plain", "u")); !strings.Contains(a.Body, `"status":201`) {
		t.Errorf("a handle in a plain batch: %s", a.Body)
	}
	if wantHolder(t, w, "bad", ""); counter(t, w, "us", "bad") != 0 {
		t.Error("a line stands")
	}
}
