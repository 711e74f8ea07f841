package node_test

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// sampleWrite is an operation, written out independently of the table of routes.
type sampleWrite struct {
	op, route string // route has %s for the key, and is "" if there is none
	members   string
	status    int // what a writer gets in any state, or 0 if that depends on the record
}

func sampleWrites() []sampleWrite {
	const decoy = `{"op":"counter.set","if_none_match":"*","a":"\"op\":\"stock.set\"","b":["handle.put","tags.expire"]}`
	writes := []sampleWrite{
		{"counter.incr", "POST /counter/%s/incr", `"by":3`, 200},
		{"counter.decr", "POST /counter/%s/decr", "", 200},
		{"counter.incr", "POST /counter/%s/incr", `"by":0`, 422},
		{"profile.put", "PUT /profile/%s", `"value":` + decoy, 200},
		{"prefs.patch", "PATCH /prefs/%s", `"value":` + decoy, 200},
		{"prefs.patch", "PATCH /prefs/%s", `"value":{"a":null}`, 200},
		{"tags.add", "POST /tags/%s/add", `"tag":"stock.set"`, 200},
		{"tags.remove", "POST /tags/%s/remove", `"tag":"stock.set"`, 200},
		{"text.splice", "POST /text/%s/splice", `"insert":"counter.set"`, 200},
		{"text.splice", "POST /text/%s/splice", `"at":4,"delete":2`, 0},
		{"stock.add", "POST /stock/%s/add", `"by":2`, 200},
		{"stock.take", "POST /stock/%s/take", "", 0},
		{"stock.take", "POST /stock/%s/take", `"by":100`, 409},
		{"handle.put", "PUT /handle/%s", `"claimant":"counter.set"`, 0},
		{"handle.put", "PUT /handle/%s", `"claimant":"b"`, 0},
		{"handle.delete", "DELETE /handle/%s?claimant=b", `"claimant":"b"`, 0},
	}
	for _, class := range []string{"profile", "counter", "tags", "prefs", "text"} {
		writes = append(writes, sampleWrite{class + ".delete", "DELETE /" + class + "/%s", "", 200},
			sampleWrite{class + ".expire", "POST /" + class + "/%s/expire", `"expires":"2001-01-01T00:00:00Z"`, 0})
	}
	return writes
}

// line spells the write as a line of a batch, with random white space, escapes and order of members.
func (s sampleWrite) line(random *rand.Rand, key string, escapeOp bool) string {
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	op := s.op
	if at := random.IntN(len(op)); escapeOp {
		op = fmt.Sprintf(`%s\u%04x%s`, op[:at], op[at], op[at+1:])
	}
	members := []string{pick(`"op":"`, `"\u006fp" : "`) + op + `"`, `"key":"` + key + `"`}
	if s.members != "" {
		members = append(members, s.members)
	}
	random.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	return pick("", "\ufeff", "\n ", "\v", "\u00a0") + "{" + strings.Join(members, pick(",", " ,\t")) + "}" + pick("", "\r\n")
}

// request returns the request and the body that send the write to batchPath, or by its own route if that is "".
func (s sampleWrite) request(random *rand.Rand, batchPath, key string) (request, body string) {
	if batchPath != "" {
		return "POST " + batchPath, s.line(random, key, random.IntN(2) == 0)
	}
	if value, bare := strings.CutPrefix(s.members, `"value":`); bare {
		return fmt.Sprintf(s.route, key), value
	}
	return fmt.Sprintf(s.route, key), "{" + s.members + "}"
}

// writeOutcome is what all forms of a write report. An atomic batch has no status 201.
type writeOutcome struct {
	Status  int
	Type    string
	Changed bool
	Left    int
}

func (v roleClient) outcomeOf(t *testing.T, address, request, body string) writeOutcome {
	t.Helper()
	status, response := v.ask(t, address, request, body)
	o := writeOutcome{Status: status}
	if err := json.Unmarshal([]byte(response), &o); err != nil {
		t.Fatalf("%s %q: got %d %s", request, body, status, response)
	}
	if o.Status == http.StatusCreated {
		o.Status = http.StatusOK
	}
	return o
}

