package conformance

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// fault is what a proxy does to a request. README.md explains the members.
type fault struct {
	At, On, Kind string
	Always       bool
	Within       string
	Meanwhile    object
	Value        string

	used, struck bool // guarded by proxy.mu
}

// proxy stands between one driver and one region or router. It counts requests and injects faults.
type proxy struct {
	url, target string
	transport   *http.Transport
	requests    atomic.Int64 // without health checks

	mu    sync.Mutex
	fault *fault
}

func startProxy(t *testing.T, target string) *proxy {
	// On a reused connection, the transport would repeat requests by itself.
	p := &proxy{target: target, transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}
	server := httptest.NewServer(p)
	p.url = server.URL
	t.Cleanup(func() { server.Config.Close() }) // Unlike server.Close, this does not wait for open feeds.
	return p
}

// arm replaces the fault, and returns an error if the previous one never struck.
func (p *proxy) arm(next *fault) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f := p.fault; f != nil && !f.struck {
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
	case "race":
		p.noteStrike(f, response.StatusCode == http.StatusPreconditionFailed)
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
