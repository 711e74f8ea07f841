//go:build upgrade

package upgrade

import (
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// data holds the responses from before the upgrade, which must not change.
type data struct {
	rows map[string]string // by path
	once string            // the response to an increment with an idempotency key
	lost string            // the id of a lost write
}

// fill writes every class in the first region, and a conflict of the first two.
func (w *world) fill(t *testing.T, texts bool) data {
	t.Helper()
	regions := w.Topology().Regions
	us, eu := regions[0], regions[1]
	paths := []string{"/profile/kept", "/profile/both", "/counter/kept", "/counter/once", "/tags/kept", "/prefs/kept", "/handle/kept", "/handle/free"}
	if texts {
		w.write(t, us, `POST /text/kept/splice {"at":0,"insert":"hello word"}`)
		w.write(t, us, `POST /text/kept/splice {"at":9,"insert":"l"}`)
		paths = append(paths, "/text/kept")
	}
	for _, write := range []string{
		`PUT /profile/kept {"name":"Ada"}`, `POST /counter/kept/incr {"by":5}`, `POST /counter/kept/decr {"by":2}`,
		`POST /tags/kept/add {"tag":"go"}`, `POST /tags/kept/add {"tag":"gone"}`, `POST /tags/kept/remove {"tag":"gone"}`,
		`PATCH /prefs/kept {"theme":"dark","gone":1}`, `PATCH /prefs/kept {"gone":null}`,
		`PUT /handle/kept {"claimant":"user:1"}`, `PUT /handle/free {"claimant":"user:1"}`, `DELETE /handle/free?claimant=user:1`,
	} {
		w.write(t, us, write)
	}
	d := data{rows: map[string]string{}, once: w.once(t), lost: w.conflict(t, us, eu)}
	for _, path := range paths {
		d.rows[path] = w.read(t, us, path)
	}
	return d
}

// once increments a counter, however often it is called.
func (w *world) once(t *testing.T) string {
	t.Helper()
	return w.write(t, w.Topology().Regions[0], "POST /counter/once/incr", "Idempotency-Key", "once")
}

// conflict writes one profile in two regions that cannot reach each other, and returns the id that
// a gives to the write that is lost.
func (w *world) conflict(t *testing.T, a, b topology.Region) string {
	t.Helper()
	w.chaos(t, "partition", a.Name, b.Name)
	w.write(t, a, `PUT /profile/both "lost"`)
	w.write(t, b, `PUT /profile/both "kept"`)
	w.chaos(t, "heal", a.Name, b.Name)
	var found struct{ Conflicts []struct{ ID, Key string } }
	regiontest.Eventually(t, time.Minute, func() string {
		_, body := w.ask(t, a, "GET /conflicts")
		if err := json.Unmarshal([]byte(body), &found); err != nil || len(found.Conflicts) == 0 {
			return "no conflict at " + a.Name + ": " + body
		}
		return ""
	})
	return found.Conflicts[0].ID
}

// check reads the data in every region, once that has applied what each of the others has.
func (w *world) check(t *testing.T, d data) {
	t.Helper()
	regions := w.Topology().Regions
	for _, other := range regions {
		var has region.Status
		if _, body := w.ask(t, other, "GET /status"); json.Unmarshal([]byte(body), &has) != nil {
			t.Fatalf("the status of %s is %s", other.Name, body)
		}
		for _, r := range regions {
			for path, want := range d.rows {
				if got := w.read(t, r, path, "X-Min-Version-Vector", has.Vector, "Prefer", "wait=30"); got != want {
					t.Fatalf("%s at %s with what %s has: %s, was %s", path, r.Name, other.Name, got, want)
				}
			}
		}
	}
	if again := w.once(t); again != d.once {
		t.Errorf("an increment that was repeated returns %s, was %s", again, d.once)
	}
}

func (w *world) chaos(t *testing.T, args ...string) {
	t.Helper()
	if _, err := output(w.ctx, w.bin()+"/chaos", append([]string{"-root", w.root}, args...)...); err != nil {
		t.Fatal(err)
	}
}

// write is ask for what must succeed.
func (w *world) write(t *testing.T, r topology.Region, request string, header ...string) string {
	t.Helper()
	status, body := w.ask(t, r, request, header...)
	if status/100 != 2 {
		t.Fatalf("%s at %s: %d %s", request, r.Name, status, body)
	}
	return body
}

// read is what a region has, without its version vector, which moves on, and the owner of a handle, who stands in for its home
// for 30 s after that was away.
func (w *world) read(t *testing.T, r topology.Region, path string, header ...string) string {
	t.Helper()
	_, body := w.ask(t, r, "GET "+path, header...)
	return moving.ReplaceAllString(body, "")
}

var moving = regexp.MustCompile(`,"(version_vector|owner|etag)":"[^"]*"`)

// ask sends a region "METHOD PATH BODY", and returns its response.
func (w *world) ask(t *testing.T, r topology.Region, request string, header ...string) (status int, body string) {
	t.Helper()
	method, request, _ := strings.Cut(request, " ")
	path, sent, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(w.ctx, method, "http://"+r.HTTP+path, strings.NewReader(sent))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}
