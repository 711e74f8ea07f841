package client_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestRecords(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Pins: region.Pins{"gdpr:": "eu"}})
	t.Run("one moment", func(t *testing.T) { showOneMoment(t, w) })
	t.Run("each once", func(t *testing.T) { listEachOnce(t, session(t, w.URL("us", ""))) })
	t.Run("each class", func(t *testing.T) { readEachClass(t, session(t, w.URL("us", ""))) })
	t.Run("pinned", func(t *testing.T) { followPins(t, w) })
	t.Run("pinned next", func(t *testing.T) { keepNextAtHome(t, w) })
	t.Run("empty pages", func(t *testing.T) { listPastExpired(t, w) })
}

func keysOf(t *testing.T, s *client.Session, class client.Class, of client.Range) (keys []string, err error) {
	for record, err := range s.List(t.Context(), class, of) {
		if err != nil {
			return keys, err
		}
		keys = append(keys, record.Key)
	}
	return keys, nil
}

// showOneMoment has ap add a tag and count it, by turns. So the number of ap's entries determines both records.
func showOneMoment(t *testing.T, w *regiontest.World) {
	const rounds = 100
	writer, reader := session(t, w.URL("ap", "")), session(t, w.URL("ap", ""))
	var writes sync.WaitGroup
	defer writes.Wait()
	writes.Go(func() {
		for n := range rounds {
			tagged := writer.AddTag(t.Context(), "cart", fmt.Sprint(n))
			if _, err := writer.Add(t.Context(), "cart", 1); cmp.Or(tagged, err) != nil {
				t.Error(tagged, err)
			}
		}
	})
	entries := func(r client.Record) int {
		v, _ := crdt.ParseVector(r.Version)
		return int(v[crdt.Origin{Region: "ap", Epoch: 1}])
	}
	for count := 0; count < rounds && !t.Failed(); {
		got, err := reader.Read(t.Context(), client.Ref{Class: client.ClassTags, Key: "cart"}, client.Ref{Class: client.ClassCounter, Key: "cart"})
		if err != nil || got[1].Decode(&count) != nil || count != entries(got[1])/2 || len(got[0].Tags) != entries(got[1])-count {
			t.Errorf("Read: the counter is %d in %+v, %v", count, got, err)
		}
		for r, err := range reader.List(t.Context(), client.ClassTags, client.Range{Prefix: "cart"}) {
			if err != nil || len(r.Tags) != (entries(r)+1)/2 {
				t.Errorf("List: %d tags at %s, %v", len(r.Tags), r.Version, err)
			}
		}
	}
}

// listEachOnce removes each set that it was shown, and adds others before it.
func listEachOnce(t *testing.T, s *client.Session) {
	var batch client.Batch
	var want, got []string
	for n := range 20 {
		want = append(want, fmt.Sprintf("a/b &+%02d", n))
		batch.AddTag(want[n], "x")
	}
	if _, err := s.Do(t.Context(), &batch); err != nil {
		t.Fatal(err)
	}
	for r, err := range s.List(t.Context(), client.ClassTags, client.Range{Prefix: "a/b &+", Descending: true, PageSize: 3}) {
		if err := cmp.Or(err, s.RemoveTag(t.Context(), r.Key, "x"), s.AddTag(t.Context(), r.Key+"a", "x"), s.AddTag(t.Context(), r.Key+"b", "x")); err != nil {
			t.Fatal(err)
		}
		got = append(got, r.Key)
	}
	if slices.Reverse(want); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if _, err := keysOf(t, s, "carts", client.Range{}); err == nil {
		t.Error("an unknown class was listed")
	}
}

func readEachClass(t *testing.T, s *client.Session) {
	_, claimed := s.Claim(t.Context(), "zoé", "user:1")
	_, other := s.Claim(t.Context(), "zoé2", "user:2")
	_, spliced := s.Splice(t.Context(), "zoe\u0301", client.Edit{Insert: "world"})
	if err := cmp.Or(claimed, other, spliced, s.Release(t.Context(), "zoé2", "user:2")); err != nil {
		t.Fatal(err)
	}
	got := map[region.Class]client.Record{}
	for _, class := range region.Classes() {
		records, err := s.Read(t.Context(), client.Ref{Class: client.Class(class.String()), Key: "zoe\u0301"})
		if err != nil {
			t.Fatal(class, err)
		}
		got[class] = records[0]
	}
	if got[region.Handle].Claimant != "user:1" || got[region.Text].Text != "world" || !errors.Is(got[region.Prefs].Decode(nil), client.ErrNotFound) {
		t.Errorf("got %+v", got)
	}
	if now, err := s.Splice(t.Context(), "zoe\u0301", client.Edit{At: 5, Insert: "!", Seen: got[region.Text].Version}); now.Text != "world!" {
		t.Errorf("an edit of the version that was read: %+v, %v", now, err)
	}
	if held, err := keysOf(t, s, client.ClassHandle, client.Range{Prefix: "zoe\u0301"}); err != nil || !slices.Equal(held, []string{"zoé"}) {
		t.Errorf("handles %q, %v", held, err)
	}
}

