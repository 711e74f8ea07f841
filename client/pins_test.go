package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Who writes a key that is pinned to eu is sent there once, and then goes there by himself.
func TestSession_GoesToTheHomeOfAKey(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	var asked []string
	c, err := client.New(client.Config{
		Addresses: []string{w.URL("us", ""), w.URL("ap", ""), w.URL("eu", "")},
		Observe:   func(_ context.Context, a client.Attempt) { asked = append(asked, a.Region) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.Session("")
	if err != nil {
		t.Fatal(err)
	}
	if n, err := s.Add(t.Context(), "gdpr:ada", 1); err != nil || n != 1 {
		t.Fatalf("%d, %v", n, err)
	}
	asked = nil
	if n, err := s.Counter(t.Context(), "gdpr:ada"); err != nil || n != 1 || len(asked) != 1 || asked[0] != "eu" {
		t.Errorf("%d, %v, by %v", n, err, asked)
	}
	var batch client.Batch
	batch.Add("anyone", 1)
	batch.Add("gdpr:ada", 1)
	batch.Add("gdpr:eva", 1)
	for range 2 { // the repeat changes nothing
		results, err := s.Do(t.Context(), &batch, client.Once("batch"))
		if err != nil || !slices.Equal(results, []client.Result{{Count: 1}, {Count: 2}, {Count: 1}}) {
			t.Errorf("a batch: %v, %v", results, err)
		}
	}
	elsewhere := session(t, w.URL("us", ""))
	if results, err := elsewhere.Do(t.Context(), &batch); err != nil || results[0].Err != nil || !errors.Is(results[1].Err, client.ErrPinned) {
		t.Errorf("a batch without an address of eu: %v, %v", results, err)
	}
	if _, err := elsewhere.Counter(t.Context(), "gdpr:ada"); !errors.Is(err, client.ErrPinned) {
		t.Errorf("without an address of eu: %v", err)
	}
}

// place is a region that responds only for keys of which it is the home.
func place(t *testing.T, name string, home *atomic.Value, responses ...int) string {
	t.Helper()
	var asked atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		n := int(asked.Add(1)) - 1
		w.Header().Set("X-Served-By", name)
		switch {
		case n < len(responses):
			problem(w, responses[n], "unavailable")
		case home.Load() != name:
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(421)
			fmt.Fprintf(w, `{"status":421,"type":"/problems/pinned","home":%q,"prefix":"p:"}`, home.Load())
		default:
			fmt.Fprint(w, `{"key":"p:a","value":1,"version_vector":""}`)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// The home of a key has moved, or serves nothing for a moment: the client has its address, and does not give up.
func TestSession_FindsTheHomeAgain(t *testing.T) {
	var home atomic.Value
	home.Store("eu")
	s := session(t, place(t, "eu", &home, 503), place(t, "us", &home))
	for _, name := range []string{"eu", "us", "eu"} {
		home.Store(name)
		if n, err := s.Counter(t.Context(), "p:a"); n != 1 || err != nil {
			t.Errorf("the home is %s: %d, %v", name, n, err)
		}
	}
	home.Store("ap")
	if _, err := s.Counter(t.Context(), "p:a"); !errors.Is(err, client.ErrPinned) {
		t.Errorf("the home has no address here: %v", err)
	}
}

// A pin is divided between two regions, and made one again: the client goes to the right one each time.
func TestSession_FindsTheHomesOfADividedPin(t *testing.T) {
	var pins atomic.Value // the prefixes, the longest first, and their regions
	place := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("X-Served-By", name)
			for _, pin := range pins.Load().([][2]string) {
				if !strings.HasPrefix(r.URL.Path, "/counter/"+pin[0]) {
					continue
				}
				if pin[1] != name {
					w.WriteHeader(421)
					fmt.Fprintf(w, `{"type":"/problems/pinned","prefix":%q,"home":%q}`, pin[0], pin[1])
					return
				}
				break
			}
			fmt.Fprint(w, `{"key":"p","value":1,"version_vector":""}`)
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	asked := 0
	c, err := client.New(client.Config{
		Addresses: []string{place("us"), place("eu")},
		Observe:   func(context.Context, client.Attempt) { asked++ },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.Session("")
	if err != nil {
		t.Fatal(err)
	}
	whole, divided := [][2]string{{"p:", "eu"}}, [][2]string{{"p:b", "us"}, {"p:", "eu"}}
	for i, now := range [][][2]string{whole, divided, whole, divided} {
		pins.Store(now)
		for call := range 4 {
			for _, key := range []string{"p:a", "p:b"} {
				before := asked
				if _, err := s.Counter(t.Context(), key); err != nil || call > 0 && asked != before+1 {
					t.Errorf("%d: %s: %v, after %d requests", i, key, err, asked-before)
				}
			}
		}
	}
}
