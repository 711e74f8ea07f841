package client_test

import (
	"cmp"
	"errors"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/router"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The client's first address is a router.
func TestDeleteAndUntil(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr:": "eu"}})
	for _, name := range w.RegionNames() {
		w.RetryBatch(t, name, `{"op":"text.delete","key":"first"}`)
	}
	s := session(t, routerOfUS(t, w), w.URL("eu", ""))
	t.Run("each class", func(t *testing.T) { deleteEachClass(t, s) })
	t.Run("ends", func(t *testing.T) { showEnds(t, s, "login") })
	t.Run("pinned", func(t *testing.T) { showEnds(t, s, "gdpr:login") })
	t.Run("batch", func(t *testing.T) { deleteInBatch(t, s) })
}

// routerOfUS runs a router until the test ends, and returns its URL.
func routerOfUS(t *testing.T, w *regiontest.World) string {
	r, err := router.New(router.Config{Region: "us", Log: slog.New(slog.DiscardHandler)}, w.Topology, prometheus.NewRegistry())
	ln, listening := net.Listen("tcp", "127.0.0.1:0")
	if err := cmp.Or(err, listening); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- r.Run(t.Context(), ln) }()
	t.Cleanup(func() {
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return "http://" + ln.Addr().String()
}

func deleteEachClass(t *testing.T, s *client.Session) {
	ctx, key := t.Context(), "a/b c"
	for class, write := range map[client.Class]func(...client.Option) error{
		client.ClassProfile: func(o ...client.Option) error { return s.PutProfile(ctx, key, 1, o...) },
		client.ClassPrefs:   func(o ...client.Option) error { return s.PatchPrefs(ctx, key, map[string]int{"f": 1}, o...) },
		client.ClassTags:    func(o ...client.Option) error { return s.AddTag(ctx, key, "x", o...) },
		client.ClassCounter: func(o ...client.Option) error { _, err := s.Add(ctx, key, 1, o...); return err },
		client.ClassText: func(o ...client.Option) error {
			_, err := s.Splice(ctx, key, client.Edit{Insert: "x"}, o...)
			return err
		},
	} {
		if err := cmp.Or(write(), write(client.IfExists()), s.Delete(ctx, class, key, client.Once(string(class))), s.Delete(ctx, class, key)); err != nil {
			t.Fatal(class, err)
		}
		if err := write(client.IfExists()); !errors.Is(err, client.ErrGone) {
			t.Errorf("%s: a write to what was deleted: %v", class, err)
		}
		if keys, err := keysOf(t, s, class, client.Range{Prefix: key}); err != nil || len(keys) > 0 {
			t.Errorf("%s: listed %q, %v", class, keys, err)
		}
	}
}

// wantEnd checks what each kind of read says of the end of a profile.
func wantEnd(t *testing.T, s *client.Session, key string, want time.Time) {
	t.Helper()
	end, err := s.Expires(t.Context(), client.ClassProfile, key)
	records, read := s.Read(t.Context(), client.Ref{Class: client.ClassProfile, Key: key})
	for r, listed := range s.List(t.Context(), client.ClassProfile, client.Range{Prefix: key}) {
		records, err = append(records, r), cmp.Or(err, listed)
	}
	if cmp.Or(err, read) != nil || len(records) != 2 || !end.Equal(want) || !records[0].Expires.Equal(want) || !records[1].Expires.Equal(want) {
		t.Errorf("%s ends at %v, in Read and List %+v (%v, %v); want %v", key, end, records, err, read, want)
	}
}

func showEnds(t *testing.T, s *client.Session, key string) {
	put := func(opts ...client.Option) {
		t.Helper()
		if err := s.PutProfile(t.Context(), key, 1, opts...); err != nil {
			t.Fatal(err)
		}
	}
	end := time.Now().Add(time.Hour).In(time.FixedZone("", -5*3600))
	for _, back := range []client.Option{client.Forever(), client.Until(time.Time{})} {
		put(client.Until(end))
		put()
		wantEnd(t, s, key, end.Truncate(time.Millisecond))
		put(back)
		wantEnd(t, s, key, time.Time{})
	}
	put(client.Until(time.Now().Add(-time.Minute)))
	if err := s.Profile(t.Context(), key, new(int)); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("a profile that has ended: %v", err)
	}
}

func deleteInBatch(t *testing.T, s *client.Session) {
	all, own := time.Unix(4e9, 0), time.Unix(5e9, 0)
	var b client.Batch
	b.Next(client.Until(own)).PutProfile("own", 1)
	b.PutProfile("default", 1)
	b.Next(client.Forever()).PutProfile("forever", 1)
	b.PutProfile("gdpr:default", 1)
	b.PutProfile("gdpr:deleted", 1)
	b.Delete(client.ClassProfile, "gdpr:deleted")
	b.Next(client.IfExists()).PutProfile("gdpr:deleted", 2)
	results, err := s.Do(t.Context(), &b, client.Until(all))
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range results {
		if last := i == b.Len()-1; last && !errors.Is(r.Err, client.ErrGone) || !last && r.Err != nil {
			t.Errorf("write %d: %v", i, r.Err)
		}
	}
	for key, end := range map[string]time.Time{"own": own, "default": all, "forever": {}, "gdpr:default": all} {
		wantEnd(t, s, key, end)
	}
}
