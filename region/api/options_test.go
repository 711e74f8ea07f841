package api_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

// ask sends one request; pairs are headers.
func ask(t *testing.T, base, do, body string, pairs ...string) (*http.Response, string) {
	t.Helper()
	resp, response, err := try(t.Context(), base, do, body, pairs...)
	if err != nil {
		t.Fatal(err)
	}
	openapitest.Read(t).Check(t, resp.Request, resp, []byte(response))
	return resp, response
}

func try(ctx context.Context, base, do, body string, pairs ...string) (*http.Response, string, error) {
	method, path, _ := strings.Cut(do, " ")
	req, err := http.NewRequestWithContext(ctx, method, base+path, strings.NewReader(body))
	if err != nil {
		return nil, "", err
	}
	for i := 0; i < len(pairs); i += 2 {
		req.Header.Set(pairs[i], pairs[i+1])
	}
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", do, err)
	}
	defer resp.Body.Close()
	response, err := io.ReadAll(resp.Body)
	return resp, string(response), err
}

// want checks a status and the name of a problem.
func want(t *testing.T, resp *http.Response, body string, status int, problem string) {
	t.Helper()
	if resp.StatusCode != status || problem != "" && !strings.Contains(body, `"/problems/`+problem+`"`) {
		t.Errorf("%s %s: got %d %s, want %d %s", resp.Request.Method, resp.Request.URL.Path, resp.StatusCode, body, status, problem)
	}
}

var stateRequests = []struct{ do, body string }{
	{"GET /profile/a", ""},
	{"PUT /profile/a", "1"},
	{"GET /counter/a", ""},
	{"POST /counter/a/incr", ""},
	{"POST /counter/a/decr", ""},
	{"GET /tags/a", ""},
	{"POST /tags/a/add", `{"tag":"x"}`},
	{"POST /tags/a/remove", `{"tag":"x"}`},
	{"GET /prefs/a", ""},
	{"PATCH /prefs/a", `{"a":1}`},
	{"GET /handle/a", ""},
	{"GET /handle/a?consistency=eventual", ""},
	{"PUT /handle/a", `{"claimant":"x"}`},
	{"DELETE /handle/a?claimant=x", ""},
}

func TestAPI_NotReadyRefusesStateOnly(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{NotReadyReason: "still 7 entries behind eu", UnreachablePeers: []string{"eu"}})
	for _, r := range stateRequests {
		resp, body := ask(t, base, r.do, r.body)
		want(t, resp, body, 503, "not-ready")
		if resp.Header.Get("Retry-After") != "1" {
			t.Errorf("%s: got Retry-After %q", r.do, resp.Header.Get("Retry-After"))
		}
	}
	resp, body := ask(t, base, "POST /batch", `{"op":"counter.incr","key":"a"}`)
	want(t, resp, body, 503, "not-ready")
	resp, body = ask(t, base, "GET /readyz", "")
	want(t, resp, body, 503, "not-ready")
	if !strings.Contains(body, "still 7 entries behind eu") || !strings.Contains(body, "[eu]") {
		t.Errorf("got %s, want the reason and the silent peer", body)
	}
	for _, do := range []string{"GET /healthz", "GET /status", "GET /metrics", "GET /digest", "GET /ledger", "GET /conflicts", "GET /log/us?from=1.1"} {
		resp, body := ask(t, base, do, "")
		want(t, resp, body, 200, "")
	}
	m.SetFaults(fakeregion.Faults{UnreachablePeers: []string{"eu"}})
	if _, body := ask(t, base, "GET /readyz", ""); !strings.Contains(body, `"isolated":true,"silent":["eu"]`) {
		t.Errorf("got %s, want isolated from eu", body)
	}
	if _, body := ask(t, base, "GET /counter/a", ""); !strings.Contains(body, `"value":0`) {
		t.Errorf("got %s, want nothing written", body)
	}
}

func TestAPI_ErrorsOfParts(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	for _, c := range []struct {
		err           error
		read, write   int
		readP, writeP string
	}{
		{fmt.Errorf("dial: %w", region.ErrUnavailable), 503, 503, "unavailable", "unavailable"},
		{region.ErrFenced, 503, 503, "unavailable", "unavailable"},
		{context.DeadlineExceeded, 503, 504, "unavailable", "unknown-outcome"},
		{fmt.Errorf("commit: %w", region.ErrUnknownOutcome), 504, 504, "unknown-outcome", "unknown-outcome"},
		{region.ErrRejected, 0, 422, "", "rejected"}, // no read is
		{errors.New("the disk sings"), 500, 504, "internal", "unknown-outcome"},
	} {
		m.SetFaults(fakeregion.Faults{ReadError: c.err, WriteError: c.err})
		for _, r := range stateRequests {
			if c.read == 0 && strings.HasPrefix(r.do, "GET ") {
				continue
			}
			resp, body := ask(t, base, r.do, r.body)
			if resp.Request.Method == http.MethodGet {
				want(t, resp, body, c.read, c.readP)
			} else {
				want(t, resp, body, c.write, c.writeP)
			}
		}
		resp, body := ask(t, base, "POST /batch", `{"op":"counter.incr","key":"a"}`)
		want(t, resp, body, 200, c.writeP)
	}
}

