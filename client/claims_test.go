package client_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// route is addresses by which the way to us goes over a wire.
type route struct {
	*wire
	addresses []string
}

// before returns a session whose next atomic batch has a mishap. It is of a new client: one that has had a mishap avoids the wire.
func (r route) before(t *testing.T, m mishap) *client.Session {
	t.Helper()
	c, err := client.New(client.Config{Addresses: r.addresses})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, _ := c.Session("")
	if _, err := s.Counter(t.Context(), "a"); err != nil { // by which the client knows which region responds there
		t.Fatal(err)
	}
	s.Reset()
	if mishap(r.next.Swap(int32(m))) != none {
		t.Fatal("the last batch went another way")
	}
	return s
}

// routes are the ways by which a repeat gets to another region.
func (w shop) routes(t *testing.T) map[string]route {
	direct, behind, before := newWire(t, w.URL("us", "")), newWire(t, w.URL("us", "")), newWire(t, routerOfUS(t, w.World))
	wired := *w.Topology
	wired.Regions = slices.Clone(wired.Regions)
	wired.Regions[0].HTTP = behind.address
	return map[string]route{
		"client":           {direct, []string{direct.url(), w.URL("eu", "")}},
		"router":           {behind, []string{routerOfUS(t, &regiontest.World{Topology: &wired})}},
		"client-of-router": {before, []string{before.url(), w.URL("eu", "")}},
	}
}

// The results of an order.
var repeated, made = []client.Result{{Repeated: true}, {Repeated: true}}, []client.Result{{}, {Count: 1}}

func (w shop) lost(t *testing.T) {
	for name, r := range w.routes(t) {
		for m, want := range map[mishap][]client.Result{responseLost: repeated, requestLost: made} {
			key := fmt.Sprint("lost-", name, m)
			s := r.before(t, m)
			if results, err := s.Atomic(t.Context(), order(key)); err != nil || !slices.Equal(results, want) {
				t.Fatalf("%s: %v, %v; want %v", key, results, err, want)
			}
			w.shows(t, s.Seen(), key)
			w.counted(t, key, "1")
		}
	}
}

// shows checks that a session has seen the batch that counted under a key: it is read in the region that learns of it last.
func (w shop) shows(t *testing.T, seen, key string) {
	t.Helper()
	if n := w.OK(t, "ap", "GET", "/counter/"+key, "", "X-Min-Version-Vector", seen, "Prefer", "wait=30").Field("value"); seen == "" || n != "1" {
		t.Errorf("who has seen %q reads %s as %s", seen, key, n)
	}
}

// The first attempt arrives after its repeat was made.
func (w shop) late(t *testing.T) {
	for name, r := range w.routes(t) {
		if results, err := r.before(t, requestLate).Atomic(t.Context(), order("late-"+name)); err != nil || !slices.Equal(results, made) {
			t.Fatalf("%s: %v, %v", name, results, err)
		}
		if status := r.deliver(t); status != "409" {
			t.Errorf("%s: the first attempt gets %s", name, status)
		}
		w.counted(t, "late-"+name, "1")
	}
}

// The first attempt arrives after its repeat was refused, and is made: nobody may have said that nothing was written.
func (w shop) refusedRepeat(t *testing.T) {
	for name, r := range w.routes(t) {
		key := "refused-" + name
		b := order(key)
		b.Next(client.IfExists()).PutProfile(key, 2)
		if _, err := r.before(t, requestLate).Atomic(t.Context(), b); !errors.Is(err, client.ErrUnknown) || errors.Is(err, client.ErrGone) {
			t.Fatalf("%s, a record that is gone: %v", name, err)
		}
		w.OK(t, "us", "PUT", "/profile/"+key, "1")
		gone := r.deliver(t)

		key += "-taken"
		w.OK(t, "us", "PUT", "/handle/"+key, `{"claimant":"other"}`)
		_, err := r.before(t, requestLate).Atomic(t.Context(), order(key))
		if p := (*client.Problem)(nil); !errors.Is(err, client.ErrUnknown) || !errors.Is(err, client.ErrTaken) || !errors.As(err, &p) || p.Claimant != "other" {
			t.Fatalf("%s, another's handle: %v", name, err)
		}
		w.OK(t, "us", "DELETE", "/handle/"+key+"?claimant=other", "")
		if taken := r.deliver(t); gone != "200" || taken != "200" {
			t.Errorf("%s: the first attempts get %s and %s", name, gone, taken)
		}
	}
}

