package api_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// responds is gets for a request that the OpenAPI description does not allow.
func responds(t *testing.T, base, do, body string, status int, text string, header ...string) {
	t.Helper()
	resp, got, err := try(t.Context(), base, do, body, header...)
	if err != nil {
		t.Fatal(err)
	}
	if resp.StatusCode != status || !strings.Contains(got, text) {
		t.Errorf("%.100s %q: got %d %.300s, want %d with %s", do, header, resp.StatusCode, got, status, text)
	}
}

func TestRequests_DoWhatTheySayOrAreRefused(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	base := w.URL("us", "")
	before := w.Digest(t, "us").Vector
	t.Run("parameters", func(t *testing.T) { refusesParameters(t, base) })
	t.Run("conditions", func(t *testing.T) { refusesConditions(t, base) })
	t.Run("router", func(t *testing.T) { routerRefuses(t, route(t, base)) })
	if after := w.Digest(t, "us").Vector; after != before {
		t.Errorf("refused requests have moved the vector from %q to %q", before, after)
	}
	t.Run("cache busters", func(t *testing.T) { ignoresCacheBusters(t, base) })
	t.Run("spellings", func(t *testing.T) { acceptsSpellings(t, base) })
	t.Run("handles", func(t *testing.T) { explainsTakenHandles(t, base) })
	t.Run("lines", func(t *testing.T) {
		full := strings.Repeat("\n", 99_999) + incrLine
		gets(t, base, "POST /batch", full, 200, "")
		gets(t, base, "POST /batch", full+"\n", 200, "")
		gets(t, base, "POST /batch", "\n"+full, 413, "100000 lines")
	})
}

const incrLine = `{"op":"counter.incr","key":"a"}`

func refusesParameters(t *testing.T, base string) {
	for _, c := range []struct{ route, body, queries, advice string }{
		{"POST /batch", incrLine, "atomc=true atmoc=1 Atomic=true atomic[]=true automic=1 _=1&amp;atomic=true", "it takes atomic"},
		{"POST /stock/a/add", "", "by=5 BY=5 %62y=5 byy=5 _=1&by=5 ?by=5 vaule=5", "JSON body"},
		{"POST /counter/a/incr", "", "dry_run=true dry-run=1 dryRun=All DRYRUN dry=1 dry_rnu=1 is_dry_run=1 validate_only=1", "no dry run"},
		{"POST /counter/a/incr", "", "x=1?dry_run=true x=1;by=5", "Separate parameters"},
		{"PUT /profile/what", "1", "now now= a=1&b 1700000000", "%3F"},
		{"PUT /profile/a", "1", "expires=1 expiry=1 expires_in=1 ttl=1 X-Ack=peer if_none_match=* idempotency_key=a", "header"},
		{"PUT /handle/a", `{"claimant":"a"}`, "claimant=b consistency=eventual", "it takes none"},
		{"DELETE /handle/a", "", "claimant=a&claimant=b", "once"},
		{"GET /handle/a", "", "consistancy=eventual", "it takes consistency"},
		{"GET /prefs/a", "", "has=a limit=50 limt=50 consistency=strong dry_run=1", "it takes none"},
		{"GET /conflicts", "", "prefx=zzz after=us-1", "it takes limit, before, class"},
		{"GET /status", "", strings.Repeat("a=1&", 101), "at most 100"},
		{"POST /erasures", `{"keys":["a"]}`, "dry_run=true _=1", "/erasures/preview"},
		{"GET /erasures", "", "_=1", "no query"},
		{"GET /erasures/a", "", "_=1", "no query"},
		{"POST /release/a", `{"by":0}`, "_=1", "no query"},
		{"POST /freeze", "", "_=1", "no query"},
	} {
		for query := range strings.FieldsSeq(c.queries) {
			gets(t, base, c.route+"?"+query, c.body, 400, c.advice)
		}
	}
}

func refusesConditions(t *testing.T, base string) {
	const date, add = "Sat, 01 Jan 2000 00:00:00 GMT", `{"op":"stock.add","key":"a"}`
	for name, value := range map[string]string{"If-None-Match": `"a"`, "If-Unmodified-Since": date, "If-Modified-Since": date, "If-Range": `"a"`} {
		for do, body := range map[string]string{
			"PUT /profile/a": "1", "DELETE /prefs/a": "", "PUT /handle/a": `{"claimant":"a"}`, "POST /batch": incrLine, "POST /erasures": `{"keys":["a"]}`,
		} {
			gets(t, base, do, body, 400, name, name, value)
		}
		responds(t, base, "GET /counter/a", "", 200, `"value":0`, name, value)
	}
	gets(t, base, "POST /freeze", "", 400, "If-Match", "If-Match", "*")
	gets(t, base, "POST /freeze", `{"key":"a"}`, 400, "no body")
	gets(t, base, "POST /batch", add, 200, `"status":400`, "If-Match", "*")
	gets(t, base, "POST /batch?atomic=true", add, 400, "If-Match", "If-Match", "*")
	gets(t, base, "POST /batch?atomic=true", add+"\n"+incrLine, 412, `"line":2`, "If-Match", "*")
}

