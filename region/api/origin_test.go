package api_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

const site = "https://app.example.com"

// shared is a region that pages of site may use from the start, and later those of which the topology says so.
func shared(t *testing.T) (base string, change func(origins ...string)) {
	t.Helper()
	var now atomic.Pointer[topology.Topology]
	change = func(origins ...string) {
		next := world()
		next.Origins = origins
		now.Store(next)
	}
	change(site)
	return listen(t, build(t, fakeregion.New("us"), api.Config{Topology: now.Load}, func(*api.Backends) {})), change
}

// sharing are the headers of a response by which a browser lets a page read it.
func sharing(resp *http.Response) []string {
	vary := slices.DeleteFunc(resp.Header["Vary"], func(name string) bool { return name != "Origin" })
	return slices.Concat(resp.Header["Access-Control-Allow-Origin"], vary, resp.Header["Access-Control-Expose-Headers"])
}

var open = []string{site, "Origin", "X-Version-Vector, X-Served-By, X-Routed-By, Idempotency-Replayed, Preference-Applied, Retry-After, X-Expires, X-Format, X-Repeated, X-Pinned-To, ETag, X-Changed"}

func TestOrigins_PagesMayWriteAndReadResponses(t *testing.T) {
	base, _ := shared(t)
	for _, c := range []struct {
		do, body string
		status   int
	}{
		{"POST /counter/a/incr", "", 200},
		{"GET /counter/a", "", 200},
		{"POST /batch", `{"op":"counter.incr","key":"a"}`, 200},
		{"GET /metrics", "", 200},
		{"GET /profile/none", "", 404},
		{"GET /nowhere", "", 404},
		{"PATCH /profile/a", "", 405},
		{"PUT /profile/a", "{", 400},
	} {
		resp, body := ask(t, base, c.do, c.body, "Origin", site, "Sec-Fetch-Site", "cross-site")
		if resp.StatusCode != c.status || !slices.Equal(sharing(resp), open) {
			t.Errorf("%s: got %d %s with %q, want %d with %q", c.do, resp.StatusCode, body, sharing(resp), c.status, open)
		}
	}
}

func TestOrigins_OtherPagesMayNot(t *testing.T) {
	base, change := shared(t)
	for _, origin := range []string{"https://evil.example", "http://app.example.com", "https://app.example.com.evil.example", "null"} {
		resp, body := ask(t, base, "POST /counter/a/incr", "", "Origin", origin)
		want(t, resp, body, 403, "cross-origin")
		if len(sharing(resp)) > 0 || !strings.Contains(body, "origins in topology.yaml") {
			t.Errorf("%s: got %q, %s", origin, sharing(resp), body)
		}
		if resp, _ := ask(t, base, "GET /counter/a", "", "Origin", origin); resp.StatusCode != 200 || len(sharing(resp)) > 0 {
			t.Errorf("%s reads: got %s with %q", origin, resp.Status, sharing(resp))
		}
	}
	change("https://evil.example") // as SIGHUP does
	resp, body := ask(t, base, "POST /counter/a/incr", "", "Origin", site)
	want(t, resp, body, 403, "cross-origin")
	if resp, body := ask(t, base, "POST /counter/a/incr", "", "Origin", "https://evil.example"); resp.StatusCode != 200 {
		t.Errorf("got %s after the change", body)
	}
}

func TestOrigins_Preflight(t *testing.T) {
	base, _ := shared(t)
	for path, methods := range map[string]string{
		"/profile/a": "GET, HEAD, PUT, DELETE", "/counter/a/incr": "POST", "/batch": "POST", "/handle/a": "GET, HEAD, PUT, DELETE",
		"/profile/a/b": "GET, HEAD, PUT, DELETE", "/nowhere": "PUT", "/profile/%2e%2e": "GET, HEAD, PUT, DELETE", // the request itself then reports why not
	} {
		resp, body, err := try(t.Context(), base, "OPTIONS "+path, "", "Origin", site, "Access-Control-Request-Method", "PUT", "Access-Control-Request-Headers", "content-type")
		if err != nil || resp.StatusCode != 204 || body != "" || !slices.Equal(sharing(resp), open) {
			t.Errorf("%s: got %+v %s, %v", path, resp, body, err)
		}
		for name, want := range map[string]string{
			"Methods": methods, "Headers": "Authorization, Content-Type, Content-Encoding, Prefer, X-Min-Version-Vector, X-Ack, Idempotency-Key, X-Only-Region, X-Expires, If-Match, If-None-Match, Last-Event-ID, traceparent, tracestate", "Max-Age": "7200",
		} {
			if name != "Max-Age" {
				name = "Allow-" + name
			}
			if got := resp.Header.Get("Access-Control-" + name); got != want {
				t.Errorf("%s: got %s %q, want %q", path, name, got, want)
			}
		}
	}
	for name, headers := range map[string][]string{
		"of another site": {"Origin", "https://evil.example", "Access-Control-Request-Method", "PUT"},
		"of no browser":   {"Access-Control-Request-Method", "PUT"},
		"without method":  {"Origin", site},
	} {
		if resp, _, err := try(t.Context(), base, "OPTIONS /profile/a", "", headers...); err != nil || resp.StatusCode != 405 {
			t.Errorf("%s: got %v, %v, want 405", name, resp, err)
		}
	}
}

// A client that posts without a known verb gets a hint.
func TestRoute_HintsAtAMissingVerb(t *testing.T) {
	base, _ := shared(t)
	for do, want := range map[string]bool{"POST /tags/a/b/c": true, "POST /stock/a/expire": true, "GET /nowhere/a/b": false, "GET /status/a": false, "GET /log": false} {
		resp, body := ask(t, base, do, "")
		if resp.StatusCode != 404 || strings.Contains(body, "ends with a verb") != want {
			t.Errorf("%s: got %s", do, body)
		}
	}
}
