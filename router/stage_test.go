package router

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/leaktest"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m, leaktest.KnownLeaks()...) }

// actor plays a region: a real HTTP server whose readiness and behaviour a test sets.
type actor struct {
	name   string
	server *httptest.Server
	served atomic.Int64 // requests, checks not counted
	probed atomic.Int64 // requests for /healthz

	mu      sync.Mutex
	ready   bool
	silent  bool          // takes requests and never responds
	cut     bool          // takes requests and hangs up, like a link whose far end is gone
	older   bool          // is a build that reports no format
	format  string        // that it reports otherwise; by default the newest
	late    time.Duration // takes so long to respond to a check
	handler http.HandlerFunc
}

func (a *actor) set(change func(*actor)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(a)
}

func (a *actor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	ready, silent, cut, late, handler := a.ready, a.silent, a.cut, a.late, a.handler
	if !a.older && (r.URL.Path == "/readyz" || r.URL.Path == "/healthz") {
		w.Header().Set("X-Format", cmp.Or(a.format, "8"))
	}
	a.mu.Unlock()
	_, _ = io.Copy(io.Discard, r.Body)
	w.Header().Set("X-Served-By", a.name)
	switch {
	case cut:
		panic(http.ErrAbortHandler)
	case silent:
		<-r.Context().Done()
	case r.URL.Path == "/readyz" && !ready:
		sendProblem(w, 503, "not-ready", "Waiting for eu.")
	case r.URL.Path == "/readyz":
		<-time.After(late)
	case r.RequestURI == "/healthz":
		a.probed.Add(1)
	default:
		a.served.Add(1)
		handler(w, r)
	}
}

func sendProblem(w http.ResponseWriter, status int, name, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"status":%d,"type":"/problems/%s","detail":%q}`, status, name, detail)
}

// stage is a world of three such regions and the router of us, which prefers us, eu, ap.
type stage struct {
	t      *testing.T
	region map[string]*actor
	router *Router
	url    string
	top    *topology.Topology
	reg    *prometheus.Registry
	next   chan *Router
	stop   context.CancelFunc
}

func newStage(t *testing.T, adjust ...func(*Config)) *stage {
	t.Helper()
	s := &stage{t: t, region: map[string]*actor{}, reg: prometheus.NewRegistry(), next: make(chan *Router)}
	top := &topology.Topology{RTT: map[string]time.Duration{
		"us-eu": 80 * time.Millisecond, "us-ap": 150 * time.Millisecond, "eu-ap": 120 * time.Millisecond,
	}}
	for _, name := range []string{"ap", "eu", "us"} {
		a := &actor{name: name, ready: true, handler: func(http.ResponseWriter, *http.Request) {}}
		listener, err := net.Listen("tcp", porttest.Address(t)) // The address stays reserved if the test closes the server.
		if err != nil {
			t.Fatal(err)
		}
		a.server = &httptest.Server{Listener: listener, Config: &http.Server{Handler: a}}
		a.server.Start()
		t.Cleanup(a.server.Close)
		s.region[name] = a
		top.Regions = append(top.Regions, topology.Region{Name: name, HTTP: a.server.Listener.Addr().String()})
	}
	cfg := Config{Region: "us", CheckInterval: 20 * time.Millisecond, CheckTimeoutMargin: 5 * time.Second, HoldDown: time.Minute}
	for _, f := range adjust {
		f(&cfg)
	}
	s.top = top
	s.start(cfg)
	return s
}

func (s *stage) start(cfg Config) {
	s.t.Helper()
	r, err := New(cfg, s.top, s.reg)
	if err != nil {
		s.t.Fatal(err)
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	s.router, s.url = r, "http://"+ln.Addr().String()
	ctx, cancel := context.WithCancel(context.Background())
	s.stop = cancel
	done := make(chan error, 1)
	go func() { done <- Serve(ctx, ln, r, s.next) }()
	s.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			s.t.Errorf("Run: %v", err)
		}
	})
	s.do("GET", "/healthz", "") // served after the first checks
}

// page is a console that needs no Run.
type page http.HandlerFunc

func (p page) ServeHTTP(w http.ResponseWriter, r *http.Request) { p(w, r) }

func (p page) Run(context.Context) error { return nil }

type reply struct {
	resp            *http.Response
	status          int
	header, trailer http.Header
	body            string
	err             error
}

// do sends one request on a connection of its own. If the router responds by itself, both must be as in openapi.yaml.
func (s *stage) do(method, path, body string, header ...string) reply {
	r := s.exchange(method, path, body, header...)
	if r.err == nil && r.header.Get("X-Served-By") == "" && !strings.HasPrefix(path, "/console") {
		openapitest.Read(s.t).Check(s.t, r.resp.Request, r.resp, []byte(r.body))
	}
	return r
}

// exchange is do for a request that is wrong on purpose, and that nobody gets to refuse.
func (s *stage) exchange(method, path, body string, header ...string) reply {
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
	if err != nil {
		return reply{err: err}
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return reply{err: err}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return reply{resp: resp, status: resp.StatusCode, header: resp.Header, trailer: resp.Trailer, body: string(text), err: err}
}

// servedBy fails the test unless the response is a 200 of that region.
func (s *stage) servedBy(r reply, region string) {
	s.t.Helper()
	if got := r.header.Get("X-Served-By"); r.err != nil || r.status != 200 || got != region {
		s.t.Fatalf("served by %q with %d %s (%v), want 200 from %s", got, r.status, r.body, r.err, region)
	}
}

// problem fails the test unless the response is that problem.
func (s *stage) problem(r reply, status int, name string) {
	s.t.Helper()
	if got := parseProblem([]byte(r.body)).Name(); r.status != status || got != name {
		s.t.Fatalf("got %d %q (%s, %v), want %d %s", r.status, got, r.body, r.err, status, name)
	}
}

func (s *stage) current() string { return s.router.table.status().CurrentRegion }

// until polls for a condition that must come true.
func (s *stage) until(what string, condition func() bool) {
	s.t.Helper()
	deadline := time.NewTimer(10 * time.Second)
	tick := time.NewTicker(2 * time.Millisecond)
	defer deadline.Stop()
	defer tick.Stop()
	for !condition() {
		select {
		case <-tick.C:
		case <-deadline.C:
			s.t.Fatalf("never: %s; router: %+v", what, s.router.table.status())
		}
	}
}
