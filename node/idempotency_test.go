package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A request under a used Idempotency-Key is refused if it differs in If-Match or in the kind of X-Expires. It is replayed if only the
// time differs, or if an older build has stored the key. Neither writes anything.
func TestIdempotency_CoversTheHeadersOfARecord(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	const early, late, line = "2990-01-01T00:00:00Z", "2999-01-01T00:00:00Z", `{"op":"counter.incr","key":"a"}`
	headers := []struct {
		kind   string
		header []string
	}{
		{"plain", nil},
		{"time", []string{"X-Expires", early}},
		{"time", []string{"X-Expires", late}},
		{"never", []string{"X-Expires", "never"}},
		{"match", []string{"If-Match", "*"}},
		{"both", []string{"If-Match", "*", "X-Expires", early}},
	}
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	for path, body := range map[string]string{"/counter/a/incr": "", "/batch": line, atomicBatch: line} {
		for i, first := range headers {
			send := func(header []string) regiontest.Response {
				return w.Do(t, "us", "POST", path, body, append([]string{"Idempotency-Key", fmt.Sprint(path, i)}, header...)...)
			}
			wantRepeat := func(header []string, replay bool) {
				a := send(header)
				replayed := a.Header.Get("Idempotency-Replayed") == "true" || strings.Contains(a.Body, `"replayed":true`)
				if replayed != replay || strings.Contains(a.Body, "idempotency-key-reused") == replay {
					t.Errorf("%s with %q, then with %q: got %d %s, want a replay: %v", path, first.header, header, a.Status, a.Body, replay)
				}
			}
			send(first.header)
			before := w.OK(t, "us", "GET", "/counter/a", "")
			for _, second := range headers {
				wantRepeat(second.header, second.kind == first.kind)
			}
			if after := w.OK(t, "us", "GET", "/counter/a", ""); after.Body != before.Body || after.Header.Get("X-Expires") != before.Header.Get("X-Expires") {
				t.Errorf("%s with %q: the repeats changed %s to %s, or its expiry", path, first.header, before.Body, after.Body)
			}
			// An older build stores the hash alone.
			w.Exec(t, "us", w.DatabaseName("us"), "update idempotency set hash = substring(hash for 16)")
			wantRepeat(first.header, true)
		}
	}
}
