package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The first call of a program is a named write without a response: its repeat goes where it may have happened.
func TestOnce_TheFirstCallIsRepeatedAtTheSameAddress(t *testing.T) {
	for _, response := range []string{broken, lost, silent} {
		t.Run(response, func(t *testing.T) {
			t.Parallel()
			first, second := serve(t, response, ok), serve(t, ok)
			s := session(t, first.URL, second.URL)
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			defer cancel()
			if _, err := s.Add(ctx, "a", 1, client.Once("order-17")); err != nil && !errors.Is(err, client.ErrUnknown) && len(first.asked()) > 0 {
				t.Fatal(err)
			}
			if _, err := s.Add(t.Context(), "a", 1, client.Once("order-17")); err != nil || len(first.asked()) > 0 && len(second.asked()) > 0 {
				t.Errorf("%v, and %q reached another region", err, second.asked())
			}
		})
	}
}

// Two calls with one name at the same time do not go to two regions, though the first one's is away for the second.
func TestOnce_OneCallAtATime(t *testing.T) {
	first, second := serve(t, ok, silent), serve(t, ok)
	s := session(t, first.URL, second.URL)
	_, _ = s.Counter(t.Context(), "a")
	var calls sync.WaitGroup
	for range 2 {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
			defer cancel()
			if _, err := s.Add(ctx, "a", 1, client.Once("order-17")); !errors.Is(err, client.ErrUnknown) {
				t.Errorf("got %v", err)
			}
		})
	}
	calls.Wait()
	if len(second.asked()) > 0 {
		t.Errorf("%q reached two regions", second.asked())
	}
}

// The application's own transport may follow redirections, or not report when it has a connection.
func TestClient_RepeatsNoWriteByOtherTransports(t *testing.T) {
	elsewhere := serve(t, ok)
	redirects := httptest.NewServer(http.RedirectHandler(elsewhere.URL+"/profile/a", http.StatusTemporaryRedirect))
	defer redirects.Close()
	for _, c := range []struct {
		address string
		via     http.RoundTripper
	}{{redirects.URL, nil}, {serve(t, broken).URL, quiet{}}} {
		c, err := client.New(client.Config{Addresses: []string{c.address, elsewhere.URL}, HTTP: &http.Client{Transport: c.via}})
		if err != nil {
			t.Fatal(err)
		}
		s, err := c.Session("")
		if err != nil {
			t.Fatal(err)
		}
		if err := s.PutProfile(t.Context(), "a", 1); !errors.Is(err, client.ErrUnknown) || len(elsewhere.asked()) > 0 {
			t.Errorf("got %v, and %q went elsewhere", err, elsewhere.asked())
		}
		c.Close()
	}
}

// quiet is a transport that calls no httptrace.ClientTrace.
type quiet struct{}

func (quiet) RoundTrip(r *http.Request) (*http.Response, error) {
	return http.DefaultTransport.RoundTrip(r.WithContext(context.Background()))
}

// An address may lead to another region from one request to the next: that of a router after a move, or a name with several
// addresses. A write whose response was lost is made once all the same.
func TestOnce_AnAddressThatLeadsElsewhere(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	for key, router := range map[string]string{"a": "", "b": "us"} {
		d := newDoor(t, router)
		s := session(t, d.url)
		if router != "" { // while no region is ready, its responses name none
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			_, _ = s.Counter(ctx, key)
			cancel()
		}
		d.lead(t, w.URL("us", ""))
		add := func(want error, opts ...client.Option) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			defer cancel()
			if _, err := s.Add(ctx, key, 1, opts...); !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", key, err, want)
			}
		}
		d.after = func() { d.lead(t, w.URL("eu", "")) }
		add(client.ErrUnknown, client.Once(key+"-1"))
		add(client.ErrUnknown, client.Once(key+"-1")) // eu refuses it
		d.lead(t, w.URL("us", ""))
		add(nil, client.Once(key+"-1"))
		d.after = func() { d.lead(t, w.URL("eu", "")) }
		add(client.ErrUnknown) // without a name
		add(nil)               // a new write, in eu
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if n := w.OK(t, "us", "GET", "/counter/"+key, "").Field("value"); n != "3" {
				return "3 writes were made, and " + n + " are counted"
			}
			return ""
		})
	}
}

// Regions respond by turns at one address, as behind a balancer. A named write is made once all the same, though its first responses are
// lost, and a later call repeats it.
func TestOnce_RegionsThatTakeTurns(t *testing.T) {
	for regions := 1; regions <= 3; regions++ {
		t.Run(fmt.Sprint(regions), func(t *testing.T) {
			t.Parallel()
			var requests, made atomic.Int64
			done := make([]atomic.Bool, regions)
			balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				at := int(requests.Add(1)) % regions
				name := fmt.Sprint("region-", at)
				w.Header().Set("X-Served-By", name)
				if only := r.Header.Get("X-Only-Region"); only != "" && only != name {
					problem(w, 412, "other-region")
					return
				}
				if r.Method == http.MethodPost && !done[at].Swap(true) {
					made.Add(1)
					panic(http.ErrAbortHandler)
				}
				_, _ = io.WriteString(w, `{"value":1}`)
			}))
			defer balancer.Close()
			s := session(t, balancer.URL)
			for range regions + 1 {
				_, _ = s.Counter(t.Context(), "a")
			}
			_, err := s.Add(t.Context(), "a", 1, client.Once("order-17"))
			if err != nil && !errors.Is(err, client.ErrUnknown) {
				t.Error(err)
			}
			if _, err := s.Add(t.Context(), "a", 1, client.Once("order-17")); err != nil || made.Load() != 1 {
				t.Errorf("%v, and it was made %d times", err, made.Load())
			}
		})
	}
}

// door is an address that leads to one region at a time.
type door struct {
	url   string
	to    atomic.Pointer[httputil.ReverseProxy]
	after func() // called once after the next write, whose response is lost
}

func newDoor(t *testing.T, router string) *door {
	d := &door{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if router != "" {
			w.Header().Set("X-Routed-By", router)
		}
		if d.to.Load() == nil {
			problem(w, 503, "no-region")
			return
		}
		if moves := d.after; moves != nil && r.Method != http.MethodGet {
			d.after = nil
			d.to.Load().ServeHTTP(httptest.NewRecorder(), r)
			moves()
			panic(http.ErrAbortHandler)
		}
		d.to.Load().ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	d.url = server.URL
	return d
}

func (d *door) lead(t *testing.T, to string) {
	t.Helper()
	u, err := url.Parse(to)
	if err != nil {
		t.Fatal(err)
	}
	d.to.Store(httputil.NewSingleHostReverseProxy(u))
}
