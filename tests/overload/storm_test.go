//go:build overload

package overload

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The usual load is that of pangea bench, and the sizes are the limits of docs/api.md.
const (
	usualConns, usualRate = 600, 6000
	maxBody, maxBatch     = 64 << 10, 8 << 20

	conns = 10 * usualConns
	every = time.Second * conns / (10 * usualRate) // a client sends its next request then, or when it has its response
	phase = 6 * time.Second

	// minLargeWrites is several times what a server completes if it spends its time on the requests that it refuses.
	minLargeWrites = 300
)

// storm is the load on one address. No client heeds Retry-After. Each write has a key of its own.
type storm struct {
	*world
	address, prefix string
	reconnects      bool // whether a client opens a new connection after each 503

	mu       sync.Mutex
	written  map[string]bool // the keys that were acknowledged
	outcomes map[outcome]int
}

// outcome is the result of a kind of request. The status is 0 if that is not one of the promised responses.
type outcome struct {
	kind   string
	status int
	wrong  string
}

// run has small requests for one phase after the last client has connected, and large ones for three more. That
// is longer than a request's timeout, so a write that is accepted and then starves gets 504.
func (s *storm) run() {
	var connected, ended sync.WaitGroup
	connected.Add(conns)
	large := sync.OnceValue(func() time.Time { connected.Wait(); return time.Now().Add(phase) })
	filler := bytes.Repeat([]byte("0123456789abcdef"), 10*maxBody/16)
	for i := range conns {
		ended.Go(func() {
			v := &visitor{storm: s, conn: &conn{world: s.world, address: s.address}, number: i, filler: filler}
			defer v.conn.close()
			v.put("small write", 10)
			connected.Done()
			repeat(large(), v.small)
			repeat(large().Add(3*phase), v.large)
		})
	}
	ended.Wait()
}

func repeat(until time.Time, request func()) {
	for time.Now().Before(until) {
		next := time.Now().Add(every)
		request()
		time.Sleep(time.Until(next))
	}
}

// visitor is one client of a storm.
type visitor struct {
	*storm
	conn           *conn
	number, writes int
	last           string // the key to read next, if any
	lastRegion     string // the region that has sent the previous response
	filler         []byte
}

// small writes, and reads that again.
func (v *visitor) small() { v.writeOrRead("small", 10) }

// large has values of the greatest size. Each hundredth client sends the greatest batch, and a few ten times a limit.
func (v *visitor) large() {
	switch {
	case v.number%100 == 0:
		v.batch("large batch", maxBatch)
	case v.number%100 == 1:
		v.put(beyond, 10*maxBody)
	case v.number%1000 == 2:
		v.batch(beyond, 10*maxBatch)
	default:
		v.writeOrRead("large", maxBody)
	}
}

const beyond = "beyond a limit"

func (v *visitor) writeOrRead(kind string, size int) {
	if key := v.last; key != "" {
		v.last = ""
		v.ask(kind+" read", "GET /profile/"+key)
	} else {
		v.put(kind+" write", size)
	}
}

func (v *visitor) key() string {
	v.writes++
	return fmt.Sprintf("%s%d-%d", v.prefix, v.number, v.writes)
}

func (v *visitor) put(kind string, size int) {
	key, quote := v.key(), []byte{'"'}
	if _, served := v.ask(kind, "PUT /profile/"+key, quote, v.filler[:size-2], quote); served {
		v.last = key
		v.note(outcome{}, key)
	}
}

func (v *visitor) batch(kind string, size int) {
	var parts [][]byte
	var keys []string
	for range size / maxBody {
		key := v.key()
		keys, parts = append(keys, key), append(parts, fmt.Appendf(nil, `{"op":"profile.put","key":%q,"value":"`, key), v.filler[:maxBody-100], []byte("\"}\n"))
	}
	body, served := v.ask(kind, "POST /batch", parts...)
	for lines := json.NewDecoder(bytes.NewReader(body)); served && len(keys) > 0; keys = keys[1:] {
		var line struct{ Status int }
		switch err := lines.Decode(&line); line.Status {
		case http.StatusOK:
			v.note(outcome{kind: "line of a batch", status: line.Status}, keys[0])
		case http.StatusServiceUnavailable:
			v.note(outcome{kind: "line of a batch", status: line.Status})
		default:
			v.note(outcome{kind: "line of a batch", wrong: fmt.Sprint(line.Status, err)})
		}
	}
}

// ask counts the response to a request, and returns its body.
func (v *visitor) ask(kind, request string, parts ...[]byte) (body []byte, served bool) {
	resp, body, err := v.conn.ask(request, parts...)
	a := outcome{kind: kind}
	switch {
	case err != nil:
		a.wrong = port.ReplaceAllString(err.Error(), "")
	case resp.StatusCode == http.StatusOK && kind != beyond,
		resp.StatusCode == http.StatusRequestEntityTooLarge && kind == beyond,
		resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("Retry-After") != "":
		a.status, v.lastRegion = resp.StatusCode, resp.Header.Get("X-Served-By")
	case resp.StatusCode == http.StatusNotFound && resp.Header.Get("X-Served-By") != v.lastRegion:
		a.status = resp.StatusCode // The router has retried the write or the read elsewhere, and the client has no session.
	default:
		a.wrong = fmt.Sprintf("%d %.200s", resp.StatusCode, port.ReplaceAll(body, nil))
	}
	if v.note(a); v.reconnects && a.status == http.StatusServiceUnavailable {
		v.conn.close()
	}
	return body, a.status == http.StatusOK
}

// port matches what makes equal errors differ.
var port = regexp.MustCompile(`:\d{5}|[abc]\d+-\d+`)

func (s *storm) note(a outcome, written ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a != (outcome{}) {
		s.outcomes[a]++
	}
	for _, key := range written {
		s.written[key] = true
	}
}

// check also checks that it was an overload, and that writes of each size were served in it.
func (s *storm) check(t *testing.T) {
	shed := 0
	for _, a := range slices.SortedFunc(maps.Keys(s.outcomes), func(a, b outcome) int { return cmp.Or(cmp.Compare(a.kind, b.kind), a.status-b.status) }) {
		if a.wrong != "" {
			t.Errorf("%-16s %7d times %s", a.kind, s.outcomes[a], a.wrong)
			continue
		}
		if t.Logf("%-16s %7d times %d", a.kind, s.outcomes[a], a.status); a.status == http.StatusServiceUnavailable {
			shed += s.outcomes[a]
		}
	}
	if shed == 0 || s.outcomes[outcome{kind: "small write", status: 200}] == 0 || s.outcomes[outcome{kind: "large write", status: 200}] == 0 {
		t.Error("nothing was shed, or no write of some size was served")
	}
	if served := s.outcomes[outcome{kind: "large write", status: 200}]; served < minLargeWrites {
		tier.MissedTarget(t, "%d large writes were served, want at least %d", served, minLargeWrites)
	}
}
