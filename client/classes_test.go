package client_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

type person struct {
	Name string `json:"name"`
}

// One user of every class, whose requests reach another region each time, reads what he wrote.
func TestSession_ReadsItsWritesInEveryRegion(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{})
	user := ""
	// as is the user again, at the next region.
	as := func(region string) *client.Session {
		c, err := client.New(client.Config{Addresses: []string{w.URL(region, "")}, Ack: client.Peer})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		s, err := c.Session(user)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	ctx := t.Context()
	check := func(s *client.Session, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		user = s.Seen()
	}

	us := as("us")
	check(us, us.PutProfile(ctx, "a/b", person{"Ada"}))
	_, err := us.Add(ctx, "a/b", 5)
	check(us, err)
	check(us, us.AddTag(ctx, "a/b", `"quoted" & <é>`))
	check(us, us.PatchPrefs(ctx, "a/b", map[string]any{"theme": "dark", "gone": 1}))
	eu := as("eu")
	check(eu, eu.PatchPrefs(ctx, "a/b", map[string]any{"gone": nil}))
	if n, err := eu.Add(ctx, "a/b", -2); n != 3 {
		t.Errorf("5 less 2 is %d (%v)", n, err)
	}
	user = eu.Seen()

	ap := as("ap")
	var ada person
	var prefs map[string]string
	check(ap, errors.Join(ap.Profile(ctx, "a/b", &ada), ap.Prefs(ctx, "a/b", &prefs)))
	tags, err := ap.Tags(ctx, "a/b")
	check(ap, err)
	if ada.Name != "Ada" || len(prefs) != 1 || prefs["theme"] != "dark" || !slices.Equal(tags, []string{`"quoted" & <é>`}) {
		t.Errorf("ap shows %+v, %v and %q", ada, prefs, tags)
	}
	check(ap, ap.RemoveTag(ctx, "a/b", tags[0]))
	if err := ap.Profile(ctx, "nobody", &ada); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("of nobody: %v", err)
	}

	user = "us=4000000000000" // a session that is ahead of all regions gets ErrBehind at its deadline
	soon, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if _, err := as("us").Counter(soon, "a/b"); !errors.Is(err, client.ErrBehind) {
		t.Errorf("ahead of all: %v", err)
	}
}

func TestSession_Handles(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{})
	s := session(t, w.URL("eu", ""))
	ctx := t.Context()
	if holder, err := s.Claim(ctx, "ada", "user:1"); err != nil || holder != "user:1" {
		t.Fatalf("%q, %v", holder, err)
	}
	if holder, err := s.Claim(ctx, "ada", "user:2"); !errors.Is(err, client.ErrTaken) || holder != "user:1" {
		t.Errorf("a second claim: %q, %v", holder, err)
	}
	if err := s.Release(ctx, "ada", "user:1"); err != nil {
		t.Error(err)
	}
	if holder, err := s.Handle(ctx, "ada"); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("after the release: %q, %v", holder, err)
	}
}

// Each write of a batch stands or fails by itself, and one that is repeated under its name has
// no effect.
func TestSession_Batch(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	s := session(t, w.URL("us", ""))
	for range 2 {
		var b client.Batch
		b.Add("n", 2)
		b.Add("n", -1)
		b.Add("..", 1)
		b.PutProfile("p", nil)
		b.AddTag("t", "go")
		b.RemoveTag("t", "go")
		b.PatchPrefs("f", map[string]int{"a": 1})
		results, err := s.Do(t.Context(), &b, client.Once("the same"))
		if err != nil || len(results) != b.Len() {
			t.Fatalf("%d results: %v", len(results), err)
		}
		for i, r := range results {
			if bad := i == 2; bad != (r.Err != nil) {
				t.Errorf("write %d: %v", i, r.Err)
			}
		}
		if results[1].Count != 1 {
			t.Errorf("the counter is at %d, want 1", results[1].Count)
		}
	}
	if n, err := s.Counter(t.Context(), "n"); err != nil || n != 1 {
		t.Errorf("the counter is at %d, want 1 (%v)", n, err)
	}
	var b client.Batch
	b.PutProfile("p", func() {})
	if _, err := s.Do(t.Context(), &b); err == nil {
		t.Error("a function is taken for JSON")
	}
}

// Writes whose response nobody reads ask for none, and the session still knows what it has seen. Regions
// of before respond with a body all the same.
func TestSession_AsksForNoMoreThanItReads(t *testing.T) {
	for _, status := range []int{http.StatusNoContent, http.StatusOK} {
		region := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Prefer"); got != "return=minimal" {
				t.Errorf("%s %s: got Prefer %q", r.Method, r.URL, got)
			}
			w.Header().Set("X-Version-Vector", "us=7")
			w.WriteHeader(status)
			if status == http.StatusOK {
				_, _ = io.WriteString(w, `{"key":"a","value":{},"version_vector":"us=7"}`)
			}
		}))
		defer region.Close()
		s, ctx := session(t, region.URL), t.Context()
		err := errors.Join(s.PutProfile(ctx, "a", 1), s.AddTag(ctx, "a", "b"), s.RemoveTag(ctx, "a", "b"), s.PatchPrefs(ctx, "a", map[string]int{}))
		if err != nil || s.Seen() != "us=7" {
			t.Errorf("%d: got %v, and has seen %q", status, err, s.Seen())
		}
	}
}

// What JSON would make the same name is refused, and nothing is sent.
func TestSession_RefusesNamesThatAreNotUTF8(t *testing.T) {
	region := serve(t, ok)
	s, ctx, bad := session(t, region.URL), t.Context(), "user\xff"
	for what, write := range map[string]func() error{
		"claimant":  func() error { _, err := s.Claim(ctx, "ada", bad); return err },
		"releasing": func() error { return s.Release(ctx, "ada", bad) },
		"tag":       func() error { return s.AddTag(ctx, "a", bad) },
		"untagging": func() error { return s.RemoveTag(ctx, "a", bad) },
		"field":     func() error { return s.PatchPrefs(ctx, "a", map[string]int{bad: 1}) },
		"key, tag and field of a batch": func() error {
			for _, add := range []func(*client.Batch){
				func(b *client.Batch) { b.Add(bad, 1) },
				func(b *client.Batch) { b.AddTag("a", bad) },
				func(b *client.Batch) { b.PatchPrefs("a", map[string]int{bad: 1}) },
			} {
				var b client.Batch
				if add(&b); b.Len() != 1 {
					return nil
				}
				if _, err := s.Do(ctx, &b); err == nil {
					return nil
				}
			}
			return errors.New("all are refused")
		},
	} {
		if err := write(); err == nil || len(region.asked()) > 0 {
			t.Errorf("%s: it was sent", what)
		}
	}
}

func TestSession_ReadsEveryClass(t *testing.T) {
	for _, c := range region.Classes() {
		name := strings.ToUpper(c.String()[:1]) + c.String()[1:]
		if _, ok := reflect.TypeFor[*client.Session]().MethodByName(name); !ok {
			t.Errorf("Session has no method %s", name)
		}
	}
}
