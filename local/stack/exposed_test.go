package stack_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// A new world that other machines reach needs TLS or insecure: true. One that was founded goes on without, unless it had TLS.
// The address is that of the router, which is not started, and which nobody dials.
func TestAnExposedWorldSaysSo(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us")
	file, s := filepath.Join(root, "topology.yaml"), openStack(t, root)
	local, err := os.ReadFile(file)
	if err := errors.Join(err, s.Start(t.Context(), "postgres-us")); err != nil {
		t.Fatal(err)
	}
	exposed := strings.Replace(string(local), s.Topology().Regions[0].Router, "shop.invalid:8081", 1)
	starts := func(key, refusal string) {
		t.Helper()
		if err := errors.Join(s.Kill("region-us"), os.WriteFile(file, []byte(exposed+"\n"+key+"\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
		now, err := stack.Open(root)
		if err == nil {
			_, err = cert.MakeCredentials(now.Topology())
		}
		if err == nil {
			err = now.Start(t.Context(), "region-us")
		}
		if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
			t.Fatalf("with %q: got %v, want %q", key, err, refusal)
		}
	}
	starts("", "of this new world")
	starts("", "of this new world") // the attempt has founded nothing
	starts("insecure: true", "")
	starts("", "")
	if err := errors.Join(s.Kill("region-us"), os.RemoveAll(filepath.Join(root, ".pangea", "us"))); err != nil {
		t.Fatal(err)
	}
	starts("", "") // the database shows that the world is not new
	starts("trust: .pangea", "")
	starts("", "had TLS")
	starts("insecure: true", "")
}
