//go:build guide

package guide

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/openapi"
	"github.com/pangea-db/pangea/region/trust"
)

// stranger tries all that the machines offer from a fourth host, which has no credentials of the world, or only a reader's token.
func (w *world) stranger(t *testing.T) {
	from, foreign := w.host("big"), w.foreignCertificate(t)
	for _, h := range w.machines() {
		open := h.run(t, `echo $(ss -Hltun | awk '$5 !~ /^(127\.|\[::1\])/ { sub(/.*:/, "", $5); print $5 }' | sort -nu)`)
		if want := "22 443 4201 8081 8101"; open != want {
			t.Fatalf("%s listens on %s, want %s", h.name, open, want)
		}
	}
	before, vector, refused := w.refusals(t), w.atDesk(t, "pangea verify --json"), map[string]int{}
	for _, base := range parts() {
		refused["plain"] += walk(t, w.caller(t, from, "", ""), strings.Replace(base, "https", "http", 1), unknown)
		refused["handshake"]++
		w.caller(t, from, "", foreign).gets(t, 0, "GET", base+"/counter/all", "")
	}
	for _, base := range append(parts(), nginx("us"), nginx("eu"), nginx("ap")) {
		refused["no-credentials"] += walk(t, w.caller(t, from, "", ""), base, unknown)
		refused["token"] += walk(t, w.caller(t, from, "a-token-that-nobody-has-issued", ""), base, unknown)
		refused["role"] += walk(t, w.caller(t, from, w.token(t, "reader"), ""), base, reader)
	}
	for _, r := range regions() {
		w.caller(t, from, "", "").gets(t, 400, "GET", "http://"+r+domain+":443/counter/all", "")
		w.triesStream(t, from, r, foreign)
		refused["stream"]++ // TLS without a certificate; the server of NATS itself ends the other two
	}
	w.counts(t, before, refused)
	if now := w.atDesk(t, "pangea verify --json"); now != vector {
		t.Errorf("something was written: the world was %s, and is %s", vector, now)
	}
	w.serves(t, "stranger") // and no region is drained
}

// foreignCertificate is that of a region us, by another authority.
func (w *world) foreignCertificate(t *testing.T) string {
	dir, holder := t.TempDir(), trust.Identity{Kind: trust.KindRegion, Name: "us"}
	must(t, trust.MakeAuthority(dir))
	must(t, trust.IssueCertificate(dir, holder, []string{"us" + domain}, time.Hour))
	return string(contentOf(t, trust.CertificateFile(dir, holder)))
}

// paths are those of the OpenAPI document, the table of routes and the console, and two that do not exist.
func paths(t *testing.T) []string {
	var document struct{ Paths map[string]any }
	must(t, json.Unmarshal([]byte(openapi.JSON()), &document))
	all := append(slices.Collect(maps.Keys(document.Paths)), "/console/note", "/console/erasures", "/", "/debug/pprof/")
	for route := range contract.Routes() {
		all = append(all, "/"+route.Root)
	}
	for i, path := range all {
		all[i] = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "eu")
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// unknown is the status that a caller without credentials must get. 0 is that the request is not sent.
func unknown(method, path string) int {
	if (method == "GET" || method == "HEAD") && (path == "/healthz" || path == "/readyz") {
		return 200
	}
	return 401
}

// reader is the same for a reader's token. The pages that have nothing to write are left out.
func reader(method, path string) int {
	switch path {
	case "/log/eu", "/snapshot", "/claim", "/reserve", "/settle", "/give":
		return 403
	case "/read", "/index", "/index/eu", "/changes", "/ticket", "/healthz", "/readyz", "/status", "/digest", "/ledger", "/metrics", "/openapi.json":
		return 0
	}
	switch {
	case method == "GET" && path == "/counter/eu":
		return 200
	case method == "GET" || method == "HEAD":
		return 0
	}
	return 403
}

// walk sends each method to each path, and returns how many requests a region or router has refused. nginx itself may say 404.
func walk(t *testing.T, c caller, base string, expected func(method, path string) int) (refused int) {
	t.Helper()
	for _, path := range paths(t) {
		for _, method := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"} {
			want := expected(method, path)
			if want == 0 {
				continue
			}
			switch status, reply := c.ask(method, base+path, ""); {
			case status == 404 && want != 200 && strings.HasSuffix(base, domain) && (method == "HEAD" || strings.Contains(reply, "nginx")):
			case status != want:
				t.Fatalf("%s %s%s: got %d, want %d: %.200s", method, base, path, status, want, reply)
			case status != 200:
				refused++
			}
		}
	}
	return refused
}

// refusals sums pangea_refusals_total of all parts, by reason.
func (w *world) refusals(t *testing.T) map[string]int {
	t.Helper()
	sums := map[string]int{}
	for _, base := range parts() {
		metrics, err := scrape.Read(strings.NewReader(w.as(t, "reader").gets(t, 200, "GET", base+"/metrics", "")))
		must(t, err)
		for _, reason := range []string{"plain", "no-credentials", "token", "certificate", "role", "handshake", "stream"} {
			sums[reason] += int(metrics.Sum("pangea_refusals_total", func(m *dto.Metric) bool { return scrape.Label(m, "reason") == reason }))
		}
	}
	return sums
}

// counts checks that the metric has risen by exactly the refusals that were seen.
func (w *world) counts(t *testing.T, before, seen map[string]int) {
	t.Helper()
	var line []string
	after := w.refusals(t)
	for _, reason := range slices.Sorted(maps.Keys(after)) {
		if counted := after[reason] - before[reason]; counted != seen[reason] {
			t.Errorf("pangea_refusals_total has counted %d for the reason %s, want %d", counted, reason, seen[reason])
		}
		line = append(line, fmt.Sprint(reason, " ", seen[reason]))
	}
	t.Logf("%d paths on 9 ports, and 3 streams; refused and counted: %s", len(paths(t)), strings.Join(line, ", "))
}
