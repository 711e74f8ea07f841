package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

const order = "POST /erasures"

// manyKeys is a subject of one prefix and n keys.
func manyKeys(n int) string {
	return `{"prefixes":["many/"],"keys":[` + strings.Repeat(`"many",`, n-1) + `"many"]}`
}

// erasureCases are orders that are refused. The last step shows that none of them has begun to erase.
func erasureCases() []contractCase {
	var steps []step
	refuse := func(status int, problem string, bodies ...string) {
		for _, body := range bodies {
			steps = append(steps, step{Do: order, Body: body, Status: status, Problem: problem})
		}
	}
	refuse(400, "malformed", ``, `{`, `{"keys":["{key}"]} {}`, `{"keys":["{key}"],"keys":["b"]}`, "{\"keys\":[\"{key}\",\"\xff\"]}", `{"keys":["{key}","\ud800"]}`)
	refuse(422, "impossible", `null`, `["{key}"]`, `"{key}"`, `{}`, `{"keys":[],"prefixes":null}`, `{"key":"{key}"}`, `{"Keys":["{key}"]}`,
		`{"keys":["{key}"],"handles":["a"]}`, `{"keys":"{key}"}`, `{"keys":{"{key}":1}}`, `{"keys":["{key}"],"prefixes":"a/"}`, manyKeys(region.MaxPatternsPerErasure))
	for _, bad := range []string{`42`, `null`, `["a/"]`, `""`, `"a\u0000/"`, `"a\n/"`, `"` + strings.Repeat("a", 256) + `/"`} {
		refuse(422, "impossible", `{"keys":["{key}",`+bad+`]}`, `{"keys":["{key}"],"prefixes":[`+bad+`]}`)
	}
	for _, bad := range []string{`"/"`, `"person/4"`, `"person%2F"`, `"person/ "`} {
		refuse(422, "impossible", `{"keys":["{key}"],"prefixes":["a/",`+bad+`]}`)
	}
	refuse(413, "too-large", `{"keys":["{key}"`+strings.Repeat(`,"`+strings.Repeat("a", 256)+`"`, 256)+`]}`)
	const good = `{"keys":["{key}"]}`
	return []contractCase{{Name: "orders to erase that are refused", Steps: append(steps,
		step{Do: order, Body: good, Header: map[string]string{"X-Expires": "never"}, Vain: "X-Expires", Status: 422, Problem: "impossible"},
		step{Do: order, Body: good, Header: map[string]string{"If-Match": "*"}, Vain: "If-Match", Status: 422, Problem: "impossible"},
		step{Do: order, Body: good, Header: map[string]string{"X-Ack": "most"}, Status: 400, Problem: "malformed"},
		step{Do: order, Body: good, Header: map[string]string{"X-Only-Region": "eu"}, Status: 412, Problem: "other-region"},
		step{Do: order, Body: good, Header: map[string]string{"Content-Type": "text/xml"}, Status: 415, Problem: "wrong-type"},
		step{Do: order, Body: good, Header: map[string]string{"Origin": "https://other.example"}, Status: 403, Problem: "cross-origin"},
		step{Do: "DELETE /erasures", Status: 405, Problem: "wrong-method"},
		step{Do: "DELETE /erasures/{key}", Status: 405, Problem: "wrong-method"},
		step{Do: "GET /erasures/{key}", Status: 404, Problem: "absent"},
		step{Do: "GET /erasures/", Status: 400, Problem: "bad-key"},
		step{Do: "GET /erasures/a%00", Status: 400, Problem: "bad-key"},
		step{Do: "PUT /profile/{key}", Body: "1", Status: 200},
	)}}
}

// ordered sends an order that must get a status, and returns the id in the response.
func ordered(t *testing.T, base string, status int, body string, header ...string) string {
	t.Helper()
	resp, response := ask(t, base, order, body, header...)
	var got struct{ ID string }
	if err := json.Unmarshal([]byte(response), &got); err != nil || resp.StatusCode != status || got.ID == "" {
		t.Fatalf("got %d %s, want %d and an id", resp.StatusCode, response, status)
	}
	if at := resp.Header.Get("Location"); status == 202 && at != "/erasures/"+got.ID {
		t.Errorf("%s is at %q", got.ID, at)
	}
	return got.ID
}

func gets(t *testing.T, base, do, body string, status int, text string, header ...string) {
	t.Helper()
	if resp, response := ask(t, base, do, body, header...); resp.StatusCode != status || !strings.Contains(response, text) {
		t.Errorf("%s %s: got %d %s, want %d with %s", do, body, resp.StatusCode, response, status, text)
	}
}

