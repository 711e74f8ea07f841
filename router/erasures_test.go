package router

import (
	"net/http"
	"strings"
	"testing"

	data "github.com/pangea-db/pangea/region"
)

const someErasure = "/erasures/ab1f6c1e-52a7-4d0c-9a53-7c2f0e8d41b6"

func orderOf(body string) write { return write{"POST", "/erasures", body, nil} }

func packedOrder(body string) write {
	w := packedBatch(body)
	w.path = "/erasures"
	return w
}

// While the region of a router is away, no other one gets an order that names a pinned key, however that is written (I11).
func TestErasures_PinnedOnesAreNotSentElsewhere(t *testing.T) {
	s := newStage(t)
	s.pin(data.Pins{"gdpr/": "us", "there/": "ap", "ab": "ap"}, "ab")
	s.servedBy(s.send(orderOf(`{"prefixes":["gdpr/4/"]}`)), "us")
	s.region["us"].set(func(a *actor) { a.ready = false })
	s.until("eu is current", func() bool { return s.current() == "eu" })
	for _, w := range []write{
		orderOf(`{"prefixes":["gdpr/4/"]}`), orderOf(`{"prefixes":["a/"],"keys":["a","\u0067dpr/4"]}`), orderOf(`{"keys":["there/4"]}`),
		orderOf(`{"keys":["gdpr/4"],"keys":["a"]}`), orderOf(`{"Keys":["gdpr/4"],"keys":["a"]}`), orderOf(`{"keys":"gdpr/4"}`),
		orderOf(`{"keys":["a"]} {"keys":["gdpr/4"]}`), orderOf(`{"keys":["gdpr/4"`), orderOf(`gdpr/4/`), packedOrder(`{"keys":["gdpr/4"]}`),
		{"POST", "/erasures", `{"keys":["a"]}`, []string{"Content-Encoding", "gzip"}},
		{"POST", "/erasures/", `{"keys":["gdpr/4"]}`, nil},
		{"POST", "/erasure", `{"keys":["gdpr/4"]}`, nil},
		{"GET", "/erasures/gdpr%2F4%2F", "", nil},
	} {
		if got := s.exchange(w.method, w.path, w.body, w.header...); got.status != 503 || s.region["eu"].served.Swap(0)+s.region["ap"].served.Swap(0) > 0 {
			t.Errorf("%q: %d from %q", w, got.status, got.header.Get("X-Served-By"))
		}
	}
	const shared = "{\n\"prefixes\": [\"person/4/\"],\n\"keys\": [\"a:gdpr/\"]\n}"
	for _, w := range []write{orderOf(shared), packedOrder(shared), {"GET", someErasure, "", nil}} { // an id is no key
		s.servedBy(s.send(w), "eu")
	}
}

// An older region would respond 404, as for an erasure that it does not know.
func TestErasures_AreNotSentToAnOlderRegion(t *testing.T) {
	s := newStage(t, rarelyChecked)
	goBack := func(name string) {
		s.region[name].set(func(a *actor) { a.format = "4" })
		s.region[name].server.CloseClientConnections()
	}
	requests := []write{orderOf(`{"keys":["a"]}`), {http.MethodGet, someErasure, "", nil}}
	goBack("us")
	for _, w := range requests {
		s.servedBy(s.send(w), "eu")
	}
	goBack("eu")
	goBack("ap")
	for _, w := range requests {
		got := s.send(w)
		if s.problem(got, 503, "unavailable"); !strings.Contains(got.body, "region us runs an older build, which knows no erasures") {
			t.Errorf("%q: %s", w, got.body)
		}
	}
}
