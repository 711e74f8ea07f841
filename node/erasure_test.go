package node_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// hasty makes a region purge entries and idempotency keys after a few seconds.
func hasty(c *node.Config) {
	c.MonitorInterval = 100 * time.Millisecond
	limit(c, func(r *topology.Retention) { r.LogAge, r.IdempotencyKeyTTL = 5*time.Second, 2*time.Second })
}

// enrol writes records of every class under a prefix. Keys and values have a word.
func enrol(t *testing.T, w *regiontest.World, name, prefix, word string) {
	t.Helper()
	key := url.PathEscape(prefix + word)
	w.OK(t, name, "PUT", "/profile/"+key, fmt.Sprintf(`"%s of %s"`, word, name), "X-Expires", "2999-01-01T00:00:00Z")
	w.OK(t, name, "POST", "/counter/"+key+"/incr", "")
	w.OK(t, name, "POST", "/tags/"+key+"/add", fmt.Sprintf(`{"tag":%q}`, word+name))
	w.OK(t, name, "PATCH", "/prefs/"+key, fmt.Sprintf(`{%q:1,"both":%q}`, word+name, word))
	w.OK(t, name, "POST", "/text/"+key+"/splice", fmt.Sprintf(`{"insert":%q}`, word))
}

func erase(t *testing.T, w *regiontest.World, name, subject string) (path string) {
	t.Helper()
	a := w.Do(t, name, "POST", "/erasures", subject)
	if a.Status != 202 || a.Header.Get("Location") != "/erasures/"+a.Field("id") {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	return a.Header.Get("Location")
}

func waitErasure(t *testing.T, w *regiontest.World, name, path, field, want string) {
	t.Helper()
	regiontest.Eventually(t, 2*regiontest.Timeout, func() string {
		if a := w.Do(t, name, "GET", path, ""); a.Field(field) != want {
			return fmt.Sprintf("%s says %s, want %s %s", name, a.Body, field, want)
		}
		return ""
	})
}

func wantMarks(t *testing.T, w *regiontest.World, in ...string) {
	t.Helper()
	for _, name := range w.RegionNames() {
		if n := marks(t, w, name); (n > 0) != strings.Contains(strings.Join(in, " "), name) {
			t.Errorf("%s has the mark in %d places", name, n)
		}
	}
}

// An erasure waits for a region that is cut off, takes what that has written meanwhile, and is done when no table, file or response
// has the person (I17). A copy from before loses the person again, and its conflicts.
func TestErasure_LeavesNothing(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{AdjustConfig: hasty})
	cutOff := func(name string) {
		for _, other := range []string{"us", "eu"} {
			w.CutLink(t, name, other, links.BothWays, links.Refuse)
		}
	}
	claimOrRelease := func(name, method, handle, claimant string, header ...string) {
		query, body := "", fmt.Sprintf(`{"claimant":%q}`, claimant)
		if method == "DELETE" {
			query, body = "?claimant="+claimant, ""
		}
		w.OK(t, name, method, "/handle/"+url.PathEscape(handle)+query, body, append(header, "Prefer", "wait=30")...)
	}
	claimOrRelease("us", "PUT", mark, "person/4", "Idempotency-Key", "k")
	claimOrRelease("eu", "PUT", "person/4/"+mark, "x")
	claimOrRelease("ap", "PUT", "former-"+mark, "person/4/"+mark)
	claimOrRelease("ap", "DELETE", "former-"+mark, "person/4/"+mark)
	claimOrRelease("us", "PUT", "other", "person/42")
	w.OK(t, "us", "PUT", "/profile/cart:"+mark, "1")
	enrol(t, w, "us", "person/42/", "other")
	w.OK(t, "us", "POST", "/stock/person%2F42%2Fother/add", "")
	cutOff("ap")
	enrol(t, w, "ap", "person/4/", mark)
	enrol(t, w, "us", "person/4/", mark)
	w.HealAll(t)
	w.WaitConverged(t)
	if n := w.QueryInt(t, "ap", "select count(*) from conflicts"); n == 0 {
		t.Fatal("ap has no conflicts to erase")
	}
	w.Stop(t, "ap")
	w.DumpDatabase(t, "ap")
	w.Start(t, "ap")
	w.WaitReady(t, "ap")
	wantMarks(t, w, "us", "eu", "ap")

	cutOff("ap")
	path := erase(t, w, "us", `{"prefixes":["person/4/"],"keys":["cart:`+mark+`"]}`)
	enrol(t, w, "ap", "person/4/", mark+"-late")
	waitErasure(t, w, "eu", path, "waits_for", "[ap]")
	wantErased(t, w, "eu")
	w.HealAll(t)
	waitErasure(t, w, "us", path, "status", "done")
	waitErasure(t, w, "eu", path, "matched", "map[handles:2 records:6]")
	wantMarks(t, w)
	wantOthers(t, w)

	w.Stop(t, "ap")
	w.Restore(t, "ap")
	w.Start(t, "ap")
	waitErasure(t, w, "ap", path, "status", "done")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := marks(t, w, "ap"); n > 0 {
			return fmt.Sprintf("ap has the mark in %d places", n)
		}
		return ""
	})
	claimOrRelease("ap", "PUT", mark, "person/4")
	enrol(t, w, "ap", "person/4/", mark)
	wantOthers(t, w)
}

