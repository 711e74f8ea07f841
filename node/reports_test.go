package node_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// reportsAsLists fails unless the view of each class has, in rows that are not hidden, what a list has.
func reportsAsLists(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	members := map[region.Class]string{region.Tags: "tags", region.Text: "text", region.Handle: "claimant", region.Stock: "left"}
	for _, class := range region.Classes() {
		var list struct{ Items json.RawMessage }
		if err := json.Unmarshal([]byte(w.OK(t, name, "GET", "/"+class.String()+"?prefix=", "").Body), &list); err != nil {
			t.Fatal(err)
		}
		differ := w.QueryInt(t, name, `select count(*) from (select * from report.`+class.String()+` where not hidden) viewed
			full join (select item->>'key' as key, item from jsonb_array_elements($1::jsonb) item) listed using (key)
			where to_jsonb(value) is distinct from coalesce(item->$2::text, item->'value') or expires is distinct from (item->>'expires')::timestamptz`,
			string(list.Items), members[class])
		if differ != 0 {
			t.Errorf("in %s, %d records of report.%s differ from the list %s", name, differ, class, list.Items)
		}
	}
}

// holds fails unless a condition in SQL is true in a region.
func holds(t *testing.T, w *regiontest.World, name, condition string, args ...any) {
	t.Helper()
	if w.QueryInt(t, name, "select coalesce(("+condition+")::int, 0)", args...) != 1 {
		t.Errorf("in %s this is not true: %s %v", name, condition, args)
	}
}

// awaitComplete returns when a region has the writes of some regions up to a time.
func awaitComplete(t *testing.T, w *regiontest.World, name string, until time.Time, of ...string) {
	t.Helper()
	for _, other := range of {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if w.QueryInt(t, name, "select count(*) from report.complete where region = $1 and until >= $2", other, until) != 1 {
				return fmt.Sprintf("%s does not have the writes of %s until %s", name, other, until)
			}
			return ""
		})
	}
}

func TestReports_ShowEachClassAndWhatIsMissing(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	begun := time.Now().Truncate(time.Millisecond)
	writeEachClass(t, w)
	w.WaitConverged(t)
	awaitComplete(t, w, "us", time.Unix(1, 0), "us", "eu", "ap")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.CutLink(t, "ap", "eu", links.BothWays, links.Refuse)
	w.OK(t, "eu", "PUT", "/profile/order", `{"item":"bike"}`)
	ordered := time.Now()
	w.OK(t, "us", "PUT", "/profile/ended", "1", "X-Expires", "2001-01-01T00:00:00Z") // it remains while eu is away
	w.OK(t, "us", "POST", "/counter/ended/incr", "", "X-Expires", "1970-01-01T00:00:00Z")

	awaitComplete(t, w, "us", ordered, "us", "ap") // ap has never written
	holds(t, w, "us", "select until < $1 from report.complete where region = 'eu'", ordered)
	holds(t, w, "us", "select hidden and expires = '2001-01-01Z' from report.profile where key = 'ended'")
	holds(t, w, "us", "select hidden from report.counter where key = 'ended'")
	holds(t, w, "us", "select written_in = 'eu' and written_at between $1 and $2 from report.prefs where key = 'ada'", begun, ordered)
	reportsAsLists(t, w, "us")

	w.HealAll(t)
	awaitComplete(t, w, "us", ordered, "eu")
	holds(t, w, "us", "select written_in = 'eu' and written_at between $1 and $2 from report.profile where key = 'order'", begun, ordered)
	showsOddValues(t, w)
}

// writeEachClass writes in us and then in eu, and leaves records that exist, that were emptied, and that were deleted.
func writeEachClass(t *testing.T, w *regiontest.World) {
	t.Helper()
	ok := func(name, method, path, body string, header ...string) {
		t.Helper()
		regiontest.Eventually(t, regiontest.Timeout, func() string { // each is refused until the regions have exchanged reports
			switch a := w.Do(t, name, method, path, body, header...); {
			case a.Status == 503 || a.Status == 504:
				return path + ": " + a.Body
			case a.Status/100 != 2:
				t.Fatalf("%s %s: %s", method, path, a.Body)
			}
			return ""
		})
	}
	for _, name := range []string{"us", "eu"} {
		for _, key := range []string{"ada", "gone"} {
			ok(name, "PUT", "/profile/"+key, `{"in":"`+name+`"}`, "X-Expires", "2999-01-01T00:00:00Z")
			ok(name, "PATCH", "/prefs/"+key, `{"`+name+`":[1],"removed":null}`)
			ok(name, "POST", "/counter/"+key+"/incr", "")
			ok(name, "POST", "/tags/"+key+"/add", `{"tag":"`+name+`"}`)
			ok(name, "POST", "/tags/"+key+"/add", `{"tag":"both"}`)
			ok(name, "POST", "/text/"+key+"/splice", splice(name))
			ok(name, "PUT", "/handle/"+key, `{"claimant":"user:1"}`)
		}
		ok(name, "POST", "/stock/lamp/add", `{"by":5}`)
		w.WaitConverged(t)
	}
	ok("us", "POST", "/stock/lamp/take", `{"by":7}`) // with rights that eu gives
	ok("us", "PATCH", "/prefs/emptied", `{"removed":null}`)
	ok("us", "POST", "/text/ada/splice", `{"at":0,"delete":1}`)
	ok("us", "DELETE", "/handle/gone?claimant=user:1", "")
	for _, class := range []string{"profile", "prefs", "counter", "tags", "text"} {
		ok("us", "DELETE", "/"+class+"/gone", "")
	}
}

// showsOddValues writes JSON that jsonb refuses.
func showsOddValues(t *testing.T, w *regiontest.World) {
	t.Helper()
	w.OK(t, "us", "PUT", "/profile/nul", `["a\u0000","\\u0000"]`)
	w.OK(t, "us", "PUT", "/profile/huge", `1e999999`)
	w.OK(t, "us", "PATCH", "/prefs/odd", `{"nul":"\u0000","tiny":1e-99999,"fine":1e1000}`)
	holds(t, w, "us", `select value = '["a\ufffd","\\u0000"]' from report.profile where key = 'nul'`)
	holds(t, w, "us", `select value is null from report.profile where key = 'huge'`)
	holds(t, w, "us", `select value = '{"nul":"\ufffd","tiny":null,"fine":1e1000}' from report.prefs where key = 'odd'`)
	if a := w.Do(t, "us", "PUT", "/profile/half", `"\ud800"`); a.Status != 400 {
		t.Errorf("half of a surrogate pair, which jsonb refuses, got %d %s", a.Status, a.Body)
	}
}