// contentOf reads a record singly and, unless it is a handle, by POST /read.
func (v roleClient) contentOf(t *testing.T, address, class, key string) string {
	t.Helper()
	read := func(request, body string) string {
		var record struct{ Type, Value, Tags, Text, Left, Claimant any }
		if _, response := v.ask(t, address, request, body); json.Unmarshal([]byte(response), &record) != nil {
			t.Fatalf("%s: got %s", request, response)
		}
		return fmt.Sprint(record)
	}
	single := read("GET /"+class+"/"+key, "")
	if class != "handle" {
		if bulk := read("POST /read", fmt.Sprintf(`{"class":%q,"key":%q}`, class, key)); bulk != single {
			t.Errorf("%s %s: GET has %s, and POST /read has %s", class, key, single, bulk)
		}
	}
	return single
}

// roleClient is like visitor, but keeps its connections.
type roleClient struct {
	transport *http.Transport
	token     string
}

func (w secureWorld) withRole(t *testing.T, role trust.Role) roleClient {
	transport := &http.Transport{TLSClientConfig: trusttest.AnonymousClientTLS(t, w.topo)}
	t.Cleanup(transport.CloseIdleConnections)
	return roleClient{transport, trusttest.Token(t, w.topo, role)}
}

func (v roleClient) ask(t *testing.T, address, request, body string) (int, string) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, _ := http.NewRequestWithContext(t.Context(), method, "https://"+address+path, strings.NewReader(body))
	req.Header = http.Header{"Authorization": {"Bearer " + v.token}, "Prefer": {"wait=20"}}
	resp, err := v.transport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	response, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(response)
}

// agreesInEveryForm sends the same writes singly, in a batch and in an atomic batch, both directly and through a router.
// Each of these six ways has its own key. Each role is the seed of another order.
func (w secureWorld) agreesInEveryForm(t *testing.T) {
	for _, role := range trust.UserRoles() {
		random, v, writes := rand.New(rand.NewPCG(1, uint64(role))), w.withRole(t, role), sampleWrites()
		for _, i := range random.Perm(len(writes)) {
			s, ways := writes[i], map[string][]string{}
			if role == trust.RoleReader {
				s.status = http.StatusForbidden
			}
			for n := range 6 {
				address, key := []string{w.region, w.router}[n/3], fmt.Sprint("agree-", role, "-", n)
				request, body := s.request(random, []string{"", "/batch", atomicBatch}[n%3], key)
				got := v.outcomeOf(t, address, request, body)
				if s.status != 0 && got.Status != s.status || got.Status >= 500 {
					t.Errorf("%s: %s %q: got %+v, want %d", role, request, body, got, s.status)
				}
				class, _, _ := strings.Cut(s.op, ".")
				result := fmt.Sprint(got, v.contentOf(t, address, class, key))
				ways[result] = append(ways[result], request+" "+body)
			}
			if len(ways) > 1 {
				t.Fatalf("%s: the outcomes of %s differ: %q", role, s.op, ways)
			}
		}
		w.agreesOnSets(t, random, role)
	}
}

// agreesOnSets checks that only an operator sets values, only in a plain batch, and only without escapes in the name.
func (w secureWorld) agreesOnSets(t *testing.T, random *rand.Rand, role trust.Role) {
	v := w.withRole(t, role)
	for n := range 24 {
		s, escaped, atomic := sampleWrite{op: []string{"counter.set", "stock.set"}[n%2], members: `"value":4`}, n%3 == 0, n >= 18
		line := s.line(random, "agree-set", escaped)
		for _, address := range []string{w.region, w.router} {
			want := http.StatusOK
			switch {
			case role == trust.RoleReader, role < trust.RoleOperator && !escaped:
				want = http.StatusForbidden
			case escaped, atomic:
				want = http.StatusUnprocessableEntity
			}
			if got := v.outcomeOf(t, address, fmt.Sprint("POST /batch?atomic=", atomic), line); got.Status != want {
				t.Errorf("%s, routed %t, atomic %t: %q: got %+v, want %d", role, address == w.router, atomic, line, got, want)
			}
			late := `{"op":"counter.incr","key":"agree-first"}` + "\n" + strings.TrimPrefix(line, "\ufeff")
			if _, response := v.ask(t, address, fmt.Sprint("POST /batch?atomic=", atomic), late); strings.Contains(response, "/problems/forbidden") != (want == http.StatusForbidden) {
				t.Errorf("%s, routed %t, atomic %t: %q: got %s, want %d", role, address == w.router, atomic, late, response, want)
			}
		}
	}
}
