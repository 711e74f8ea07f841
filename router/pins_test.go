package router

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"testing"

	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/topology"
)

// pin has the router take up pins, by which a key is pinned to another region. What regions have served until then does not count.
func (s *stage) pin(pins data.Pins, elsewhere string) {
	s.t.Helper()
	s.top.Pins = pins
	s.change("us", "eu", "ap")
	s.until("the file is taken up", func() bool { return s.do("GET", "/profile/"+elsewhere, "").status == 421 })
	for _, a := range s.region {
		a.served.Store(0)
	}
}

// A key that is pinned to a region is asked for there or nowhere, by its router or by none.
func TestPins_OnlyTheHomeIsAsked(t *testing.T) {
	s := newStage(t)
	s.pin(data.Pins{"own:": "us", "gdpr:": "eu"}, "gdpr:a")
	for _, a := range s.region {
		a.set(func(a *actor) {
			a.handler = func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(200) }
		})
	}
	for do, status := range map[[3]string]int{
		{"PUT", "/profile/gdpr:a", "1"}: 421, {"POST", "/tags/gdpr%3Aa/add", `{"tag":"a"}`}: 421, {"GET", "/text/%67dpr:a"}: 421, {"GET", "/counter/gdpr:"}: 421,
		{"GET", "/stock/gdpr:a"}: 421, {"POST", "/stock/gdpr:a/add"}: 421, {"POST", "/stock/gdpr%3Aa/take"}: 421, {"POST", "/release/gdpr:a", `{"by":0}`}: 421,
		{"GET", "/handle/gdpr:a"}: 200, {"GET", "/profile/a:gdpr:"}: 200, {"PUT", "/profile/own:a", "1"}: 200,
	} {
		got := s.do(do[0], do[1], do[2])
		if got.status != status {
			t.Errorf("%s: got %d, want %d", do, got.status, status)
		}
		if status == 421 {
			if p := parseProblem([]byte(got.body)); p.Name() != "pinned" || p.Home != "eu" || p.Prefix != "gdpr:" {
				t.Errorf("%s: %s", do, got.body)
			}
		}
	}
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("us is not ready", func() bool { return s.current() == "eu" })
	s.servedBy(s.do("GET", "/profile/a", ""), "eu")
	s.problem(s.do("GET", "/profile/own:a", ""), 503, "no-region-ready")
}

// A batch with a line for such a key waits for the region of its router, whatever the line looks like. Others go on.
func TestPins_ABatchDoesNotCarryThemElsewhere(t *testing.T) {
	s := newStage(t)
	s.pin(data.Pins{"own:": "us", "gdpr:": "eu"}, "gdpr:a")
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("us is not ready", func() bool { return s.current() == "eu" })
	const own = `{"op":"counter.incr","key":"own:a"}`
	const shared = `{"op":"counter.incr","key":"a"}` + "\n\n"
	s.servedBy(s.do("POST", "/batch", shared), "eu")
	asked := s.region["eu"].served.Load()
	for _, line := range []string{own, `{"key":"gdpr:a","op":"counter.incr"}`, `{"op":"counter.incr","key":"\u006fwn:a"}`} {
		s.problem(s.do("POST", "/batch", shared+line), 503, "no-region-ready")
	}
	if n := s.region["eu"].served.Load(); n != asked {
		t.Errorf("eu was asked %d times", n-asked)
	}
	s.region["us"].set(func(a *actor) { a.ready = true })
	s.until("us is ready", func() bool { return s.do("POST", "/batch", own).status == 200 })
	s.servedBy(s.do("POST", "/batch", own), "us")
}

