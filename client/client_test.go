package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// server responds as scripted, and remembers the keys of the writes that reached it.
type server struct {
	*httptest.Server
	mu        sync.Mutex
	responses []string // the first is next, the last is repeated
	keys      []string
}

// A server's responses.
const (
	ok      = "ok"
	routed  = "ok, by a router"
	away    = "503"
	lost    = "504"
	broken  = "the connection ends after the request was read"
	refusal = "409"
	proxied = "503 of a proxy, which may have passed the request on"
	unacked = "504, the write stands"
	behind  = "503, it has not what the user has seen"
	cutOff  = "503, only an unreachable region has what the user has seen"
	silent  = "nothing for as long as the client waits"

	soldOut  = "409, too few units are left"
	noRights = "503, another region has them"
)

func serve(t *testing.T, responses ...string) *server {
	s := &server{responses: responses}
	s.Server = httptest.NewServer(s)
	t.Cleanup(s.Close)
	return s
}

// asked is the keys of all requests so far, "" of a read.
func (s *server) asked() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.keys)
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	s.mu.Lock()
	if r.URL.Path == "/readyz" {
		paused := s.responses[0] == silent
		s.mu.Unlock()
		if paused {
			<-r.Context().Done()
		}
		return
	}
	response := s.responses[0]
	if len(s.responses) > 1 {
		s.responses = s.responses[1:]
	}
	s.keys = append(s.keys, r.Header.Get("Idempotency-Key"))
	s.mu.Unlock()
	w.Header().Set("X-Served-By", "us")
	switch response {
	case routed:
		w.Header().Set("X-Routed-By", "router")
		fallthrough
	case ok:
		_, _ = io.WriteString(w, `{"key":"a","value":1,"version_vector":"us=1"}`)
	case away:
		problem(w, 503, "not-ready")
	case lost:
		problem(w, 504, "unknown-outcome")
	case proxied:
		http.Error(w, "upstream connect error", http.StatusServiceUnavailable)
	case unacked:
		w.Header().Set("X-Version-Vector", "us=6")
		problem(w, 504, "not-acknowledged")
	case behind:
		problem(w, 503, "not-caught-up")
	case cutOff:
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, `{"type":"/problems/not-caught-up","unreachable":["ap"]}`)
	case silent:
		<-r.Context().Done()
	case refusal:
		problem(w, 409, "taken")
	case soldOut:
		problem(w, 409, "sold-out")
	case noRights:
		problem(w, 503, "rights-away")
	case broken:
		conn, _, _ := w.(http.Hijacker).Hijack()
		conn.Close()
	}
}

func problem(w http.ResponseWriter, status int, name string) {
	w.WriteHeader(status)
	_, _ = io.WriteString(w, `{"type":"/problems/`+name+`","title":"t","detail":"d","claimant":"other"}`)
}

// A write is repeated where that cannot make it happen twice, and nowhere else.
func TestClient_RepeatsWhatMayBeRepeated(t *testing.T) {
	tier.Full(t)
	for name, c := range map[string]struct {
		first, second []string // responses of the two places; the first one serves a read before
		want          error
		asked         [2]int // writes that reached each
	}{
		"nothing is wrong":                   {[]string{ok, ok}, []string{ok}, nil, [2]int{1, 0}},
		"no effect: elsewhere":               {[]string{ok, away}, []string{ok}, nil, [2]int{1, 1}},
		"a refusal is final":                 {[]string{ok, refusal}, []string{ok}, client.ErrTaken, [2]int{1, 0}},
		"unknown, of a region: there":        {[]string{ok, lost, away, ok}, []string{ok}, nil, [2]int{3, 0}},
		"broken, of a region: there":         {[]string{ok, broken, ok}, []string{ok}, nil, [2]int{2, 0}},
		"unknown, behind a router: nowhere":  {[]string{routed, lost}, []string{ok}, client.ErrUnknown, [2]int{1, 0}},
		"broken, behind a router: nowhere":   {[]string{routed, broken}, []string{ok}, client.ErrUnknown, [2]int{1, 0}},
		"a proxy's 503: there":               {[]string{ok, proxied, ok}, []string{ok}, nil, [2]int{2, 0}},
		"the write stands":                   {[]string{ok, unacked}, []string{ok}, client.ErrNotAcknowledged, [2]int{1, 0}},
		"unknown for as long as it may take": {[]string{ok, lost}, []string{ok}, client.ErrUnknown, [2]int{-1, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first, second := serve(t, c.first...), serve(t, c.second...)
			s := sessionWithTimeout(t, 3*time.Second, first.URL, second.URL)
			if _, err := s.Counter(t.Context(), "a"); err != nil {
				t.Fatal(err)
			}
			if _, err := s.Add(t.Context(), "a", 1); !errors.Is(err, c.want) || err != nil && c.want == nil {
				t.Errorf("got %v, want %v", err, c.want)
			}
			keys := slices.Concat(first.asked()[1:], second.asked())
			if len(keys) == 0 || keys[0] == "" || len(slices.Compact(keys)) != 1 {
				t.Errorf("the write had the keys %q, want one", keys)
			}
			if got := len(first.asked()) - 1; got != c.asked[0] && c.asked[0] >= 0 || len(second.asked()) != c.asked[1] {
				t.Errorf("%d and %d writes were sent, want %v", got, len(second.asked()), c.asked)
			}
		})
	}
}

