package client_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestSession_QueriesAnIndex(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"g": "eu"}})
	top := *w.Topology
	for _, name := range []string{"g", "p"} {
		d, _ := index.Define(name, "counter", name, nil)
		top.Indexes = append(top.Indexes, d)
	}
	for _, name := range w.RegionNames() {
		w.ReloadTopology(t, name, &top)
	}
	for _, name := range w.RegionNames() {
		for _, d := range top.Indexes {
			regiontest.Eventually(t, regiontest.Timeout, func() string { return w.Do(t, name, "GET", "/index/"+d.Name, "").Field("detail") })
		}
	}
	us, eu := w.URL("us", ""), w.URL("eu", "")
	s := session(t, us, eu)
	for key, n := range map[string]int64{"pa": 10, "pb": 9, "pc": -1, "pd": 1 << 55, "ga": 2, "gb": 1} {
		if _, err := s.Add(t.Context(), key, n); err != nil {
			t.Fatal(err)
		}
	}
	refusing := func(status int, name string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { problem(w, status, name) }))
		t.Cleanup(server.Close)
		return server.URL
	}
	older, building, lacking := refusing(404, "no-route"), refusing(503, "index-building"), refusing(404, "no-index")
	for i, c := range []struct {
		session *client.Session
		index   string
		query   client.IndexQuery
		keys    string
		count   int
		err     error
	}{
		{s, "p", client.IndexQuery{Descending: true, Limit: 3, PageSize: 2}, "pdpapb", 4, nil},
		{s, "p", client.IndexQuery{From: 0, To: 9.5}, "pb", 1, nil},
		{s, "p", client.IndexQuery{Equal: []any{int64(1 << 55)}}, "pd", 1, nil},
		{s, "g", client.IndexQuery{PageSize: 1}, "gbga", 2, nil},
		{s, "other", client.IndexQuery{}, "", 0, client.ErrNoIndex},
		{session(t, us), "g", client.IndexQuery{}, "", 0, client.ErrPinned},
		{session(t, older, building, lacking, us), "p", client.IndexQuery{}, "pcpbpapd", 4, nil},
		{session(t, older, building, lacking), "p", client.IndexQuery{}, "", 0, client.ErrIndexBuilding},
		{session(t, older), "p", client.IndexQuery{}, "", 0, client.ErrOlderBuild},
	} {
		keys, last := "", error(nil)
		for item, err := range c.session.Query(t.Context(), c.index, c.query) {
			keys, last = keys+item.Key, err
		}
		count, err := c.session.Count(t.Context(), c.index, c.query)
		if keys != c.keys || count != c.count || !errors.Is(last, c.err) || !errors.Is(err, c.err) {
			t.Errorf("case %d: got %q (%v) and %d (%v), want %q and %d (%v)", i, keys, last, count, err, c.keys, c.count, c.err)
		}
	}
}
