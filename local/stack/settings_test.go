package stack_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Up starts again what a changed topology.yaml concerns and what cannot follow it, and no more; it ends the parts
// of a region that the file does not have any more, and leaves their data.
func TestUpFollowsTheTopology(t *testing.T) {
	root := newBuiltRoot(t)
	s := openStack(t, root)
	up(t, s, s.ProcessNames())
	ask(t, http.MethodPost, "http://"+s.Topology().Regions[0].Router+"/counter/kept/incr")

	eu := s.Topology().Regions[1]
	edit(t, root, eu.Router, porttest.Address(t))
	s = openStack(t, root)
	up(t, s, words("router-eu"))
	allReady(t, s)

	edit(t, root, "regions:", "origins: ['https://app.example.com']\nregions:")
	s = openStack(t, root)
	up(t, s, nil)
	for _, r := range s.Topology().Regions {
		regiontest.Eventually(t, 10*time.Second, func() string { return refused(t, r, "https://app.example.com") })
	}

	edit(t, root, "regions:", "pins: {'gdpr:': eu}\nregions:")
	s = openStack(t, root)
	up(t, s, nil)
	us := s.Topology().Regions[0]
	for _, address := range []string{us.HTTP, us.Router} {
		regiontest.Eventually(t, 10*time.Second, func() string { return served(t, "http://"+address+"/counter/gdpr:a") })
	}

	alone := fmt.Sprintf("regions: [{name: us, router: %q, http: %q, nats: %q, monitor: %q, postgres: %q}]\n", us.Router, us.HTTP, us.NATS, us.NATSMonitor, us.Postgres)
	if err := os.WriteFile(filepath.Join(root, "topology.yaml"), []byte(alone), 0o644); err != nil {
		t.Fatal(err)
	}
	former, s := s, openStack(t, root)
	if err := os.Chtimes(filepath.Join(root, ".pangea", "run", "router-us.pid"), time.Time{}, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(root, ".pangea", "run", "router-us.settings")); err != nil { // as an older build left it
		t.Fatal(err)
	}
	up(t, s, words("region-us router-us")) // its stream may be larger
	for _, part := range words("postgres-eu region-eu router-eu toxiproxy") {
		if former.Alive(part) {
			t.Errorf("%s runs, and is not in topology.yaml", part)
		}
	}
	if !former.HasData("eu") {
		t.Error("the data of eu is gone")
	}
	taken, err := net.Listen("tcp", porttest.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	edit(t, root, us.Router, taken.Addr().String())
	if _, err := openStack(t, root).Up(t.Context(), discardProgress); err == nil || !strings.Contains(err.Error(), "is taken") {
		t.Errorf("up on a port that is taken: %v", err)
	}
	if got := ask(t, http.MethodGet, "http://"+us.Router+"/counter/kept"); !strings.Contains(got, `"value":1`) {
		t.Errorf("us shows %s, want the value 1, by the router that was not ended for nothing", got)
	}
}

// refused is why a page of origin may not write by the region's router; "" if it may.
func refused(t *testing.T, r topology.Region, origin string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+r.Router+"/counter/page/incr", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Origin", origin)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusOK {
		return string(body)
	}
	return ""
}

// served is what a page shows of a key that is pinned elsewhere; "" if that is refused.
func served(t *testing.T, url string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusMisdirectedRequest {
		return url + " shows " + string(body)
	}
	return ""
}

// While regions are restarted for a changed topology.yaml, another one serves.
func TestUpRestartsOneRegionAfterTheOther(t *testing.T) {
	root := newBuiltRoot(t)
	s := openStack(t, root)
	up(t, s, s.ProcessNames())
	edit(t, root, "conflicts: 1000000", "conflicts: 999999")
	regions := s.Topology().Regions
	ctx, stop := context.WithCancel(t.Context())
	watched := make(chan int)
	go func() {
		looks := 0
		for ; ctx.Err() == nil; looks++ {
			served := false
			for range 2 { // one may return while the other is asked
				served = served || slices.ContainsFunc(regions, func(r topology.Region) bool { return probe.Ready(t.Context(), r.HTTP) == nil })
			}
			if !served {
				t.Error("no region serves")
			}
			time.Sleep(5 * time.Millisecond)
		}
		watched <- looks
	}()
	s = openStack(t, root)
	up(t, s, words("region-us region-eu"))
	stop()
	if looks := <-watched; looks < 50 {
		t.Errorf("%d looks show nothing", looks)
	}
	allReady(t, s)
}

