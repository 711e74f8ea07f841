package api_test

import (
	"errors"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// A client that prefers no body gets the vector only, and nothing is read for it.
func TestAPI_MinimalResponses(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{ReadError: errors.New("nothing may be read")})
	for _, c := range []struct{ do, body, vector string }{
		{"PUT /profile/a", `1`, "us=1"},
		{"POST /counter/a/incr", ``, "us=2"},
		{"POST /counter/a/decr", `{"by":2}`, "us=3"},
		{"POST /tags/a/add", `{"tag":"go"}`, "us=4"},
		{"POST /tags/a/remove", `{"tag":"go"}`, "us=5"},
		{"PATCH /prefs/a", `{"a":1}`, "us=6"},
	} {
		for _, replayed := range []string{"", "true"} {
			resp, body := ask(t, base, c.do, c.body, "Prefer", "return=minimal", "Idempotency-Key", c.do)
			if resp.StatusCode != 204 || body != "" || resp.ContentLength > 0 {
				t.Errorf("%s: got %d %q, want 204", c.do, resp.StatusCode, body)
			}
			for name, want := range map[string]string{
				"X-Version-Vector": c.vector, "Preference-Applied": "return=minimal", "Idempotency-Replayed": replayed, "Content-Type": "",
			} {
				if got := resp.Header.Get(name); got != want {
					t.Errorf("%s: got %s %q, want %q", c.do, name, got, want)
				}
			}
		}
	}
}

// Reads, handles and batches have nothing to leave out.
func TestAPI_MinimalIsForWritesOfState(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	for _, c := range []struct {
		do, body string
		status   int
	}{{"GET /tags/a", "", 200}, {"PUT /handle/a", `{"claimant":"a"}`, 201}, {"POST /batch", `{"op":"counter.incr","key":"a"}`, 200}} {
		resp, body := ask(t, base, c.do, c.body, "Prefer", "return=minimal")
		if want(t, resp, body, c.status, ""); body == "" || resp.Header.Get("Preference-Applied") != "" {
			t.Errorf("%s: got %q, %v", c.do, body, resp.Header)
		}
	}
}
