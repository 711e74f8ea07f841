package conformance

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// fault is what a proxy does to a request. README.md explains the members.
type fault struct {
	At, On, Kind string
	Always       bool
	Within       string
	Meanwhile    object
	Value        string
	DownMS       int `json:"down_ms"`

	used, struck bool // guarded by proxy.mu
}

// proxy stands between one driver and one region or router. It counts requests and injects faults.
type proxy struct {
	url, target string
	transport   *http.Transport
	requests    atomic.Int64       // without health checks
	noWait      atomic.Int64       // the requests with Prefer: vector-wait=0
	crashes     chan time.Duration // each value closes the port and all connections for that long

	mu    sync.Mutex
	fault *fault
}

func startProxy(t *testing.T, target string) *proxy {
	// On a reused connection, the transport would repeat requests by itself.
	p := &proxy{target: target, crashes: make(chan time.Duration, 1), transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}
	address := porttest.Address(t)
	p.url = "http://" + address
	p.listen(t, address)
	return p
}

// listen serves until the test ends, except during a crash.
func (p *proxy) listen(t *testing.T, address string) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Error(err)
		return
	}
	server := &http.Server{Handler: p}
	go func() { _ = server.Serve(listener) }()
	go func() {
		var downtime time.Duration
		select {
		case downtime = <-p.crashes:
		case <-t.Context().Done():
		}
		server.Close()
		if poll.Sleep(t.Context(), downtime) && t.Context().Err() == nil {
			p.listen(t, address)
		}
	}()
}

// arm replaces the fault, and returns an error if the previous one never struck.
func (p *proxy) arm(next *fault) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f := p.fault; f != nil && f.Kind != "none" && !f.struck {
		return fmt.Errorf("the fault %s on %q at %s never struck", f.Kind, f.On, f.At)
	}
	p.fault = next
	return nil
}

// faultFor returns the fault for a request, or one without a kind.
func (p *proxy) faultFor(r *http.Request) *fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.fault
	if f == nil || f.used && !f.Always || !strings.HasPrefix(r.Method+" "+r.URL.Path, f.On) {
		return &fault{}
	}
	f.used = true
	return f
}

// noteStrike records that a fault has struck, if it had the intended effect.
func (p *proxy) noteStrike(f *fault, effective bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f.struck = f.struck || effective
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/healthz" && r.URL.Path != "/readyz" {
		p.requests.Add(1)
	}
	if strings.Contains(strings.Join(r.Header.Values("Prefer"), ","), "vector-wait=0") {
		p.noWait.Add(1)
	}
	body, err := io.ReadAll(r.Body)
	abortIf(err != nil)
	f := p.faultFor(r)
	if len(f.Meanwhile) > 0 {
		p.send(r, "POST", "/batch?atomic=true", http.Header{}, []byte(encode(f.Meanwhile))).Body.Close()
	}
	switch f.Kind {
	case "lose-request":
		p.noteStrike(f, true)
		panic(http.ErrAbortHandler)
	case "set-vector":
		r.Header.Del("X-Min-Version-Vector") // The region would wait for the invented session.
	case "hang":
		p.noteStrike(f, true)
		<-r.Context().Done()
		return
	}
	response := p.send(r, r.Method, r.RequestURI, r.Header, body)
	defer response.Body.Close()
	p.respond(w, r, response, f)
}

func (p *proxy) send(r *http.Request, method, path string, header http.Header, body []byte) *http.Response {
	request, err := http.NewRequestWithContext(r.Context(), method, p.target+path, bytes.NewReader(body))
	abortIf(err != nil)
	request.Header = header
	response, err := p.transport.RoundTrip(request)
	abortIf(err != nil)
	return response
}

func (p *proxy) respond(w http.ResponseWriter, r *http.Request, response *http.Response, f *fault) {
	switch f.Kind {
	case "lose-response", "gateway-error":
		_, err := io.Copy(io.Discard, response.Body)
		p.noteStrike(f, err == nil && response.StatusCode < 300)
		abortIf(f.Kind == "lose-response")
		http.Error(w, "The upstream connection was reset.", http.StatusServiceUnavailable)
		return
	case "crash":
		p.noteStrike(f, response.StatusCode < 300)
		p.crashes <- time.Duration(f.DownMS) * time.Millisecond
		<-r.Context().Done()
		panic(http.ErrAbortHandler)
	case "race":
		p.noteStrike(f, response.StatusCode == http.StatusPreconditionFailed)
	case "stale":
		p.noteStrike(f, true)
		response.Header.Set("X-Stale", "true")
	case "set-format":
		p.noteStrike(f, true)
		response.Header.Set("X-Format", f.Value)
	case "set-vector":
		var body object
		abortIf(json.NewDecoder(response.Body).Decode(&body) != nil)
		p.noteStrike(f, true)
		body["version_vector"] = f.Value
		response.Body = io.NopCloser(strings.NewReader(encode(body)))
		response.Header.Set("X-Version-Vector", f.Value)
		response.Header.Del("Content-Length")
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	if copyUntil(w, response.Body, f.Within) {
		p.noteStrike(f, f.Kind == "cut" || f.Kind == "end" || f.Kind == "stall")
		if f.Kind == "stall" {
			<-r.Context().Done()
		}
		abortIf(f.Kind != "end")
	}
}

// copyUntil passes a body on line by line. Unless text is empty, it stops where that occurs, and returns true.
func copyUntil(w http.ResponseWriter, body io.Reader, text string) (found bool) {
	lines := bufio.NewReader(body)
	for !found {
		if lines.Buffered() == 0 {
			w.(http.Flusher).Flush()
		}
		line, err := lines.ReadString('\n')
		if text != "" {
			line, _, found = strings.Cut(line, text)
		}
		_, _ = io.WriteString(w, line)
		if err != nil {
			abortIf(err != io.EOF)
			break
		}
	}
	w.(http.Flusher).Flush()
	return found
}

// abortIf breaks the client's connection if the condition holds.
func abortIf(condition bool) {
	if condition {
		panic(http.ErrAbortHandler)
	}
}