func TestErasures_RefuseWritesToTheSubject(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	id := ordered(t, base, 202, `{"prefixes":["person/4/"],"keys":["cart:4"]}`, "Prefer", "return=minimal")
	gets(t, base, "GET /erasures/"+id, "", 200, `{"id":"`+id+`","status":"waiting"`)
	for do, body := range map[string]string{
		"PUT /profile/%s": `1`, "POST /counter/%s/incr": ``, "POST /counter/%s/decr": ``, "POST /tags/%s/add": `{"tag":"a"}`,
		"POST /tags/%s/remove": `{"tag":"a"}`, "PATCH /prefs/%s": `{"a":1}`, "POST /text/%s/splice": `{"insert":"a"}`,
	} {
		for key, status := range map[string]int{"person%2F4%2Fa": 409, "cart:4": 409, "person%2F42%2Fa": 200, "person%2F4": 200, "cart:42": 200} {
			gets(t, base, fmt.Sprintf(do, key), body, status, map[int]string{409: "/problems/erased"}[status])
		}
	}
	gets(t, base, "PUT /handle/ada", `{"claimant":"person/4"}`, 409, "/problems/erased")
	gets(t, base, "PUT /handle/person%2F4%2Fa", `{"claimant":"other"}`, 409, "/problems/erased")
	gets(t, base, "PUT /handle/cart:4", `{"claimant":"cart:4"}`, 201, "")
	const lines = `{"op":"counter.incr","key":"other"}` + "\n" + `{"op":"counter.incr","key":"cart:4"}`
	gets(t, base, "POST /batch?atomic=true", lines, 409, `"line":2`, "Content-Type", "application/x-ndjson")
	gets(t, base, "POST /batch", lines, 200, "/problems/erased", "Content-Type", "application/x-ndjson")
	gets(t, base, "GET /counter/other", "", 200, `"value":1,`)
}

// The responses of a real region are as the description says, also those of the ledger, and a repeat gets the first id.
func TestErasures_ARepeatIsReplayed(t *testing.T) {
	t.Parallel()
	base := regiontest.New(t, regiontest.Options{Regions: []string{"us"}}).URL("us", "")
	body := manyKeys(region.MaxPatternsPerErasure - 1)
	gets(t, route(t, base), order+"/preview", body, 200, `{"matched":{"records":0,"handles":0},"warning":"No record`)
	gets(t, base, order+"/preview", body+strings.Repeat(" ", 64<<10), 413, "too-large")
	id := ordered(t, base, 202, body, "Idempotency-Key", "k")
	resp, response := ask(t, base, order, body, "Idempotency-Key", "k")
	if !strings.Contains(response, id) || resp.Header.Get("Idempotency-Replayed") != "true" || resp.Header.Get("Location") != "/erasures/"+id {
		t.Errorf("the repeat of %s got %s, %v", id, response, resp.Header)
	}
	gets(t, base, order, manyKeys(1), 422, "idempotency-key-reused", "Idempotency-Key", "k")
	if again := ordered(t, base, 202, body); again == id {
		t.Errorf("two orders have the id %s", id)
	}
	gets(t, base, "GET /erasures/"+id, "", 200, `"waits_for":["us"]`)
	gets(t, base, "GET /erasures", "", 200, `{"erasures":[{"id":"`+id)
	gets(t, base, "GET /ledger", "", 200, `"class":"erasure"`)
}

func TestErasures_AnOrderThatIsNotAcknowledgedHasItsID(t *testing.T) {
	m := fakeregion.New("us")
	m.SetFaults(fakeregion.Faults{NumRegisteredPeers: 1})
	base := serve(t, m)
	id := ordered(t, base, 504, manyKeys(1), "X-Ack", "peer", "Prefer", "wait=0")
	gets(t, base, "GET /erasures/"+id, "", 200, id)
}

func TestErasures_AreOrderedAtTheHomeOfTheirPins(t *testing.T) {
	top := world()
	top.Pins = region.Pins{"own/": "us", "gdpr/": "eu", "Müller/": "eu"}
	m := fakeregion.New("us")
	base := listen(t, assemble(t, m, api.Config{Topology: func() *topology.Topology { return top }}, m.Snapshot))
	for _, body := range []string{`{"prefixes":["gdpr/"]}`, `{"prefixes":["a/"],"keys":["b","\u0067dpr/4"]}`, `{"prefixes":["Mu\u0308ller/4/"]}`} {
		gets(t, base, order, body, 421, `"home":"eu"`)
		gets(t, base, order+"/preview", body, 421, `"home":"eu"`)
	}
	gets(t, base, order, `{"prefixes":["own/4/"],"keys":["gdpr/4"]}`, 422, "Send two erasures")
	if v := m.Vector(); len(v) > 0 {
		t.Errorf("refused orders have written %s", v)
	}
	ordered(t, base, 202, `{"prefixes":["own/4/","person/4/"]}`)
}

func TestErasures_ByARouter(t *testing.T) {
	base := route(t, serve(t, fakeregion.New("us")))
	id := ordered(t, base, 202, manyKeys(1))
	gets(t, base, "GET /erasures/"+id, "", 200, `"status":"waiting"`)
}
