package regiontest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Field returns the named member of the JSON body as text, or "" if it is absent.
func (a Response) Field(name string) string {
	var body map[string]any
	decoder := json.NewDecoder(strings.NewReader(a.Body))
	decoder.UseNumber()
	if err := decoder.Decode(&body); err != nil || body[name] == nil {
		return ""
	}
	return fmt.Sprint(body[name])
}

// URL returns the URL of path in the named region's API.
func (w *World) URL(name, path string) string { return w.Topology.URLs()[name] + path }

// Do sends one request to the named region, with header as name-value pairs. It fails the test if there is no response.
func (w *World) Do(t testing.TB, name, method, path, body string, header ...string) Response {
	t.Helper()
	a, err := w.TryRequest(t, name, method, path, body, header...)
	if err != nil {
		t.Fatalf("%s %s at %s: %v", method, path, name, err)
	}
	return a
}

// TryRequest is like Do, but returns an error if there is no response. The end of the test does not cancel the request.
func (w *World) TryRequest(t testing.TB, name, method, path, body string, header ...string) (Response, error) {
	t.Helper()
	req, err := http.NewRequestWithContext(context.WithoutCancel(t.Context()), method, w.URL(name, path), strings.NewReader(body))
	must(t, err)
	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	client := trust.NewUnproxiedClient(w.Topology)
	client.Timeout = 2 * time.Minute
	resp, err := client.Do(req)
	if err != nil {
		return Response{}, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return Response{resp.StatusCode, resp.Header, string(text)}, err
}

// OK is like Do, but fails the test unless the status is 2xx. Of two consecutive writes in different regions, the second
// gets the later stamp.
func (w *World) OK(t testing.TB, name, method, path, body string, header ...string) Response {
	t.Helper()
	if method != http.MethodGet {
		if last := w.lastWrite.Load(); last != nil && last.region != name { // Stamps count milliseconds.
			time.Sleep(time.Until(last.endedAt.Truncate(time.Millisecond).Add(time.Millisecond)))
		}
		defer func() { w.lastWrite.Store(&completedWrite{region: name, endedAt: time.Now()}) }()
	}
	a := w.Do(t, name, method, path, body, header...)
	if _, restored := w.restoredRegions.Load(name); restored && method == http.MethodGet && strings.Contains(a.Body, request.NotReady.Error()) { // retry: a restored region is briefly not ready when it detects the rollback
		Eventually(t, Timeout, func() string {
			if a = w.Do(t, name, method, path, body, header...); a.Status == http.StatusServiceUnavailable {
				return a.Body
			}
			return ""
		})
	}
	if a.Status/100 != 2 {
		t.Fatalf("%s %s at %s: %d %s", method, path, name, a.Status, a.Body)
	}
	if path == "/batch" {
		if line := firstFailedLine(a.Body); line != "" {
			t.Fatalf("a line of a batch at %s: %s", name, line)
		}
	}
	return a
}

// RetryBatch sends a batch repeatedly until all of its lines succeed. The lines must be idempotent.
func (w *World) RetryBatch(t testing.TB, name, lines string) {
	t.Helper()
	Eventually(t, Timeout, func() string {
		a := w.Do(t, name, "POST", "/batch", lines)
		switch {
		case a.Status != http.StatusOK:
			return a.Body
		case strings.Count(a.Body, "\n") < strings.Count(strings.TrimSpace(lines), "\n")+1:
			return "fewer responses than lines: " + a.Body
		}
		return firstFailedLine(a.Body)
	})
}

// firstFailedLine returns the first line of a batch response whose status is not 2xx, or "".
func firstFailedLine(responses string) string {
	for line := range strings.Lines(responses) {
		var response struct{ Status int }
		if err := json.Unmarshal([]byte(line), &response); err != nil || response.Status/100 != 2 {
			return line
		}
	}
	return ""
}

func (w *World) Status(t testing.TB, name string) (s region.Status) {
	t.Helper()
	w.getJSON(t, name, "/status", &s)
	return s
}

func (w *World) WorldStatus(t testing.TB, name string) (s region.WorldStatus) {
	t.Helper()
	w.getJSON(t, name, "/world", &s)
	return s
}

func (w *World) Digest(t testing.TB, name string) (d region.Digest) {
	t.Helper()
	w.getJSON(t, name, "/digest", &d)
	return d
}

func (w *World) Ledger(t testing.TB, name string) []region.LedgerRow {
	t.Helper()
	var l struct{ Ledger []region.LedgerRow }
	w.getJSON(t, name, "/ledger", &l)
	return l.Ledger
}

func (w *World) getJSON(t testing.TB, name, path string, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(w.OK(t, name, "GET", path, "").Body), into); err != nil {
		t.Fatalf("%s of %s: %v", path, name, err)
	}
}