func followPins(t *testing.T, w *regiontest.World) {
	both := func() *client.Session { return session(t, w.URL("us", ""), w.URL("eu", "")) }
	us := session(t, w.URL("us", ""))
	if err := cmp.Or(both().PutProfile(t.Context(), "gdpr:ada", 1), us.PutProfile(t.Context(), "guest", 2, client.With(client.All))); err != nil {
		t.Fatal(err)
	}
	w.WaitConverged(t)
	if keys, err := keysOf(t, both(), client.ClassProfile, client.Range{Prefix: "gdpr:a"}); err != nil || !slices.Equal(keys, []string{"gdpr:ada"}) {
		t.Errorf("a pinned prefix: %q, %v", keys, err)
	}
	if keys, err := keysOf(t, us, client.ClassProfile, client.Range{Prefix: "g"}); !errors.Is(err, client.ErrPinned) || !slices.Equal(keys, []string{"guest"}) {
		t.Errorf("a prefix of a pinned one: %q, %v", keys, err)
	}
	refs := []client.Ref{{Class: client.ClassProfile, Key: "guest"}, {Class: client.ClassProfile, Key: "gdpr:ada"}}
	if got, err := both().Read(t.Context(), refs...); err != nil || string(got[0].Value)+string(got[1].Value) != "21" {
		t.Errorf("with an address of eu: %+v, %v", got, err)
	}
	if got, err := us.Read(t.Context(), refs...); err != nil || string(got[0].Value) != "2" || !errors.Is(got[1].Err, client.ErrPinned) {
		t.Errorf("without one: %+v, %v", got, err)
	}
}

// keepNextAtHome stops eu after a page that ends with a pinned key. us would respond, but must not be sent that key.
func keepNextAtHome(t *testing.T, w *regiontest.World) {
	s := session(t, w.URL("eu", ""), w.URL("us", ""))
	if err := cmp.Or(s.AddTag(t.Context(), "gdpr:ada", "x"), s.AddTag(t.Context(), "guest", "x", client.With(client.All))); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var got []string
	for r, err := range s.List(ctx, client.ClassTags, client.Range{Prefix: "g", PageSize: 1}) {
		if got = append(got, r.Key); len(got) == 1 && err == nil {
			w.Stop(t, "eu")
			time.AfterFunc(time.Second, cancel)
		}
	}
	if !slices.Equal(got, []string{"gdpr:ada", ""}) {
		t.Errorf("got %q, want one record and an error", got)
	}
}

// listPastExpired lists the records around more expired ones than two pages skip. These keep their rows, as eu is stopped.
func listPastExpired(t *testing.T, w *regiontest.World) {
	w.Exec(t, "us", w.DatabaseName("us"), fmt.Sprintf(`
		insert into profile select 's:' || n, '1', 1, 'eu', 1, n from generate_series(10000, 31000) n;
		insert into life select 'profile', 's:' || n, 'expires', '%s', 1, 'eu', 1, n from generate_series(10001, 30999) n`, region.ExpiryAt(time.Now())))
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.OK(t, "us", "GET", "/profile?prefix=s:&after=s:10000", ""); a.Field("next") != "s:20000" || !strings.Contains(a.Body, `"items":[]`) {
			return fmt.Sprintf("want an empty page with a next, got %.100s", a.Body)
		}
		return ""
	})
	if got, err := keysOf(t, session(t, w.URL("us", "")), client.ClassProfile, client.Range{Prefix: "s:"}); err != nil || !slices.Equal(got, []string{"s:10000", "s:31000"}) {
		t.Errorf("got %d keys, want the first and the last: %v", len(got), err)
	}
}
