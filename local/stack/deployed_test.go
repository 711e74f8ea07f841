package stack

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A world that Up has started on other addresses than loopback is still that of this folder.
func TestDeployed(t *testing.T) {
	for name, c := range map[string]struct {
		host          string
		started, want bool
	}{
		"on loopback":       {"127.0.0.1", false, false},
		"on other machines": {"eu.example.com", false, true},
		"started here":      {"eu.example.com", true, false},
	} {
		root := t.TempDir()
		world := strings.ReplaceAll(`regions: [{name: eu, http: "HOST:8101", nats: "HOST:4201"}]`, "HOST", c.host)
		if err := os.WriteFile(filepath.Join(root, "topology.yaml"), []byte(world), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := Open(root)
		if err == nil && c.started {
			err = os.MkdirAll(s.LogFile("region-eu"), 0o755)
		}
		if err != nil {
			t.Fatal(err)
		}
		if s.IsDeployedRemotely() != c.want {
			t.Errorf("%s: deployed is %v", name, !c.want)
		}
	}
}
