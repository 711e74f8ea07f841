package api_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

func pack(t *testing.T, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestAPI_CompressedBodies(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	const line = `{"op":"counter.incr","key":"b"}`
	value := func(size int) string { return `"` + strings.Repeat("a", size-2) + `"` }
	for name, c := range map[string]struct {
		do, encoding, body, problem string
		status                      int
	}{
		"gzip":                    {"PUT /profile/a", "gzip", pack(t, `"packed"`), "", 200},
		"upper case":              {"PUT /profile/a", "GZIP", pack(t, `"packed"`), "", 200},
		"its old name":            {"PUT /profile/a", "x-gzip", pack(t, `"packed"`), "", 200},
		"in two parts":            {"PUT /profile/a", "gzip", pack(t, `"pa`) + pack(t, `cked"`), "", 200},
		"a mark of Windows":       {"PUT /profile/a", "gzip", pack(t, "\ufeff\"packed\""), "", 200},
		"identity":                {"PUT /profile/a", "identity", `"packed"`, "", 200},
		"no body":                 {"POST /counter/a/incr", "gzip", "", "", 200},
		"a handle":                {"PUT /handle/a", "gzip", pack(t, `{"claimant":"packed"}`), "", 201},
		"64 KiB":                  {"PUT /profile/b", "gzip", pack(t, value(64<<10)), "", 200},
		"64 KiB and a byte":       {"PUT /profile/a", "gzip", pack(t, value(64<<10+1)), "too-large", 413},
		"a batch of 8 MiB":        {"POST /batch", "gzip", pack(t, line+strings.Repeat(" ", 8<<20-len(line))), "", 200},
		"a batch of a byte more":  {"POST /batch", "gzip", pack(t, line+strings.Repeat(" ", 8<<20+1-len(line))), "too-large", 413},
		"not packed":              {"PUT /profile/a", "gzip", `"packed"`, "malformed", 400},
		"cut short":               {"PUT /profile/a", "gzip", pack(t, `"packed"`)[:25], "malformed", 400},
		"with something after it": {"PUT /profile/a", "gzip", pack(t, `"packed"`) + "more of it", "malformed", 400},
		"packed twice":            {"PUT /profile/a", "gzip, gzip", pack(t, pack(t, `"packed"`)), "wrong-encoding", 415},
		"brotli":                  {"PUT /profile/a", "br", `"packed"`, "wrong-encoding", 415},
	} {
		t.Run(name, func(t *testing.T) {
			resp, response, err := try(t.Context(), base, c.do, c.body, "Content-Encoding", c.encoding)
			if err != nil {
				t.Fatal(err)
			}
			want(t, resp, response, c.status, c.problem)
			if c.do == "PUT /profile/a" && c.status == 200 && !strings.Contains(response, `"value":"packed"`) {
				t.Errorf("got %s, want what was packed", response)
			}
			if accepted := resp.Header.Get("Accept-Encoding"); (accepted == "gzip") != (c.status == 415) {
				t.Errorf("got Accept-Encoding %q", accepted)
			}
			if c.status == 415 && !strings.Contains(response, c.encoding) {
				t.Errorf("%s does not name %s", response, c.encoding)
			}
		})
	}
}

// A repeat is the same request, however it is compressed.
func TestAPI_IdempotencyIsOfTheUnpackedBody(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	const body = `{"by":2}`
	for i, packed := range []string{pack(t, body), pack(t, body[:3]) + pack(t, body[3:])} {
		resp, response, err := try(t.Context(), base, "POST /counter/a/incr", packed, "Content-Encoding", "gzip", "Idempotency-Key", "a")
		if err != nil || resp.StatusCode != 200 || (resp.Header.Get("Idempotency-Replayed") == "true") != (i > 0) {
			t.Errorf("request %d: got %s, %v, %v", i, response, resp.Header, err)
		}
	}
	resp, response := ask(t, base, "POST /counter/a/incr", body, "Idempotency-Key", "a")
	if want(t, resp, response, 200, ""); resp.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("got %s, %v, want a replay", response, resp.Header)
	}
}
