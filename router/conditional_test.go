package router

import (
	"io"
	"net/http"
	"strings"
	"testing"

	data "github.com/pangea-db/pangea/region"
)

func conditionalWrites() []write {
	return []write{
		{"PUT", "/profile/a", "1", []string{"If-None-Match", "*"}},
		{"DELETE", "/prefs/a", "", []string{"If-Match", `W/"1"`}},
		batchOf(plainLine, "If-None-Match", "*"),
		batchOf(plainLine + `{"op":"profile.put","key":"a","value":1,"if_match":"1"}`),
		packedBatch(`{"op":"counter.incr","key":"a","if_none_match":"*"}`),
		{"POST", "/batch?atomic=true", `{"op":"counter.incr","key":"a","if_none_m\u0061tch":"*"}`, nil},
	}
}

func TestFormat_ConditionalRequestsAvoidFormat6(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.format = "6" })
	newer := append(conditionalWrites(), []write{
		{"PUT", "/profile/a", "1", []string{"X-Expires", "30m"}},
		{"PUT", "/profile/a", "1", []string{"If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT"}},
		{"POST", "/stock/a/add", "", []string{"If-None-Match", "*"}},
		{"POST", "/prefs/a/expire", "", []string{"X-Expires", "never"}},
		{"POST", "/read", `{"class":"tags","key":"a","limit":0}`, nil},
		{"POST", "/read", `{"class":"tags","key":"a","has":["b"]}`, nil},
		batchOf(`{"op":"prefs.expire","key":"a"}`, "X-Expires", "never"),
		batchOf(`{"op":"counter.incr","key":"a","expires":"7d"}`),
		batchOf(`{"op":"handle.put","key":"a","claimant":"b"}`),
	}...)
	for path := range strings.FieldsSeq("/prefs/u/1 /tags/a?limit=0 /tags/a?h%61s=b /tags/a?order=desc /tags/a?after=b /tags?tags=1 /conflicts?key=a /conflicts?class=prefs /conflicts?prefix=a") {
		newer = append(newer, write{"GET", path, "", nil})
	}
	older := append(newWrites(), []write{
		{"GET", "/profile/a", "", []string{"If-None-Match", `"1"`}},
		{"GET", "/tags/a%2Fb?_=1", "", nil},
		{"GET", "/tags?limit=1", "", nil},
		{"GET", "/conflicts?limit=1", "", nil},
		{"POST", "/read", `{"class":"tags","key":"limit"}`, nil},
		{"POST", "/batch?atomic=true", `{"op":"handle.put","key":"a","claimant":"b"}`, nil},
	}...)
	for want, requests := range map[string][]write{"eu": newer, "us": older} {
		for _, w := range requests {
			if got := s.send(w); got.header.Get("X-Served-By") != want {
				t.Errorf("%q: %d from %q, want %s", w, got.status, got.header.Get("X-Served-By"), want)
			}
		}
	}
}

func TestConditions_NotModifiedPassesThrough(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", r.Header.Get("If-None-Match"))
			w.WriteHeader(http.StatusNotModified)
		}
	})
	for _, method := range []string{"GET", "HEAD", "GET"} {
		if got := s.do(method, "/profile/a", "", "If-None-Match", `"1"`); got.status != 304 || got.header.Get("ETag") != `"1"` || got.body != "" {
			t.Errorf("%s: %d %v %q", method, got.status, got.header, got.body)
		}
	}
}

func TestConditions_FailOverOnlyFromARegionThatIsNotReady(t *testing.T) {
	s := newStage(t, rarelyChecked)
	refuseAs := func(problem string) {
		s.region["us"].set(func(a *actor) {
			a.handler = func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusServiceUnavailable)
				_, _ = io.WriteString(w, `{"status":503,"type":"/problems/`+problem+`"}`)
			}
		})
	}
	refuseAs("busy")
	for _, w := range conditionalWrites() {
		if got := s.send(w); got.status != 503 || s.region["eu"].served.Load() > 0 {
			t.Fatalf("%q: %d from %q", w, got.status, got.header.Get("X-Served-By"))
		}
	}
	s.servedBy(s.do("PUT", "/profile/a", "1", "If-Match", "*"), "eu")
	refuseAs("not-ready")
	s.servedBy(s.send(conditionalWrites()[0]), "eu")
}

func TestPins_HoldForSlashesAndFilters(t *testing.T) {
	s := newStage(t)
	s.pin(data.Pins{"u/us/": "us", "u/eu/": "eu"}, "u%2Feu%2Fa")
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("us is not ready", func() bool { return s.current() == "eu" })
	for request, want := range map[string]int{
		"PUT /profile/u/eu/a": 421, "POST /tags/u%2Feu/a/add": 421, "POST /prefs/u/eu/a/expire": 421, "POST /release/u/eu/a": 421,
		"GET /counter/u/us/incr": 503, "POST /counter/u/us/a": 503, "GET /prefs/x/../u/us/a": 503, "GET /pref/u/us/a": 503,
		"GET /conflicts?key=u/us/a": 503, "GET /conflicts?prefix=u%2Feu%2F": 503,
		"GET /prefs/u/ap/a": 200, "POST /prefs/u/ap/a/expire": 200, "GET /handle/u/us/a": 200, "GET /conflicts?key=a": 200, "GET /tags?prefix=a&tags=1": 200,
	} {
		method, path, _ := strings.Cut(request, " ")
		if got := s.exchange(method, path, ""); got.status != want { // OpenAPI cannot describe unescaped slashes
			t.Errorf("%s: got %d, want %d", request, got.status, want)
		}
	}
	s.servedBy(s.send(batchOf(`{"op":"handle.put","key":"u/us/a","claimant":"b"}`)), "eu")
	s.servedBy(s.do("POST", "/read", `{"class":"tags","key":"a","limit":0}`), "eu")
	s.problem(s.do("POST", "/read", `{"class":"tags","key":"u/us/a","limit":0}`), 503, "no-region-ready")
}
