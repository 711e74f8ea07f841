package pangeahttp_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/client/pangeahttp"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// site is an application that uses the middleware.
type site struct {
	client *client.Client
	cfg    pangeahttp.Config
}

// visit runs a handler for a request with a Cookie header.
func (s site) visit(target, cookie string, handler pangeahttp.HandlerFunc) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, target, nil)
	r.Header.Set("Cookie", cookie)
	pangeahttp.Middleware(s.client, s.cfg)(handler).ServeHTTP(w, r)
	return w
}

func errorOf[T any](_ T, err error) error { return err }

func increment(_ http.ResponseWriter, r *http.Request) error {
	return errorOf(pangeahttp.Session(r).Add(r.Context(), "visits", 1))
}

func TestMiddleware(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	c, err := client.New(client.Config{Addresses: []string{w.URL("eu", ""), w.URL("us", "")}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s := site{client: c}
	t.Run("every kind of response has the cookie", s.testResponses)
	t.Run("cookies", s.testCookies)
	t.Run("errors", s.testErrors)
	t.Run("a user of a lost region goes on", func(t *testing.T) { s.testLostRegion(t, w) })
}

func (s site) testResponses(t *testing.T) {
	for name, respond := range map[string]func(http.ResponseWriter) error{
		"nothing": func(http.ResponseWriter) error { return nil },
		"body":    func(w http.ResponseWriter) error { return errorOf(io.WriteString(w, "a")) },
		"flush":   func(w http.ResponseWriter) error { return http.NewResponseController(w).Flush() },
		"error":   func(http.ResponseWriter) error { return client.ErrTaken },
	} {
		header := s.visit("/", "", func(w http.ResponseWriter, r *http.Request) error {
			w.Header().Set("Cache-Control", "Public, s-maxage=60, no-store")
			return errors.Join(increment(w, r), respond(w))
		}).Result().Header
		cookie := header.Get("Set-Cookie")
		if !strings.HasPrefix(cookie, "pangea_seen=eu%3D") || !strings.HasSuffix(cookie, "; Path=/; HttpOnly; SameSite=Lax") || header.Get("Cache-Control") != "private, no-store" {
			t.Errorf("%s: the header is %v", name, header)
		}
	}
}

func (s site) testCookies(t *testing.T) {
	s.cfg.CookieName = "v"
	for cookie, want := range map[string]string{"v=eu%3D3%2Cus%3D4": "eu=3,us=4", "v=%zz": "", "v=eu": "", "v=eu=" + strings.Repeat("0", 4000) + "1": ""} {
		w := s.visit("/", cookie, func(w http.ResponseWriter, r *http.Request) error {
			return errorOf(io.WriteString(w, pangeahttp.Session(r).Seen()))
		})
		if w.Body.String() != want || w.Header().Get("Set-Cookie") != "" {
			t.Errorf("%.30s: got the session %q and %v, want %q and no cookie", cookie, w.Body, w.Header(), want)
		}
	}
	set := s.visit("https://shop.invalid/", "v=moon%3D1", increment).Result().Cookies()
	if len(set) != 1 || !set[0].Secure || strings.Contains(set[0].Value, "moon") {
		t.Errorf("the cookie of another world was replaced by %v, want a secure one of this world", set)
	}
}

func (s site) testErrors(t *testing.T) {
	ctx := t.Context()
	db, _ := s.client.Session("")
	expired, cancel := context.WithTimeout(ctx, 0)
	defer cancel()
	for want, errs := range map[int][]error{
		404: {db.Profile(ctx, "secret", new(any))},
		409: {db.PutProfile(ctx, "secret", 1, client.IfExists()), errorOf(db.TakeStock(ctx, "secret", 1))},
		413: {db.PutProfile(ctx, "secret", strings.Repeat("a", 70<<10))},
		500: {db.AddTag(ctx, "secret", ""), io.EOF},
		503: {db.PutProfile(expired, "secret", 1), &client.Problem{Status: 429}},
		504: {errors.Join(client.ErrUnknown, client.ErrGone, expired.Err()), client.ErrNotAcknowledged},
	} {
		for _, err := range errs {
			w := s.visit("/", "", func(http.ResponseWriter, *http.Request) error { return fmt.Errorf("secret: %w", err) })
			if w.Code != want || (w.Header().Get("Retry-After") != "") != (want == 503) || strings.Contains(w.Body.String(), "secret") {
				t.Errorf("%v: got %d %v %q, want %d", err, w.Code, w.Header(), w.Body, want)
			}
		}
	}
}

func (s site) testLostRegion(t *testing.T, w *regiontest.World) {
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	cookie, _, _ := strings.Cut(s.visit("/", "", increment).Header().Get("Set-Cookie"), ";")
	w.Stop(t, "eu")
	s.client.Close() // A write on a pooled connection to eu would have an unknown outcome.

	strict := site{s.client, pangeahttp.Config{OnBehind: client.BehindFail}}
	regiontest.Eventually(t, time.Minute, func() string {
		var err error
		response := strict.visit("/", cookie, func(w http.ResponseWriter, r *http.Request) error { err = increment(w, r); return err })
		if response.Code != http.StatusServiceUnavailable || errors.Is(err, context.DeadlineExceeded) {
			return fmt.Sprintf("got %d for %v, want 503 before the deadline", response.Code, err)
		}
		return ""
	})
	response := s.visit("/", cookie, increment)
	cookie, _, _ = strings.Cut(response.Header().Get("Set-Cookie"), ";")
	if next := strict.visit("/", cookie, increment); response.Code != http.StatusOK || cookie == "" || next.Code != http.StatusOK {
		t.Errorf("got %d with the cookie %q, and then %d, want 200 twice", response.Code, cookie, next.Code)
	}
}

func TestHandlerFunc_AbortsAResponseThatHasBegun(t *testing.T) {
	server := httptest.NewServer(pangeahttp.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) error {
		fmt.Fprint(w, "the first half")
		return client.ErrBehind
	}))
	defer server.Close()
	if response, err := server.Client().Get(server.URL); err == nil {
		response.Body.Close()
		t.Errorf("got %s, want a broken connection", response.Status)
	}
}