// Only the region that knows its Idempotency-Key knows the outcome of a batch that leaves no handle taken.
func (w shop) withoutClaim(t *testing.T) {
	for name, r := range w.routes(t) {
		for i, names := range [][]string{nil, {"own", "own"}, {"zoe\u0308", "zo\u00eb"}} {
			key := fmt.Sprint("unclaimed-", name, i)
			var b client.Batch
			b.Add(key, 1)
			if names != nil {
				b.Claim(key+names[0], "a")
				b.Release(key+names[1], "a")
			}
			results, err := r.before(t, responseLost).Atomic(t.Context(), &b)
			if name == "client" && (err != nil || results[0] != client.Result{Count: 1}) || name != "client" && !errors.Is(err, client.ErrUnknown) {
				t.Errorf("%s: %v, %v", key, results, err)
			}
			w.counted(t, key, "1")
		}
	}
}

// A call ends without a response. The next one with its name is a repeat.
func (w shop) repeatedByName(t *testing.T) {
	r := w.routes(t)["client"]
	s := r.before(t, responseLate)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { _, err := s.Atomic(ctx, order("named"), client.Once("named")); ended <- err }()
	w.waitMade(t, "named")
	if cancel(); !errors.Is(<-ended, client.ErrUnknown) {
		t.Error("the first call knows its outcome")
	}
	r.have(requestLost)
	if results, err := s.Atomic(t.Context(), order("named"), client.Once("named")); err != nil || !slices.Equal(results, repeated) {
		t.Errorf("%v, %v", results, err)
	}
	w.counted(t, "named", "1")
}

// waitMade waits until eu has the batch that counted under a key.
func (w shop) waitMade(t *testing.T, key string) {
	t.Helper()
	regiontest.Eventually(t, time.Minute, func() string {
		if w.OK(t, "eu", "GET", "/counter/"+key, "").Field("value") != "1" {
			return "the batch is not made"
		}
		return ""
	})
}

// The lines of another handle come before the claim, and are refused in the repeat too.
func (w shop) handOver(t *testing.T) {
	r := w.routes(t)["client"]
	w.OK(t, "us", "PUT", "/handle/heirloom", `{"claimant":"ada"}`)
	var b client.Batch
	b.Release("heirloom", "ada")
	b.Claim("heirloom", "eva")
	b.Claim("will", "attempt:1")
	b.Add("will", 1)
	if results, err := r.before(t, responseLost).Atomic(t.Context(), &b); err != nil || !results[0].Repeated {
		t.Errorf("%v, %v", results, err)
	}
	w.counted(t, "will", "1")
}

func (w shop) silence(t *testing.T) {
	r := w.routes(t)["client"]
	if results, err := r.before(t, responseLate).Atomic(t.Context(), order("silence")); err != nil || !slices.Equal(results, repeated) {
		t.Errorf("%v, %v", results, err)
	}
	w.counted(t, "silence", "1")
}

// The region has made the batch, and ends before its response arrives. It remains down.
func (w shop) regionEnds(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var calls sync.WaitGroup
	defer calls.Wait()
	routes := w.routes(t)
	for _, name := range []string{"client", "router"} {
		s := routes[name].before(t, responseLate)
		calls.Go(func() {
			if results, err := s.Atomic(ctx, order("last-"+name)); err != nil || !slices.Equal(results, repeated) {
				t.Errorf("%s: %v, %v", name, results, err)
			}
		})
		w.waitMade(t, "last-"+name)
	}
	w.Stop(t, "us")
}