// A write that was committed is never reported as one without effect.
func TestAPI_ReadBackFailsAfterCommit(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{ReadError: region.ErrUnavailable})
	resp, body := ask(t, base, "POST /tags/a/add", `{"tag":"x"}`)
	want(t, resp, body, 504, "unknown-outcome")
	resp, body = ask(t, base, "PATCH /prefs/a", `{"a":1}`)
	want(t, resp, body, 504, "unknown-outcome")
	m.SetFaults(fakeregion.Faults{})
	if _, body := ask(t, base, "GET /tags/a", ""); !strings.Contains(body, `["x"]`) {
		t.Errorf("got %s, want the tag", body)
	}
}

func TestAPI_MinVersionVectorWaits(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	resp, body := ask(t, base, "GET /counter/a", "", "X-Min-Version-Vector", "eu=3", "Prefer", "wait=0")
	want(t, resp, body, 503, "not-caught-up")
	done := make(chan string, 1)
	go func() {
		_, body, err := try(t.Context(), base, "GET /counter/a", "", "X-Min-Version-Vector", "eu=3", "Prefer", "wait=30")
		done <- fmt.Sprint(body, err)
	}()
	select {
	case body := <-done:
		t.Fatalf("responded before eu=3 was applied: %s", body)
	case <-time.After(20 * time.Millisecond):
	}
	m.MarkApplied(crdt.Vector{{Region: "eu", Epoch: 1}: 3})
	if body := <-done; !strings.Contains(body, `"version_vector":"eu=3"`) {
		t.Errorf("got %s, want a response at eu=3", body)
	}
}

// A region that was added a moment ago is not known everywhere yet: what it has written is waited
// for, like any other entry, before anybody says that there is no such region.
func TestAPI_MinVersionVectorMayNameARegionThatIsNotKnownYet(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	resp, body := ask(t, base, "GET /counter/a", "", "X-Min-Version-Vector", "sa=0", "Prefer", "wait=0")
	want(t, resp, body, 200, "") // nothing is asked for
	resp, body = ask(t, base, "GET /counter/a", "", "X-Min-Version-Vector", "eu=1,sa=3", "Prefer", "wait=0")
	want(t, resp, body, 400, "malformed")
	if !strings.Contains(body, `there is no region \"sa\"`) {
		t.Errorf("got %s, want the name", body)
	}
	time.AfterFunc(20*time.Millisecond, func() { m.MarkApplied(crdt.Vector{{Region: "sa", Epoch: 1}: 3}) })
	resp, body = ask(t, base, "GET /counter/a", "", "X-Min-Version-Vector", "sa=3", "Prefer", "wait=30")
	want(t, resp, body, 200, "")
}

func TestAPI_Acknowledgements(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	resp, body := ask(t, base, "POST /counter/a/incr", "", "X-Ack", "all") // of no peers
	want(t, resp, body, 200, "")
	m.SetFaults(fakeregion.Faults{NumRegisteredPeers: 1})
	m.MarkStoredByPeers(0, 1)
	for _, ack := range []string{"peer", "all"} {
		resp, body = ask(t, base, "POST /counter/a/incr", "", "X-Ack", ack, "Prefer", "wait=0")
		want(t, resp, body, 504, "not-acknowledged")
	}
	// A removal that finds nothing depends on another, which no peer may have either.
	resp, body = ask(t, base, "POST /tags/a/remove", `{"tag":"t"}`, "X-Ack", "peer", "Prefer", "wait=0")
	want(t, resp, body, 504, "not-acknowledged")
	for _, line := range []string{`{"op":"counter.incr","key":"a"}`, `{"op":"tags.remove","key":"a","tag":"t"}`} {
		resp, body = ask(t, base, "POST /batch", line, "X-Ack", "peer", "Prefer", "wait=0")
		want(t, resp, body, 200, "not-acknowledged")
	}
	resp, body = ask(t, base, "PUT /handle/a", `{"claimant":"x"}`, "X-Ack", "local", "Prefer", "wait=0")
	want(t, resp, body, 504, "not-acknowledged")
	for _, do := range []string{"GET /handle/a", "DELETE /handle/a?claimant=y"} {
		resp, body = ask(t, base, do, "", "Prefer", "wait=0")
		want(t, resp, body, 504, "not-acknowledged")
	}
	resp, body = ask(t, base, "GET /handle/a?consistency=eventual", "")
	want(t, resp, body, 200, "")
	if _, body = ask(t, base, "GET /counter/a", ""); !strings.Contains(body, `"value":4`) {
		t.Errorf("got %s, want every write to stand", body)
	}
	m.SetFaults(fakeregion.Faults{NumRegisteredPeers: 2})
	m.MarkStoredByPeers(100, 1)
	for ack, status := range map[string]int{"peer": 200, "all": 504} {
		resp, body = ask(t, base, "PUT /handle/a", `{"claimant":"x"}`, "X-Ack", ack, "Prefer", "wait=0")
		want(t, resp, body, status, "")
		resp, body = ask(t, base, "POST /counter/a/incr", "", "X-Ack", ack, "Prefer", "wait=0")
		want(t, resp, body, status, "")
	}
}

