package router

import (
	"net/http"
	"slices"
	"testing"
)

const site = "https://app.example.com"

// shared is a stage whose router has taken up a topology.yaml that allows the pages of site.
func shared(t *testing.T, adjust ...func(*Config)) *stage {
	s := newStage(t, adjust...)
	s.top.Origins = []string{site}
	s.change("us", "eu", "ap")
	s.until("the file is taken up", func() bool { return len(s.do("GET", "/healthz", "", "Origin", site).sharing()) > 0 })
	return s
}

// sharing are the headers of a response by which a browser lets a page read it.
func (r reply) sharing() []string {
	vary := slices.DeleteFunc(r.header["Vary"], func(name string) bool { return name != "Origin" })
	return slices.Concat(r.header["Access-Control-Allow-Origin"], vary, r.header["Access-Control-Expose-Headers"])
}

var open = []string{site, "Origin", "X-Version-Vector, X-Served-By, X-Routed-By, Idempotency-Replayed, Preference-Applied, Retry-After, X-Expires, X-Format, X-Repeated, X-Pinned-To, ETag, X-Changed"}

// shares has a region respond as those do that have the same topology.yaml.
func (s *stage) shares(region string, status int) {
	s.region[region].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Access-Control-Allow-Origin", site)
			w.Header().Set("Vary", "Origin")
			w.Header().Set("Access-Control-Expose-Headers", "X-Served-By")
			w.Header().Set("Allow", "GET, HEAD, PUT")
			w.WriteHeader(status)
		}
	})
}

func TestOrigins_PagesReadEveryResponseOnce(t *testing.T) {
	s := shared(t, func(c *Config) { c.Console = page(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(403) }) })
	s.shares("us", 200)
	for do, status := range map[[2]string]int{
		{"PUT", "/profile/a"}: 200, {"GET", "/healthz"}: 200, {"GET", "/metrics"}: 200, {"GET", "/router/status"}: 200, {"GET", "/router/else"}: 404,
		{"POST", "/metrics"}: 405, {"POST", "/router/drain/eu"}: 200, {"DELETE", "/router/drain/eu"}: 200, {"POST", "/console/faults"}: 403,
	} {
		if got := s.do(do[0], do[1], "", "Origin", site); got.status != status || !slices.Equal(got.sharing(), open) {
			t.Errorf("%s: got %d %s with %q, want %d with %q", do, got.status, got.body, got.sharing(), status, open)
		}
	}
	for _, a := range s.region {
		a.set(func(a *actor) { a.ready = false })
	}
	s.until("no region is ready", func() bool { return s.current() == "none" })
	got := s.do("PUT", "/profile/a", "1", "Origin", site)
	if s.problem(got, 503, "no-region-ready"); !slices.Equal(got.sharing(), open) {
		t.Errorf("got %q without a region", got.sharing())
	}
}

func TestOrigins_OtherPagesReadNothing(t *testing.T) {
	s := shared(t)
	got := s.do("POST", "/router/drain/eu", "", "Origin", "https://evil.example")
	if s.problem(got, 403, "cross-origin"); len(got.sharing()) > 0 {
		t.Errorf("got %q", got.sharing())
	}
	if got := s.do("GET", "/healthz", "", "Origin", "https://evil.example"); len(got.sharing()) > 0 {
		t.Errorf("got %q", got.sharing())
	}
}

// A browser that asks what a page may send gets a response also where the request itself gets none: the page can then
// read why.
func TestOrigins_Preflight(t *testing.T) {
	s := shared(t)
	ask := func(path, methods string) {
		t.Helper()
		got, _ := s.raw("OPTIONS " + path + " HTTP/1.1\r\nOrigin: " + site + "\r\nAccess-Control-Request-Method: PUT\r\nConnection: close\r\n" + end)
		if got.StatusCode != 204 || got.Header.Get("Access-Control-Allow-Methods") != methods || len(got.Header["Access-Control-Allow-Origin"]) != 1 {
			t.Errorf("%s: got %d %q, want %s", path, got.StatusCode, got.Header, methods)
		}
	}
	s.shares("us", 204)
	ask("/profile/a", "GET, HEAD, PUT")
	ask("/router/status", "GET, HEAD")
	ask("/router/drain/eu", "POST, DELETE")
	s.shares("us", 405) // a region that has not taken the file up
	ask("/profile/a", "GET, HEAD, PUT")
	for _, a := range s.region {
		a.set(func(a *actor) { a.ready = false })
	}
	s.until("no region is ready", func() bool { return s.current() == "none" })
	ask("/profile/a", "PUT")
}
