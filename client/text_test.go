package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
	problems "github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A user edits the version that he has read, while others go on with the text. Once that version is garbage-collected he gets the
// present one.
func TestSession_Splice(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	s := session(t, w.URL("us", ""))
	ctx, cancel := context.WithTimeout(t.Context(), 2*regiontest.Timeout) // on a busy machine the last edit outlasts the session's Timeout
	defer cancel()
	edit := func(e client.Edit, want string) client.Text {
		t.Helper()
		now, err := s.Splice(ctx, "note", e)
		if err != nil || now.Text != want {
			t.Fatalf("%q, %v, want %q", now.Text, err, want)
		}
		return now
	}
	read := edit(client.Edit{At: client.End, Insert: "hello 👋 wörld"}, "hello 👋 wörld")
	edit(client.Edit{At: 0, Delete: 5, Insert: "bye"}, "bye 👋 wörld")
	edit(client.Edit{At: 8, Delete: 5, Insert: "all", Seen: read.Version}, "bye 👋 all")

	for range 25 {
		var many client.Batch
		for range 1000 {
			many.Splice("note", client.Edit{At: client.End, Insert: "."})
		}
		if results, err := s.Do(ctx, &many); err != nil || results[999].Err != nil {
			t.Fatal(err)
		}
	}
	edit(client.Edit{At: 0, Delete: 6}, "all"+strings.Repeat(".", 25_000))
	want := "all" + strings.Repeat(".", 25_000)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		now, err := s.Splice(ctx, "note", client.Edit{At: 0, Seen: read.Version})
		if err == nil {
			return "the first version can still be edited"
		}
		if !errors.Is(err, client.ErrOutdated) || now.Text != want {
			t.Fatalf("%.20q, %v", now.Text, err)
		}
		read = now
		return ""
	})
	edit(client.Edit{At: 3, Delete: 25_000, Insert: "!", Seen: read.Version}, "all!")
	if now, err := s.Text(ctx, "note"); err != nil || now.Text != "all!" {
		t.Errorf("%q, %v", now.Text, err)
	}
}

// A text of any length can be pasted: into the version that a user has seen, also through a router of an older build, which takes
// 64 KiB.
func TestSession_SpliceLongTexts(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	region, err := url.Parse(w.URL("us", ""))
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(region)
	older := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.ContentLength > 64<<10 {
			problems.Write(rw, http.StatusRequestEntityTooLarge, "too-large", "")
			return
		}
		proxy.ServeHTTP(rw, r)
	}))
	defer older.Close()
	for address, chars := range map[string]int{w.URL("us", ""): 300_000, older.URL: 70_000} {
		s, ctx := session(t, address), t.Context()
		read, err := s.Splice(ctx, address, client.Edit{Insert: "<old>"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Splice(ctx, address, client.Edit{Insert: "before "}); err != nil {
			t.Fatal(err)
		}
		var long strings.Builder
		for i := 0; long.Len() < chars; i++ {
			fmt.Fprintf(&long, "%d é\n", i)
		}
		now, err := s.Splice(ctx, address, client.Edit{At: 1, Delete: 3, Insert: long.String(), Seen: read.Version})
		if err != nil || now.Text != "before <"+long.String()+">" {
			t.Errorf("%d characters: %v, %d characters, %.100q", chars, err, len(now.Text), now.Text)
		}
		_, err = s.Splice(ctx, address, client.Edit{Insert: strings.Repeat("x", 1_000_000)})
		if err == nil || !strings.Contains(err.Error(), "at most 1000000 ") {
			t.Errorf("too many characters: %v", err)
		}
	}
}
