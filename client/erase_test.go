package client_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func clientOf(t *testing.T, cfg client.Config, addresses ...string) *client.Client {
	t.Helper()
	cfg.Addresses = addresses
	c, err := client.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func subjectOf(n string) client.Subject {
	return client.Subject{Prefixes: []string{"person/" + n + "/"}}
}

// The client's first address is a router, whose region is not the home of the pinned keys.
func TestErase_InAWorldOfTwo(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr/": "eu"}})
	us, eu, ctx := w.URL("us", ""), w.URL("eu", ""), t.Context()
	c, pinned := clientOf(t, client.Config{}, routerOfUS(t, w), eu), client.Subject{Keys: []string{"gdpr/4"}}
	if id, err := c.Erase(ctx, pinned); err != nil || id == "" {
		t.Fatalf("a pinned key: %q, %v", id, err)
	}
	if n := w.QueryInt(t, "eu", "select count(*) from idempotency"); n > 0 {
		t.Error("the order has left an idempotency key")
	}
	if id, err := clientOf(t, client.Config{}, us).Erase(ctx, pinned); !errors.Is(err, client.ErrPinned) || id != "" {
		t.Errorf("without an address of eu: %q, %v", id, err)
	}
	if _, err := c.Erasure(ctx, "none"); !errors.Is(err, client.ErrNotFound) {
		t.Errorf("an erasure that nobody has ordered: %v", err)
	}

	w.Stop(t, "eu")
	id, err := c.Erase(ctx, subjectOf("4"))
	if !errors.Is(err, client.ErrNotAcknowledged) {
		t.Errorf("without a peer that responds: %v", err)
	}
	if e, err := c.Erasure(ctx, id); err != nil || e.ID != id || e.Done || e.Stage != "deleting" {
		t.Errorf("erasure %q: %+v, %v", id, e, err)
	}
	if _, err := c.Erase(ctx, subjectOf("5"), client.With(client.Local)); err != nil {
		t.Errorf("with Local: %v", err)
	}
	if err := session(t, us).PutProfile(ctx, "person/4/name", "Ada"); !errors.Is(err, client.ErrErased) {
		t.Errorf("a write to the subject: %v", err)
	}
}

// inTurn is an address that gives its responses in turn, and then the last one again. A number is the status of a problem.
func inTurn(t *testing.T, responses ...any) string {
	var asked atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		switch response := responses[min(int(asked.Add(1)), len(responses))-1].(type) {
		case string:
			_, _ = io.WriteString(w, response)
		case int:
			problem(w, response, map[int]string{403: "forbidden", 404: "absent", 503: "not-ready", 504: "unknown-outcome"}[response])
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestErase_IsRepeatedUntilItHasAnID(t *testing.T) {
	t.Parallel()
	cfg := client.Config{Timeout: time.Second}
	if id, err := clientOf(t, cfg, serve(t, broken).URL, inTurn(t, 504), inTurn(t, `{"id":"a"}`)).Erase(t.Context(), subjectOf("4")); err != nil || id != "a" {
		t.Errorf("got %q, %v", id, err)
	}
	if id, err := clientOf(t, cfg, inTurn(t, 504, 503)).Erase(t.Context(), subjectOf("4")); !errors.Is(err, client.ErrUnknown) || id != "" {
		t.Errorf("without a response: %q, %v", id, err)
	}
	if _, err := clientOf(t, cfg, inTurn(t, `{}`)).Erase(t.Context(), subjectOf("4")); err == nil {
		t.Error("a response without an id is a success")
	}
}

func TestErase_RefusesWhatCannotBeSent(t *testing.T) {
	s := serve(t, ok)
	c := clientOf(t, client.Config{}, s.URL)
	for i, change := range []client.Option{client.Once("a"), client.Forever(), client.IfExists(), client.With("most")} {
		if _, err := c.Erase(t.Context(), subjectOf("4"), change); err == nil {
			t.Errorf("option %d is accepted", i)
		}
	}
	if _, err := c.Erase(t.Context(), subjectOf("\xff")); err == nil || len(s.asked()) > 0 {
		t.Errorf("got %v, after %d requests", err, len(s.asked()))
	}
}

// Neither a region that does not know an erasure nor one that knows none has the last word.
func TestErasure_IsAskedOfTheNextAddress(t *testing.T) {
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { problem(w, 404, "no-route") }))
	defer older.Close()
	if e, err := clientOf(t, client.Config{}, older.URL, inTurn(t, 404), inTurn(t, `{"id":"a","status":"done"}`)).Erasure(t.Context(), "a"); err != nil || !e.Done {
		t.Errorf("got %+v, %v", e, err)
	}
	c := clientOf(t, client.Config{}, older.URL)
	_, asked := c.Erasure(t.Context(), "a")
	if _, ordered := c.Erase(t.Context(), subjectOf("4")); !errors.Is(asked, client.ErrOlderBuild) || !errors.Is(ordered, client.ErrOlderBuild) {
		t.Errorf("an older build: %v, and %v", asked, ordered)
	}
}

func TestAwaitErasure_ReportsEachChangeAndOutlastsAnOutage(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const waiting = `{"id":"a","status":"waiting","stage":"aging","waits_for":["eu"],"detail":"Logs."}`
	cfg := client.Config{Timeout: 400 * time.Millisecond} // shorter than the pause after a 503
	var reported []string
	err := clientOf(t, cfg, inTurn(t, waiting, waiting, 503, `{"id":"a","status":"done"}`)).AwaitErasure(t.Context(), "a", func(e client.Erasure) {
		reported = append(reported, e.Detail)
	})
	if want := []string{"Logs.", "No region says how far the erasure has come.", ""}; err != nil || !slices.Equal(reported, want) {
		t.Errorf("got %q, %v, want %q", reported, err, want)
	}
	if err := clientOf(t, cfg, inTurn(t, 403)).AwaitErasure(t.Context(), "a", nil); !errors.Is(err, client.ErrForbidden) {
		t.Errorf("without the role: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := clientOf(t, cfg, inTurn(t, waiting)).AwaitErasure(ctx, "a", func(client.Erasure) { cancel() }); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
	cancel()
}