func TestAPI_BatchReturnsEveryLineInOrder(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	const n = 2500 // three parts
	var body strings.Builder
	for i := range n {
		fmt.Fprintf(&body, `{"op":"counter.incr","key":"a","id":"%d"}`+"\n", i)
	}
	resp, response := ask(t, base, "POST /batch", body.String())
	lines := strings.Split(strings.TrimSpace(response), "\n")
	if resp.StatusCode != 200 || len(lines) != n {
		t.Fatalf("got %d with %d lines, want %d", resp.StatusCode, len(lines), n)
	}
	for i, line := range lines {
		want := fmt.Sprintf(`{"status":200,"id":"%d","value":%d,"version_vector":"us=%d"}`, i, i+1, i+1)
		if line != want {
			t.Fatalf("line %d: got %s, want %s", i, line, want)
		}
	}
	if got := resp.Header.Values("X-Version-Vector"); len(got) > 0 {
		t.Errorf("got header %q, which a client may take for what all parts show", got)
	}
	if got := resp.Trailer.Get("X-Version-Vector"); got != "us=2500" {
		t.Errorf("got trailer %q, want what all parts show", got)
	}
}

func TestAPI_LogIsFramed(t *testing.T) {
	m := fakeregion.New("us")
	var gaps []uint64
	a := newAPI(t, m, func(seq uint64) { gaps = append(gaps, seq) })
	server := listen(t, a)
	for range 3 {
		ask(t, server, "POST /counter/a/incr", "")
	}
	resp, page := ask(t, server, "GET /log/us?from=1.2&gap=1", "")
	want(t, resp, page, 200, "")
	r := bufio.NewReader(strings.NewReader(page))
	for _, want := range []string{"2", "3"} {
		if payload, err := region.ReadFrame(r); err != nil || string(payload) != want {
			t.Errorf("got %q, %v, want %s", payload, err, want)
		}
	}
	if _, err := region.ReadFrame(r); err != io.EOF {
		t.Errorf("got %v, want the end of the page", err)
	}
	ask(t, server, "GET /log/eu?from=1.1&gap=1", "")
	if !slices.Equal(gaps, []uint64{2}) {
		t.Errorf("got gaps %v, want the one in us's stream", gaps)
	}
}

// The length of a body need not be said beforehand.
func TestAPI_ChunkedBodies(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	for path, limit := range map[string]int{"/counter/a/incr": 64 << 10, "/batch": 8 << 20} {
		for extra, status := range map[int]int{0: 200, 1: 413} {
			body := `{}` + strings.Repeat(" ", limit-2+extra)
			req, err := http.NewRequestWithContext(t.Context(), "POST", base+path, io.MultiReader(strings.NewReader(body)))
			if err != nil {
				t.Fatal(err)
			}
			resp, err := http.DefaultTransport.RoundTrip(req)
			if err != nil {
				t.Fatal(err)
			}
			_ = resp.Body.Close()
			want(t, resp, "", status, "")
		}
	}
}

func TestAPI_OverloadIsNotBlamedOnTheDatabase(t *testing.T) {
	m := fakeregion.New("us")
	m.SetFaults(fakeregion.Faults{WriteError: region.ErrOverloaded})
	resp, body := ask(t, serve(t, m), "PUT /profile/a", "1")
	if want(t, resp, body, 503, "unavailable"); !strings.Contains(body, "The region is overloaded") {
		t.Errorf("got %s", body)
	}
}