// A write that was named is repeated where it may have happened, by the next call too.
func TestOnce_IsRepeatedWhereItMayHaveHappened(t *testing.T) {
	first, second := serve(t, ok, lost), serve(t, ok)
	s := session(t, first.URL, second.URL)
	_, _ = s.Counter(t.Context(), "a") // by which the client knows that a region responds there
	for range 2 {
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if _, err := s.Add(ctx, "a", 1, client.Once("order-17")); !errors.Is(err, client.ErrUnknown) {
			t.Errorf("got %v", err)
		}
		cancel()
	}
	settled, other := serve(t, ok, ok, away), serve(t, ok)
	s2 := session(t, settled.URL, other.URL)
	for i, want := range []error{nil, client.ErrUnknown} { // it was made there, which is away now
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if i == 0 {
			_, _ = s2.Counter(ctx, "a")
		}
		if _, err := s2.Add(ctx, "a", 1, client.Once("order-18")); !errors.Is(err, want) {
			t.Errorf("call %d: got %v, want %v", i, err, want)
		}
		cancel()
	}
	if len(second.asked())+len(other.asked()) > 0 {
		t.Errorf("%q reached a region that does not know it", second.asked())
	}
	if _, err := s.Add(t.Context(), "a", 1, client.Once("order\n17")); err == nil || errors.Is(err, client.ErrUnknown) {
		t.Errorf("a name with a line break: %v", err)
	}
}

// What the application can do something about is said, whatever else is wrong.
func TestSession_SaysThatItIsAheadOfAll(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := sessionWithTimeout(t, 3*time.Second, serve(t, behind).URL, "http://127.0.0.1:1")
	if _, err := s.Counter(t.Context(), "a"); !errors.Is(err, client.ErrBehind) {
		t.Errorf("got %v, want ErrBehind", err)
	}
}

// A write that stands belongs to what the user has seen.
func TestSession_HasSeenWhatWasNotAcknowledged(t *testing.T) {
	s := session(t, serve(t, unacked).URL)
	if _, err := s.Add(t.Context(), "a", 1); !errors.Is(err, client.ErrNotAcknowledged) || s.Seen() != "us=6" {
		t.Errorf("got %v, and has seen %q", err, s.Seen())
	}
}

// One read finds out that the nearest place is silent, and none after it.
func TestClient_LeavesASilentPlace(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := session(t, serve(t, silent).URL, serve(t, ok).URL)
	slow := 0
	regiontest.Consistently(t, 5*time.Second, func() string {
		begun := time.Now()
		if _, err := s.Counter(t.Context(), "a"); err != nil {
			return err.Error()
		}
		if time.Since(begun) > time.Second {
			slow++
		}
		return ""
	})
	if slow != 1 {
		t.Errorf("%d reads were slow, want the first", slow)
	}
}

// Reads go anywhere, and a place that was away is asked first again once it is back.
func TestClient_ReadsFromARespondingRegion(t *testing.T) {
	address := porttest.Address(t)
	first, second := serve(t, broken, lost, ok), serve(t, ok)
	s := session(t, "http://"+address, first.URL, second.URL)
	for range 3 {
		if n, err := s.Counter(t.Context(), "a"); err != nil || n != 1 {
			t.Fatalf("got %d, %v", n, err)
		}
	}
	regiontest.Eventually(t, 10*time.Second, func() string {
		before := len(second.asked())
		if _, err := s.Counter(t.Context(), "a"); err != nil || len(second.asked()) != before {
			return fmt.Sprintf("the nearer one that is back is not asked first (%v)", err)
		}
		return ""
	})
}

func session(t testing.TB, addresses ...string) *client.Session {
	t.Helper()
	return sessionWithTimeout(t, regiontest.Timeout, addresses...)
}

// sessionWithTimeout is for tests in which a call must time out.
func sessionWithTimeout(t testing.TB, timeout time.Duration, addresses ...string) *client.Session {
	t.Helper()
	c, err := client.New(client.Config{Addresses: addresses, Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.Session("")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestNew_RefusesWhatCannotBeUsed(t *testing.T) {
	for _, cfg := range []client.Config{
		{},
		{Addresses: []string{"127.0.0.1:8081"}},
		{Addresses: []string{"http://127.0.0.1:8081/counter"}},
		{Addresses: []string{"http://127.0.0.1:8081"}, Ack: "everyone"},
		{Addresses: []string{"http://127.0.0.1:8081"}, Timeout: -1},
		{Addresses: []string{"http://127.0.0.1:8081"}, ReconnectTimeout: -1},
		{Addresses: []string{"http://127.0.0.1:8081"}, OnBehind: "ignore"},
	} {
		if _, err := client.New(cfg); err == nil {
			t.Errorf("%+v is taken", cfg)
		}
	}
}
