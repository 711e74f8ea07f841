package commands_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/local/stack"
)

// All routers of a real stack pass a drained region over, and none of them is left without
// any: the second drain is refused everywhere.
func TestDrain_NotifiesAllRouters(t *testing.T) {
	t.Parallel()
	root, s := startWorld(t, t.Output())
	var out bytes.Buffer
	if err := run(t.Context(), &out, root, "drain", "eu"); err != nil || !strings.Contains(out.String(), "eu is drained: nothing is under way to it") {
		t.Fatalf("drain: %v, it says %q", err, out.String())
	}
	wantServedBy(t, s, map[string]string{"us": "us", "eu": "us"})

	for _, name := range []string{"region-eu", "router-eu"} { // The drain survives the restart of both.
		if err := errors.Join(s.Kill(name), s.Start(t.Context(), name)); err != nil {
			t.Fatal(err)
		}
	}
	wantServedBy(t, s, map[string]string{"eu": "us"})
	var status bytes.Buffer
	if err := run(t.Context(), &status, root, "status"); strings.Count(status.String(), "eu is drained until") != 1 {
		t.Errorf("status does not name the drain once: %v\n%s", err, &status)
	}

	err := run(t.Context(), &out, root, "drain", "us")
	if want := "the drain of us is undone: router-us: No other region can take the clients of us"; err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("drain of the last region: got %v, want %q", err, want)
	}
	if err := run(t.Context(), &out, root, "drain", "-undo", "eu"); err != nil {
		t.Fatal(err)
	}
	wantServedBy(t, s, map[string]string{"us": "us", "eu": "eu"})

	err = run(t.Context(), &out, root, "drain")
	if want := "name one region: us, eu"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}

	if err := s.Kill("router-us"); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ command, servedBy string }{{"drain eu", "us"}, {"drain -undo eu", "eu"}} {
		out.Reset()
		if err := run(t.Context(), &out, root, strings.Fields(step.command)...); err != nil || !strings.Contains(out.String(), "router-us does not respond") ||
			!strings.Contains(out.String(), "drained in 1 of 2 routers") {
			t.Fatalf("%s with a router down: %v, it says %q", step.command, err, out.String())
		}
		wantServedBy(t, s, map[string]string{"eu": step.servedBy})
	}
	if err := s.Kill("router-eu"); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), &out, root, "drain", "eu"); err == nil || !strings.Contains(err.Error(), "no router was changed") {
		t.Errorf("drain without a router: %v", err)
	}
}

// wantServedBy asks at each router, by its place.
func wantServedBy(t *testing.T, s *stack.Stack, want map[string]string) {
	t.Helper()
	for name := range want {
		r, _ := s.Topology().Region(name)
		resp, err := http.Get("http://" + r.Router + "/counter/a")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if got := resp.Header.Get("X-Served-By"); got != want[r.Name] {
			t.Errorf("clients near %s are served by %q, want %q", r.Name, got, want[r.Name])
		}
	}
}

// A router keeps using a drained region while no other has its clients' writes. The command says so, and counts no request.
func TestDrain_NamesTheRouterThatItWaitsFor(t *testing.T) {
	t.Parallel()
	root, s := startWorld(t, t.Output())
	if err := s.StallCommits(t.Context(), "us", chaos.StallBeforeCommit); err != nil {
		t.Fatal(err)
	}
	eu, _ := s.Topology().Region("eu")
	for _, path := range []string{"/counter/a/incr", "/router/drain/eu"} {
		resp, err := http.Post("http://"+eu.Router+path, "", nil)
		if err != nil || resp.Body.Close() != nil || resp.StatusCode != http.StatusOK {
			t.Fatal(resp, err)
		}
	}
	wantServedBy(t, s, map[string]string{"eu": "eu"}) // The router finds that us is behind, and avoids it.
	out, printed := io.Pipe()
	go func() { printed.CloseWithError(run(t.Context(), printed, root, "drain", "eu")) }()
	const want = "router-eu uses eu until another region is ready and has what its clients have seen\n"
	lines := bufio.NewReader(out)
	if line, err := lines.ReadString('\n'); line != want {
		t.Errorf("got %q and %v, want %q", line, err, want)
	}
	if err := s.ResumeCommits(t.Context(), "us"); err != nil {
		t.Fatal(err)
	}
	if rest, err := io.ReadAll(lines); err != nil || !strings.Contains(string(rest), "eu is drained") {
		t.Errorf("after the heal, got %q and %v", rest, err)
	}
}
