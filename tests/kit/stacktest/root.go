package stacktest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// RootDir returns a temporary directory with a topology.yaml for the given regions, but without programs.
func RootDir(t testing.TB, regions ...string) string {
	t.Helper()
	root := t.TempDir()
	text, err := yaml.Marshal(porttest.Topology(t, 20*time.Millisecond, regions...))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(
		os.WriteFile(filepath.Join(root, "topology.yaml"), text, 0o644),
		os.MkdirAll(filepath.Join(root, ".pangea", "bin"), 0o755)); err != nil {
		t.Fatal(err)
	}
	return root
}

// EditTopology applies change to the topology.yaml in the directory root.
func EditTopology(t testing.TB, root string, change func(*topology.Topology)) {
	t.Helper()
	file := filepath.Join(root, "topology.yaml")
	top, err := topology.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	change(top)
	text, err := yaml.Marshal(top)
	if err := errors.Join(err, os.WriteFile(file, text, 0o644)); err != nil {
		t.Fatal(err)
	}
}
