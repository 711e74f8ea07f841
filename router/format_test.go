package router

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strings"
	"testing"
	"time"

	data "github.com/pangea-db/pangea/region"
)

// write is a request, with its headers as pairs.
type write struct {
	method, path, body string
	header             []string
}

func (s *stage) send(w write) reply { return s.do(w.method, w.path, w.body, w.header...) }

const plainLine = `{"op":"counter.incr","key":"a"}` + "\n"

func batchOf(lines string, header ...string) write { return write{"POST", "/batch", lines, header} }

func packedBatch(lines string) write {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(lines))
	_ = w.Close()
	return batchOf(packed.String(), "Content-Encoding", "gzip")
}

// newWrites are those that an older build does not understand.
func newWrites() []write {
	return []write{
		{"DELETE", "/profile/a", "", nil},
		{"DELETE", "/text/handle%2Fa", "", nil},
		{"PUT", "/profile/a", "1", []string{"X-Expires", "never"}},
		{"POST", "/counter/a/incr", "", []string{"if-match", "*"}},
		batchOf(plainLine, "X-Expires", "2030-01-01T00:00:00Z"),
		batchOf(plainLine + `{"op":"tags.delete","key":"a"}`),
		batchOf(plainLine + `{"op":"tags.d\u0065lete","key":"a"}`),
		batchOf(`{"op":"counter.incr","key":"a", "expires" : "never"}`),
		batchOf(`{"op":"counter.incr","key":"a","expir\u0065s":"never"}`),
		batchOf(`{"if_match":"*","op":"counter.incr","key":"a"}`),
	}
}

// oldWrites look like newWrites, and every build understands them.
func oldWrites() []write {
	return []write{
		{"PUT", "/profile/a", `{"expires":"never"}`, nil},
		{"DELETE", "/handle/a?claimant=b", "", nil},
		{"GET", "/profile/a", "", []string{"If-Match", "*"}},
		batchOf(`{"op":"profile.put","key":"a.delete","value":{"expires":1,"if_match":"\u00e9","op":"tags.delete"}}`),
		batchOf(`{"op":"text.splice","key":"a","delete":1}`),
		packedBatch(plainLine),
	}
}

func rarelyChecked(c *Config) { c.CheckInterval = time.Hour }

// goBack makes regions older builds, and ends their connections as a restart does.
func (s *stage) goBack(regions ...string) {
	for _, name := range regions {
		s.region[name].set(func(a *actor) { a.older = true })
		s.region[name].server.CloseClientConnections()
	}
}

func TestFormat_AnOlderRegionGetsOnlyWhatItUnderstands(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.goBack("us")
	for _, w := range append(newWrites(), packedBatch(plainLine+`{"op":"prefs.delete","key":"a"}`)) {
		if got := s.send(w); got.header.Get("X-Served-By") != "eu" || s.region["us"].served.Load() > 0 {
			t.Fatalf("%q: %d from %q, and us got %d", w, got.status, got.header.Get("X-Served-By"), s.region["us"].served.Load())
		}
	}
	for _, w := range oldWrites() {
		if got := s.send(w); got.header.Get("X-Served-By") != "us" {
			t.Errorf("%q: %d from %q", w, got.status, got.header.Get("X-Served-By"))
		}
	}
	s.region["us"].set(func(a *actor) { a.older = false })
	s.servedBy(s.send(newWrites()[0]), "us")
}

func TestFormat_WithoutANewRegionTheOlderOneIsNamed(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.goBack("us", "eu")
	s.region["ap"].server.Close()
	for _, w := range newWrites() {
		got := s.send(w)
		if s.problem(got, 503, "unavailable"); !strings.Contains(got.body, "region us runs an older build") {
			t.Errorf("%q: %s", w, got.body)
		}
	}
	if n := s.region["us"].served.Load() + s.region["eu"].served.Load(); n > 0 {
		t.Errorf("older regions got %d requests", n)
	}
}

// No check comes between the two writes.
func TestFormat_ARegionThatWentBackIsNoticedByItsConnections(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.servedBy(s.send(newWrites()[2]), "us")
	s.goBack("us")
	s.servedBy(s.send(newWrites()[2]), "eu")
}

// Behind a proxy the connections stay.
func TestFormat_ARegionThatWentBackIsNoticedByChecks(t *testing.T) {
	s := newStage(t)
	s.servedBy(s.send(newWrites()[2]), "us")
	s.region["us"].set(func(a *actor) { a.older = true })
	s.until("eu gets the write", func() bool { return s.send(newWrites()[2]).header.Get("X-Served-By") == "eu" })
}

func TestFormat_IsAskedOnceOnAConnection(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.servedBy(s.do("PUT", "/profile/a", "1"), "us")
	s.servedBy(s.send(batchOf(plainLine)), "us")
	if n := s.region["us"].probed.Load(); n != 0 {
		t.Errorf("asked %d times for writes that every build understands", n)
	}
	for _, w := range newWrites() {
		s.servedBy(s.send(w), "us")
	}
	if n := s.region["us"].probed.Load(); n != 1 {
		t.Errorf("asked %d times, want once", n)
	}
}

func TestFormat_APinnedKeyWaitsForItsHome(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.pin(data.Pins{"own:": "us", "gdpr:": "eu"}, "gdpr:a")
	s.problem(s.do("DELETE", "/profile/gdpr:a", ""), 421, "pinned")
	s.goBack("us")
	s.problem(s.do("DELETE", "/profile/own:a", ""), 503, "unavailable")
	s.problem(s.send(batchOf(`{"op":"tags.delete","key":"own:a"}`)), 503, "unavailable")
	s.servedBy(s.send(batchOf(`{"op":"tags.delete","key":"a"}`)), "eu")
}

// A write is repeated if the question for the format gets no response, and not if the write itself gets none.
func TestFormat_OnlyWhatWasNotSentIsRepeated(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.handler = func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) } })
	s.problem(s.do("DELETE", "/profile/a", ""), 504, "unknown-outcome")
	if n := s.region["eu"].served.Load(); n > 0 {
		t.Errorf("eu got %d repeats", n)
	}
	s = newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.cut = true })
	s.servedBy(s.do("DELETE", "/profile/a", ""), "eu")
}

func TestFormat_OfARouterIsItsOwn(t *testing.T) {
	s := newStage(t)
	s.goBack("us", "eu", "ap")
	if got := s.do("GET", "/healthz", "").header.Get("X-Format"); got != "8" {
		t.Errorf("X-Format is %q", got)
	}
}
