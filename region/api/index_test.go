package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func defineIndex(t *testing.T, name, class string, by ...string) index.Definition {
	t.Helper()
	d, err := index.Define(name, class, "", by)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// indexPages follows a query to its end, and returns the keys and the cursors of all pages.
func indexPages(t *testing.T, base, query string) (keys string, cursors []string) {
	t.Helper()
	for after := ""; ; cursors = append(cursors, after) {
		var page struct {
			Items []struct{ Key string }
			Next  string
		}
		resp, body := ask(t, base, "GET /index/"+query+"&after="+after, "")
		if err := json.Unmarshal([]byte(body), &page); err != nil || resp.StatusCode != 200 {
			t.Fatalf("%.100s: %s", query, body)
		}
		for _, item := range page.Items {
			keys += item.Key
		}
		if after = page.Next; after == "" {
			return keys, cursors
		}
	}
}

func TestIndex_Queries(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	base, top := w.URL("us", ""), *w.Topology
	top.Indexes = topology.Indexes{
		defineIndex(t, "long", "profile", "a", "b", "c", "d"), defineIndex(t, "sets", "tags"), defineIndex(t, "users", "prefs", "country", "n:number"),
	}
	w.ReloadTopology(t, "us", &top)
	for _, d := range top.Indexes {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return w.Do(t, "us", "GET", "/index/"+d.Name, "").Field("detail") })
	}
	for key, value := range map[string]string{"a": `"DE","n":10`, "b": `"DE","n":9`, "c": `"DE","n":-1`, "d": `"","n":0`} {
		w.OK(t, "us", "PATCH", "/prefs/"+key, `{"country":`+value+`}`)
	}
	for query, want := range map[string]string{
		"limit=1": "dcba", "eq=DE&order=desc&limit=2": "abc", "eq=DE&from=9&to=10": "b", "eq=DE&eq=1e1": "a", "eq=": "d", "eq=DE&from=&to=": "cba", "eq=FR": "",
	} {
		if got, _ := indexPages(t, base, "users?"+query); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
	for query := range strings.FieldsSeq("next=a limit=1&limit=1 limit=0 limit=1001 order=up count=some after=a eq=%zz eq=%ff eq=DE&from=x eq=a&eq=1&eq=1") {
		responds(t, base, "GET /index/users?"+query, "", 400, "[country, n:number]")
	}
	w.OK(t, "us", "POST", "/tags/s/add", `{"tag":"t"}`)
	for query, want := range map[string]string{
		"sets?eq=t": `{"items":[{"key":"s","tag":"t"}],"v`, "users?eq=DE&count=true": `{"count":3,"v`, "other": "[long, sets, users]",
		"users?eq=": `{"key":"d","value":{"country":"","n":0},"etag":`,
	} {
		if _, got := ask(t, base, "GET /index/"+query, ""); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	responds(t, base, "GET /index/users", "", 503, "not-caught-up", "X-Min-Version-Vector", "us=9999", "Prefer", "wait=0")
	responds(t, base, "GET /metrics", "", 200, `pangea_request_seconds_count{class="index",kind="page"}`)

	key, value := strings.Repeat("k", 255), strings.Repeat("é", 300)
	for _, last := range []string{"1", "2"} {
		w.OK(t, "us", "PUT", "/profile/"+key+last, fmt.Sprintf(`{"a":%[1]q,"b":%[1]q,"c":%[1]q,"d":%[1]q}`, value))
	}
	if got, cursors := indexPages(t, base, "long?limit=1"+strings.Repeat("&eq="+url.QueryEscape(value), 4)); got != key+"1"+key+"2" || len(cursors[0]) < 3100 {
		t.Errorf("with the longest cursor: got %s by %s", got, cursors)
	}
}

func TestIndex_CursorKey(t *testing.T) {
	var r contract.IndexRequest
	r.Definition = defineIndex(t, "i", "profile", "a:number", "b")
	for _, n := range []int{0, 1, 511, 512, 513} {
		for _, number := range []string{"0", "1" + strings.Repeat("7", n), "-1" + strings.Repeat("7", n)} {
			entry := r.ProfileEntry("gdpr:é", `{"a":`+number+`,"b":"`+strings.Repeat(`\u0000`, n)+`"}`)
			if got := r.CursorKey(r.Cursor(entry.SortKey)); got != "gdpr:é" {
				t.Errorf("%.5s and %d bytes: got %q", number, n, got)
			}
		}
	}
}

// failingIndex is an index whose counts fail with err.
type failingIndex struct {
	service.IndexReader
	err error
}

func (f failingIndex) CountIndex(context.Context, index.Scan) (int, region.Page, error) {
	return 0, region.Page{}, f.err
}

func TestIndex_Refusals(t *testing.T) {
	top, d := world(), defineIndex(t, "sets", "tags")
	top.Indexes = topology.Indexes{d}
	serveWith := func(err error) string {
		cfg := api.Config{Topology: func() *topology.Topology { return top }}
		return listen(t, build(t, fakeregion.New("us"), cfg, func(b *api.Backends) { b.Indexes = failingIndex{err: err} }))
	}
	base := serveWith(index.ErrTooManyToCount)
	responds(t, base, "GET /index/sets?count=true", "", 400, "count it in parts")

	base = serveWith(&index.BuildingError{IndexStatus: index.Stored{Definition: d, Build: index.Build{Rows: 1, TotalRows: 4}}.Status()})
	resp, body := ask(t, base, "GET /index/sets?count=true", "")
	if resp.StatusCode != 503 || resp.Header.Get("Retry-After") != "1" || !strings.Contains(body, `"percent":25`) {
		t.Errorf("during a build: got %v %s", resp.Header, body)
	}
}