// An erasure is not done while a log still has the erased data (I17).
func TestErasure_WaitsWhileLogsHaveTheData(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	enrol(t, w, "us", "person/4/", mark)
	path := erase(t, w, "us", `{"prefixes":["person/4/"]}`)
	waitErasure(t, w, "us", path, "stage", "aging")
	regiontest.Consistently(t, 10*time.Second, func() string {
		if a := w.OK(t, "us", "GET", path, ""); a.Field("status") == "done" || !strings.Contains(a.Field("detail"), "retention.log_age") {
			return a.Body
		}
		return ""
	})
}

// wantErased checks that a region shows nothing of person/4, and takes no writes of it.
func wantErased(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, name, "GET", "/prefs?prefix=person/4/", ""); a.Field("items") != "[]" {
			return a.Body
		}
		return ""
	})
	for _, write := range [][3]string{
		{"PUT", "/profile/person%2F4%2Fnew", "1"},
		{"POST", "/counter/cart:" + mark + "/incr", ""},
		{"PUT", "/handle/new", `{"claimant":"person/4"}`},
		{"POST", "/batch?atomic=true", `{"op":"handle.put","key":"new","claimant":"person/4/phone"}`},
	} {
		if a := w.Do(t, name, write[0], write[1], write[2]); a.Status != 409 || a.Field("type") != "/problems/erased" {
			t.Errorf("%s: %d %s", write, a.Status, a.Body)
		}
	}
}

// wantOthers checks that the regions are equal, and have person/42.
func wantOthers(t *testing.T, w *regiontest.World) {
	t.Helper()
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		balanced(t, w, name)
		for _, class := range region.Classes() {
			if a := w.OK(t, name, "GET", "/"+class.String(), ""); !strings.Contains(a.Body, "person/42") {
				t.Errorf("%s has lost person/42 of class %s: %s", name, class, a.Body)
			}
		}
	}
}

