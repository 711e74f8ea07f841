package client_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// shop is a world for atomic batches. Keys with the prefix gdpr: stay in eu, those with ccpa: in us.
type shop struct{ *regiontest.World }

func TestAtomic(t *testing.T) {
	t.Parallel()
	w := shop{regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu", "ccpa:": "us"}})}
	for _, name := range w.RegionNames() {
		w.RetryBatch(t, name, `{"op":"text.delete","key":"first"}`)
	}
	t.Run("all or none", w.allOrNone)
	t.Run("the examples", w.examples)
	t.Run("stock", w.stock)
	t.Run("pinned", w.pinned)
	t.Run("lost", w.lost)
	t.Run("late", w.late)
	t.Run("a refused repeat", w.refusedRepeat)
	t.Run("without a claim", w.withoutClaim)
	t.Run("repeated by the application", w.repeatedByName)
	t.Run("with a hand-over", w.handOver)
	t.Run("silence", w.silence)
	t.Run("a region ends", w.regionEnds)
}

// order claims a name, and counts under it.
func order(name string) *client.Batch {
	var b client.Batch
	b.Claim(name, "attempt:"+name)
	b.Add(name, 1)
	return &b
}

// counted checks a counter in each region, once they agree.
func (w shop) counted(t *testing.T, key, want string) {
	t.Helper()
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if got := w.OK(t, name, "GET", "/counter/"+key, "").Field("value"); got != want {
			t.Errorf("%s is %s in %s, want %s", key, got, name, want)
		}
	}
}

// refusedLine checks that err names a line and its reason, and is not ErrUnknown.
func refusedLine(t *testing.T, err, reason error, line int, key string) *client.Problem {
	t.Helper()
	l, p := (*client.LineError)(nil), (*client.Problem)(nil)
	if !errors.Is(err, reason) || errors.Is(err, client.ErrUnknown) || !errors.As(err, &l) || !errors.As(err, &p) || l.Line != line || l.Key != key {
		t.Fatalf("got %v, want %v in line %d for %s", err, reason, line, key)
	}
	return p
}

func (w shop) allOrNone(t *testing.T) {
	s := session(t, w.URL("us", ""))
	if results, err := s.Atomic(t.Context(), order("whole")); err != nil || !slices.Equal(results, []client.Result{{}, {Count: 1}}) || s.Seen() == "" {
		t.Fatalf("%v, %v; seen %q", results, err, s.Seen())
	}
	_, err := s.Atomic(t.Context(), order("whole")) // no repeat, although the claimant is the same
	if p := refusedLine(t, err, client.ErrTaken, 1, "whole"); p.Claimant != "attempt:whole" {
		t.Errorf("the claimant is %q", p.Claimant)
	}
	var gone, free client.Batch
	gone.Add("whole", 1)
	gone.Next(client.IfExists()).PutProfile("nobody", 1)
	_, err = s.Atomic(t.Context(), &gone)
	refusedLine(t, err, client.ErrGone, 2, "nobody")
	free.Add("whole", 1)
	free.Release("free", "a")
	_, err = s.Atomic(t.Context(), &free)
	refusedLine(t, err, client.ErrNotFound, 2, "free")
	w.counted(t, "whole", "1")
}

func (w shop) examples(t *testing.T) {
	left, leave := context.WithCancel(t.Context())
	leave()
	s, far := session(t, w.URL("us", "")), session(t, w.URL("ap", ""))
	account, err := signUp(left, s, "ada", "ada@example.com")
	if holder, _ := far.Handle(t.Context(), "ada"); err != nil || holder != account {
		t.Fatalf("%v; %s has the name of %s", err, holder, account)
	}
	second, err := signUp(left, far, "ada", "eva@example.com")
	if !errors.Is(err, client.ErrTaken) || !errors.Is(far.Prefs(t.Context(), second, new(any)), client.ErrNotFound) {
		t.Errorf("a second account with the name: %v", err)
	}
	cart := map[string]int64{"lamp": 2}
	if err := s.PatchPrefs(t.Context(), "cart:ada", cart); err != nil {
		t.Fatal(err)
	}
	if _, err := s.AddStock(t.Context(), "lamp", 3, client.With(client.All)); err != nil {
		t.Fatal(err)
	}
	for press, at := range []*client.Session{s, far} {
		if placed, err := checkOut(left, at, "ada", "17", cart); err != nil || placed != (press == 0) {
			t.Errorf("press %d: %v, %v", press, placed, err)
		}
	}
	if err := s.Prefs(t.Context(), "cart:ada", new(any)); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("the cart: %v", err)
	}
	_, err = checkOut(left, s, "eva", "18", cart)
	if p := refusedLine(t, err, client.ErrSoldOut, 3, "lamp"); p.Left != 1 {
		t.Errorf("%d are left of 3 after an order of 2", p.Left)
	}
	if _, err := s.Handle(t.Context(), "order:18"); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("the order that is sold out: %v", err)
	}
}

// The first address is a router, the second a region that is not the home.
func (w shop) pinned(t *testing.T) {
	var asked []string
	router, home := routerOfUS(t, w.World), newWire(t, w.URL("eu", ""))
	c, err := client.New(client.Config{
		Addresses: []string{router, w.URL("ap", ""), home.url()},
		Observe:   func(_ context.Context, a client.Attempt) { asked = append(asked, a.Address) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	for i, m := range []mishap{responseLost, none} {
		asked = nil
		home.have(m)
		b := order(fmt.Sprint("pinned-", i))
		b.Claim(fmt.Sprint("ccpa:", i), "a") // a handle is never pinned
		b.Add("gdpr:ada", 1)
		if results, err := c.Atomic(t.Context(), b); err != nil || results[3].Count != int64(i+1) {
			t.Fatalf("%v, %v", results, err)
		}
	}
	if !slices.Equal(asked, []string{home.url()}) {
		t.Errorf("the home is known, and %q were asked", asked)
	}
	for _, address := range []string{router, w.URL("us", "")} {
		b := order("homeless")
		b.Add("gdpr:ada", 1)
		_, err = session(t, address).Atomic(t.Context(), b)
		refusedLine(t, err, client.ErrPinned, 3, "gdpr:ada")
		b.Add("ccpa:ada", 1)
		if _, err = session(t, address).Atomic(t.Context(), b); !strings.Contains(fmt.Sprint(err), "422") {
			t.Errorf("two homes at %s: %v", address, err)
		}
	}
	w.counted(t, "homeless", "0")
}