// Down ends what up has started, whatever topology.yaml says since.
func TestDownEndsWhatTheTopologyHasNoMore(t *testing.T) {
	root := newBuiltRoot(t)
	former := openStack(t, root)
	up(t, former, former.ProcessNames())
	if err := os.WriteFile(filepath.Join(root, "topology.yaml"), []byte("regions: [{name: other}]\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := openStack(t, root).Down(t.Context(), discardProgress); err != nil {
		t.Fatal(err)
	}
	for _, part := range former.ProcessNames() {
		if former.Alive(part) {
			t.Errorf("%s runs", part)
		}
	}
}

// Down kills such a part too if it does not end in time.
func TestDownKillsWhatTheTopologyHasNoMore(t *testing.T) {
	tier.Full(t)
	root := newRoot(t)
	s := openStack(t, root)
	if err := s.Down(t.Context(), discardProgress); err != nil { // makes the directories
		t.Fatal(err)
	}
	run := filepath.Join(root, ".pangea", "run", "region-gone")
	deaf := exec.Command("/bin/sh", "-c", `trap "" TERM; while :; do sleep 0.1; done`)
	if err := process.Start(deaf, run+".pid", run+".log"); err != nil {
		t.Fatal(err)
	}
	if err := s.Down(t.Context(), discardProgress); err != nil {
		t.Error(err)
	}
	if _, alive, err := process.Find(run + ".pid"); err != nil || alive {
		t.Errorf("it is alive %v, %v", alive, err)
	}
}

// edit replaces a text in topology.yaml.
func edit(t *testing.T, root, old, now string) {
	t.Helper()
	file := filepath.Join(root, "topology.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), old) {
		t.Fatalf("topology.yaml has no %q:\n%s", old, text)
	}
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(string(text), old, now)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// A new folder gets a topology.yaml, and one that is there gets nothing but its ports.
func TestFound(t *testing.T) {
	root := t.TempDir()
	for _, c := range []struct {
		ports   int
		written bool
		router  string // of us
	}{
		{0, true, "127.0.0.1:8081"},
		{0, false, "127.0.0.1:8081"},
		{10_000, true, "127.0.0.1:18081"},
		{0, false, "127.0.0.1:18081"},
		{20_000, true, "127.0.0.1:28081"},
	} {
		written, err := stack.InitTopology(root, c.ports)
		if err != nil || written != c.written {
			t.Fatalf("ports %d: written %v, %v", c.ports, written, err)
		}
		s, err := stack.Open(root)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Topology().Regions[0].Router; got != c.router {
			t.Errorf("ports %d: the router of us is on %s, want %s", c.ports, got, c.router)
		}
	}
}

// Linux gives ports from 32768 on to outgoing connections.
func TestPortsAtRisk(t *testing.T) {
	for ports, want := range map[int]string{10_000: "", 40_000: "such as 44201, are among those for outgoing connections"} {
		root := t.TempDir()
		if _, err := stack.InitTopology(root, ports); err != nil {
			t.Fatal(err)
		}
		s, err := stack.Open(root)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.EphemeralPortWarning(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("ports %d: %q", ports, got)
		}
	}
}

// What would make a file unreadable, or ports that there are not, leave it as it was.
func TestFound_RuinsNoFile(t *testing.T) {
	root := t.TempDir()
	file := filepath.Join(root, "topology.yaml")
	const text = "{regions: [{name: us}]}\n"
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, ports := range []int{10_000, 60_000} {
		if _, err := stack.InitTopology(root, ports); err == nil || !strings.Contains(err.Error(), "nothing was written") {
			t.Errorf("ports %d: %v", ports, err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != text {
		t.Errorf("the file is %q, %v", got, err)
	}
	if err := os.WriteFile(file, []byte("regions: [{name: us}]"), 0o600); err != nil { // the mode remains 0644
		t.Fatal(err)
	}
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := stack.InitTopology(root, 10_000); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("others may read the file now: %v, %v", info.Mode(), err)
	}
}