func TestPins_AreFoundInABatch(t *testing.T) {
	for body, want := range map[string]bool{
		"": false, `{"key":"a"}`: false, `{"key":"a","value":"own:a"}` + "\r\n\n": false,
		`{"key":"own:a"}`: true, `{"key":"a"}` + "\n" + `{"value":1,"key":"\u006fwn:a"}`: true, `{"key":"own:a"`: true,
	} {
		f := &proxyRequest{route: &contract.Route{Keys: contract.InBatchLines}, Router: &Router{table: newRegionTable(Config{}, &topology.Topology{Pins: data.Pins{"own:": "us"}})}, req: incoming(), body: []byte(body)}
		if got := f.bodyHasPinnedKey(); got != want {
			t.Errorf("%q: %v", body, got)
		}
		f.req.Request.Header.SetContentEncoding("gzip")
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, _ = w.Write(f.body)
		_ = w.Close()
		if f.body = packed.Bytes(); f.bodyHasPinnedKey() != want {
			t.Errorf("%q, packed: %v", body, !want)
		}
		if f.body = f.body[:len(f.body)/2]; !f.bodyHasPinnedKey() {
			t.Errorf("%q, half of it packed: nobody knows", body)
		}
	}
}

// While the region of a router is away, no other one gets a request with a key that is pinned there: in the path, or in a line of a
// batch, however that is written.
func TestPins_NothingIsSentElsewhere(t *testing.T) {
	s := newStage(t)
	s.top.Pins = data.Pins{"gdpr:": "us", "there:": "eu"}
	s.change("us", "eu")
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("eu is current", func() bool { return s.current() == "eu" })
	for _, r := range []struct {
		method, path, body string
		elsewhere          bool
	}{
		{"PUT", "/profile/gdpr%3Amarie", "1", false},
		{"PUT", "/profil/gdpr:marie", "1", false},
		{"POST", "/batch", `{"op":"counter.incr","key":"gdpr:marie"}`, false},
		{"POST", "/batch", `{"op":"counter.incr","key":"\u0067dpr:marie"}`, false},
		{"PUT", "//profile/gdpr:marie", "1", false}, // a base URL that ends in /
		{"PUT", "/profile/marie%zzgdpr:", "1", false},
		{"POST", "http://h//tags/gdpr:marie/add", `{"tag":"a"}`, false},
		{"POST", "/batch/", `{"op":"counter.incr","key":"gdpr:marie"}`, false},
		{"POST", "/batch", `{"op":"counter.incr","key":"gdpr:marie","key":"b"}`, false},
		{"POST", "/batch", `{"op":"counter.incr","Key":"gdpr:marie","key":"b"}`, false},
		{"POST", "/batch", `{"op":"counter.incr","key":["gdpr:marie"]}`, false},
		{"POST", "/batch", `{"op":"counter.incr","key":"b"} {"key":"gdpr:marie"}`, false},
		{"POST", "/batch", `{"op":"counter.incr","key":"marie"}`, true},
		{"POST", "/read", `{"class":"tags","key":"marie"}` + "\n" + `{"class":"tags","key":"gdpr:marie"}`, false},
		{"POST", "/read", `{"class":"tag","key":"gdpr:marie"}`, false},
		{"POST", "/read", `{"class":"tags","key":"marie"}`, true},
		{"GET", "/tags", "", false},
		{"GET", "/tags?prefix=gd", "", true},
		{"GET", "/tags?prefix=the", "", false},
		{"POST", "/read", "\ufeff" + `{"class":"tags","key":"marie"}`, true},
		{"GET", "/tags?prefix=gdpr%3Amarie", "", false},
		{"GET", "/tags?prefix=m&after=gdpr:marie", "", false},
		{"GET", "/tags?prefix=m&prefix=gdpr:marie", "", false},
		{"GET", "/tags?prefix=marie", "", true},
		{"GET", "/handle", "", true},
		{"POST", "http://h/text/marie/splice?gdpr:", `{"insert":"gdpr:marie"}`, true},
		{"POST", "/conflicts/us-1/restore", "", true},
		{"GET", "/digest?class=text", "", true},
		{"PUT", "/handle/gdpr:marie", `{"claimant":"a"}`, true},
	} {
		before := s.region["eu"].served.Load()
		got, text := s.raw(fmt.Sprintf("%s %s HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", r.method, r.path, len(r.body), r.body))
		if sent := s.region["eu"].served.Load() > before; sent != r.elsewhere {
			t.Errorf("%s %s %s: sent elsewhere %t, want %t; responded %d %s", r.method, r.path, r.body, sent, r.elsewhere, got.StatusCode, text)
		}
	}
}