func routerRefuses(t *testing.T, base string) {
	for _, do := range []string{
		"DELETE /router/drain/us?dry_run=true", "POST /router/drain/us?undo", "GET /router/status?limit=1", "GET /readyz?wait=5", "POST /counter/a/incr?by=5",
	} {
		gets(t, base, do, "", 400, "parameter")
	}
	gets(t, base, "DELETE /router/drain/us", "", 400, "If-Match", "If-Match", "*")
	responds(t, base, "DELETE /router/drain/us?_=1", "", 200, "")
	responds(t, base, "GET /healthz?from=lb&id=1", "", 200, "")
	responds(t, base, "GET /openapi.json?v=2", "", 200, "", "If-None-Match", `"a"`)
}

func ignoresCacheBusters(t *testing.T, base string) {
	for name := range strings.FieldsSeq("_ _t t ts v r cb rnd rand random seed nocache no-cache cachebuster bust buster timestamp time nonce version " +
		"utm_source utm_id gclid fbclid msclkid mc_cid _ga ref refer referrer source form sid uid client request_id trace foo x") {
		responds(t, base, "PUT /profile/a?"+name+"=1", "1", 200, `"key":"a"`)
		responds(t, base, "GET /profile/a?"+name, "", 200, `"key":"a"`)
	}
	responds(t, base, "PUT /profile/a?&utm_term=&x=100%&", "1", 200, "")
	responds(t, base, "POST /batch?atomic=true&_=1", incrLine, 200, "")
	responds(t, base, "POST /read?1700000000", `{"class":"profile","key":"a"}`, 200, "")
}

func acceptsSpellings(t *testing.T, base string) {
	for _, date := range []string{
		"2130-01-01T01:00:00+0100", "2130-01-01 00:00:00+00", "2129-12-31 18:30:00.000000-05:30", "2130-01-01t00:00z", "21300101T000000Z",
		"Sun, 01 Jan 2130 00:00:00 +0000", "Sun, 1 Jan 2130 00:00:00 GMT", "Sun, 01 Jan 2130 00:00:00 UTC", "31 Dec 2129 19:00:00 -0500",
		"Sun, 01-Jan-2130 00:00:00 GMT", "Sun Jan  1 00:00:00 UTC 2130", "2130-01-01 00:00:00 UTC", "2130-01-01 00:00:00 +0000 UTC",
		"2130-01-01 01:00:00 +0100 CET m=+60.1", "2130-01-01T01:00+01:00[Europe/Paris]", "Sun Jan 01 2130 01:00:00 GMT+0100 (Central European Standard Time)",
		"2130-01-01 01:00:00 +0100 +0100", "Sun Jan  1 12:00:00 AM UTC 2130",
	} {
		if resp, body := ask(t, base, "PUT /profile/date", "1", "X-Expires", date); resp.Header.Get("X-Expires") != "2130-01-01T00:00:00Z" {
			t.Errorf("%s: got %q, %s", date, resp.Header.Get("X-Expires"), body)
		}
	}
	for _, date := range []string{
		"2130-01-01 00:00:00", "Sun, 01 Jan 2130 00:00:00 CST", "2130-01-01 00:00:00 CET", "01/02/2130 00:00:00 UTC", "Wednesday, 01-Jan-70 00:00:00 GMT",
		"5049129600", "2130-01-01 00:00:00 +0100 UTC", "2130-01-01T00:00Z[UTC], never",
	} {
		gets(t, base, "PUT /profile/date", "1", 400, "numeric offset", "X-Expires", date)
	}
	for _, ack := range []string{"Peer", "ALL", `"local"`, "peer, peer"} {
		responds(t, base, "PUT /profile/a", "1", 200, "", "X-Ack", ack, "X-Only-Region", "US")
	}
	responds(t, base, "GET /handle/a?consistency=Eventual", "", 404, "absent")
	responds(t, base, "GET /conflicts?limit=", "", 200, "")
}

func explainsTakenHandles(t *testing.T, base string) {
	const put = `{"op":"handle.put","key":"ada","claimant":"ada+x"}`
	gets(t, base, "POST /batch?atomic=true", put, 200, "")
	gets(t, base, "POST /batch?atomic=true", put, 409, `"title":"The handle is already claimed","detail":"This claimant holds`)
	gets(t, base, "PUT /handle/ada", `{"claimant":"bob"}`, 409, "Choose another handle")
	gets(t, base, "DELETE /handle/ada?claimant=ada+x", "", 409, `\"ada x\". In a query, write + as %2B`)
	gets(t, base, "DELETE /handle/ada?claimant=ada%2Bx", "", 200, "")
}