// A pinned prefix is erased at its home, and does not leave it with the order (I11). A response that is kept holds the erasure up.
func TestErasure_OfPinnedKeys(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: pinnedToEU(), AdjustConfig: func(c *node.Config) {
		hasty(c)
		limit(c, func(r *topology.Retention) { r.IdempotencyKeyTTL = time.Hour })
	}})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/counter/gdpr:a/incr", "", "Idempotency-Key", "k"); a.Status != 200 {
			return a.Body
		}
		return ""
	})
	enrol(t, w, "eu", "gdpr:"+mark+"/", mark)
	for _, name := range []string{"ada", "bea", "cleo", "dora"} { // so that each region owns some
		w.OK(t, "us", "PUT", "/handle/"+name, `{"claimant":"gdpr:ada"}`, "Prefer", "wait=30")
	}
	subject := `{"prefixes":["gdpr:` + mark + `/"]}`
	if a := w.Do(t, "us", "POST", "/erasures", subject); a.Status != 421 || a.Field("home") != "eu" {
		t.Errorf("us responds with %d %s", a.Status, a.Body)
	}
	w.Exec(t, "us", w.DatabaseName("us"), `insert into conflicts (class, key, reason, lost_value, lost_stamp, lost_origin, lost_seq, lost_ordinal, won_stamp, won_origin, won_seq, won_ordinal)
		select 'handle', name, 'concurrent', lost, 1, 'us', 1, 0, 2, 'eu', 1, 0 from (values ('a', 'gdpr:ada'), ('gdpr:ada/b', 'x'), ('c', 'other')) c(name, lost)`)
	path := erase(t, w, "eu", `{"prefixes":["gdpr:ada/","gdpr:`+mark+`/"]}`)
	w.WaitConverged(t)
	wantMarks(t, w, "eu")
	waitErasure(t, w, "us", path, "stage", "aging")
	waitErasure(t, w, "us", path, "waits_for", "[eu]")
	if a := w.OK(t, "eu", "GET", path, ""); !strings.Contains(a.Field("detail"), "retention.idempotency") {
		t.Errorf("eu says %s", a.Body)
	}
	w.Exec(t, "eu", w.DatabaseName("eu"), "delete from idempotency")
	waitErasure(t, w, "eu", path, "status", "done")
	wantMarks(t, w)
	w.OK(t, "eu", "GET", "/counter/gdpr:a", "")
	if n := w.QueryInt(t, "us", "select count(*) from conflicts"); n != 1 {
		t.Errorf("us has %d conflicts of handles, want only the one that names no pinned key", n)
	}
	if n := w.QueryInt(t, "us", "select count(*) from handle"); n != 0 {
		t.Errorf("us has %d handles of the person", n)
	}
}

// More records than fit a page go, and so do the samples that Postgres has taken of them, and the conflicts of releases and reservations.
func TestErasure_OfManyRecords(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: hasty})
	w.OK(t, "us", "POST", "/batch", numbered(700, `{"op":"profile.put","key":"person/4/%d","value":"`+mark+`"}`)+numbered(60, `{"op":"profile.put","key":"person/42/%d","value":1}`))
	w.Exec(t, "us", w.DatabaseName("us"), `insert into conflicts (class, key, reason, lost_value, lost_stamp, lost_origin, lost_seq, lost_ordinal, won_stamp, won_origin, won_seq, won_ordinal)
		select 'handle', name, 'concurrent', lost, 1, 'us', 1, 0, 2, 'eu', 1, 0
		from (values ('`+mark+`', null), ('`+mark+`', E'\t1@us'), ('`+mark+`', E'person/4\t1@us'), ('other', E'person/42\t1@us')) c(name, lost)`)
	w.Exec(t, "us", w.DatabaseName("us"), "analyze profile")
	// ANALYZE keeps the samples of an empty table, which autovacuum may have analyzed while it had rows: see docs/residency.md.
	const samples = `select count(*) from pg_stats join pg_class on relname = tablename
		where reltuples > 0 and concat(histogram_bounds, most_common_vals) similar to '%(person/4/|` + mark + `)%'`
	if w.QueryInt(t, "us", samples) == 0 {
		t.Fatal("Postgres has no samples of the person")
	}
	waitErasure(t, w, "us", erase(t, w, "us", `{"prefixes":["person/4/"]}`), "status", "done")
	wantMarks(t, w)
	if left, others := w.QueryInt(t, "us", samples), w.QueryInt(t, "us", "select count(*) from profile"); left > 0 || others != 60 {
		t.Errorf("%d columns have samples of the person, and %d profiles are left of 60", left, others)
	}
	if n := w.QueryInt(t, "us", "select count(*) from conflicts"); n != 1 {
		t.Errorf("%d conflicts are left, want that of person/42", n)
	}
}
