package router

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

func (s *stage) refuseIn(region string, status int, name string) {
	s.region[region].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) { sendProblem(w, status, name, "") }
	})
}

func TestIndex_AnotherRegionResponds(t *testing.T) {
	s := newStage(t)
	for name, status := range map[string]int{"index-building": 503, "no-index": 404, "no-route": 404} {
		s.refuseIn("us", status, name)
		s.refuseIn("eu", status, name)
		s.servedBy(s.do("GET", "/index/a", ""), "ap")
		if got := s.current(); got != "us" {
			t.Errorf("after %s, the router has moved to %s", name, got)
		}
	}
	longest := "/index/a?after=" + strings.Repeat("A", 3200) + strings.Repeat("&eq="+url.QueryEscape(strings.Repeat("é", 300)), 4)
	s.servedBy(s.do("GET", longest, ""), "ap")
	for name := range s.region {
		s.refuseIn(name, 404, "no-route")
	}
	s.problem(s.do("GET", "/index/a", ""), 503, "unavailable")
	s.refuseIn("ap", 404, "no-index")
	s.problem(s.do("GET", "/index/a", ""), 404, "no-index")
	s.refuseIn("eu", 503, "index-building")
	s.problem(s.do("GET", "/index/a", ""), 503, "index-building")
}

func TestIndex_PinnedKeysStayAtHome(t *testing.T) {
	s := newStage(t)
	for _, name := range []string{"all", "gdpr", "own", "public"} {
		d, _ := index.Define(name, "tags", strings.TrimPrefix(name+":", "all:"), nil)
		s.top.Indexes = append(s.top.Indexes, d)
	}
	s.pin(data.Pins{"own:": "us", "gdpr": "eu"}, "gdpr:a")
	s.refuseIn("us", 503, "index-building")
	after := func(key string) string {
		return "all?after=" + s.top.Indexes[0].Cursor(index.TagEntry(key, "t").SortKey)
	}
	for query, want := range map[string]string{
		"public": "eu", "all": "ap", after("a"): "ap", after("own:a"): "us", "own": "us", "gdpr": "us", "unknown": "us", "all?after=x": "us",
	} {
		if got := s.do("GET", "/index/"+query, "").header.Get("X-Served-By"); got != want {
			t.Errorf("%s is served by %q, want %s", query, got, want)
		}
	}
}
