//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/local/stack"
)

// mixed is how long parts with different keys work together before the next step.
const mixed = 5 * time.Second

// changesToTLS takes a plain world to TLS region by region, under load through the routers. The load changes to https and
// a token between the two rounds. No write is lost, and none is refused.
func (w *world) changesToTLS(t *testing.T) {
	t.Helper()
	plain, err := os.ReadFile(filepath.Join(w.root, "topology.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for i, keys := range []string{"trust: credentials\ninsecure: true", "trust: credentials"} {
		end := w.load(t, fmt.Sprintf("tls%d-", i)) // as topology.yaml is before the round
		w.describe(t, fmt.Appendf(nil, "%s\n%s\n", plain, keys))
		for _, name := range w.Topology().RegionNames() {
			w.say(t, "%s goes on with %q", name, keys)
			w.follow(t, name)
		}
		h := end()
		w.checkHistory(t, h)
		allServed(t, h)
	}
	for _, r := range w.Topology().Regions {
		for _, address := range []string{r.HTTP, r.Router} {
			resp, _, err := request.Read("counter", "a").Send(w.ctx, request.NewClientWithoutProxy(), "http://"+address)
			if err != nil || resp.StatusCode != http.StatusUnauthorized {
				t.Errorf("a plain request to %s: %v, %v", address, resp, err)
			}
		}
	}
	w.lab(t, "verify")
}

// describe replaces topology.yaml, and makes the credentials that it needs. No part knows of it yet.
func (w *world) describe(t *testing.T, topology []byte) {
	t.Helper()
	err := os.WriteFile(filepath.Join(w.root, "topology.yaml"), topology, 0o644)
	if err == nil {
		w.Stack, err = stack.Open(w.root)
	}
	if err == nil {
		_, err = cert.MakeCredentials(w.Topology())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// follow has a region and its router take up topology.yaml: the region by a restart, the router by SIGHUP.
func (w *world) follow(t *testing.T, name string) {
	t.Helper()
	pidFile := func(part string) string { return filepath.Join(w.root, ".pangea", "run", part+"-"+name+".pid") }
	w.lab(t, "drain", name)
	err := process.Stop(w.ctx, pidFile("region"), syscall.SIGTERM)
	if err == nil {
		err = w.Start(w.ctx, "region-"+name)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.lab(t, "drain", "-undo", name)
	if err = process.Signal(pidFile("router"), syscall.SIGHUP); err == nil {
		err = chaos.Sleep(w.ctx, mixed)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// allServed checks that nothing was refused for its credentials, and that each write that needs no other region was
// acknowledged. Handles may wait for an owner that restarts, which decided bounds.
func allServed(t *testing.T, h *history.History) {
	t.Helper()
	failed := 0
	for _, r := range h.Records {
		locked := r.Status == http.StatusUnauthorized || r.Status == http.StatusForbidden
		if locked || r.Outcome != measure.OK && r.Kind != workload.Read && r.Class != workload.Handle {
			if failed++; failed <= 10 {
				t.Errorf("not served: %+v", r)
			}
		}
	}
	if failed > 0 {
		t.Errorf("%d of %d operations were not served", failed, len(h.Records))
	}
}
