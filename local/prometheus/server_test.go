//go:build boards

package prometheus

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// Into an empty cache, Prometheus is fetched once, whatever is on the PATH; it runs, and so
// does its tool.
func TestFetched_FillsTheCache(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	fetches := 0
	fetch := func() ExecutablePaths {
		t.Helper()
		p, err := ensureCached(t.Context(), func(note string) { fetches++; t.Log(note) })
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	p := fetch()
	for _, program := range []string{p.Prometheus, p.Promtool} {
		if !strings.HasPrefix(program, dir) {
			t.Errorf("%s is not in the cache, %s", program, dir)
		}
		if out, err := exec.CommandContext(t.Context(), program, "--version").CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", program, err, out)
		}
	}
	if again := fetch(); again != p || fetches != 1 {
		t.Errorf("got %+v the second time and %d fetches, want %+v and one", again, fetches, p)
	}
}

func ensure(t *testing.T) ExecutablePaths {
	t.Helper()
	p, err := EnsureInstalled(t.Context(), func(string) { t.Fatal("first run `go run ./tests/install prometheus`") })
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// One that cannot read its configuration is an error that says why.
func TestServer_SaysWhyItEnded(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(file, []byte("no_such_field: 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := New(Config{ConfigFile: file, DataDir: dir, Address: porttest.Address(t)}, ensure(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "no_such_field") {
		t.Errorf("got %v, want the field named", err)
	}
	if _, err := New(Config{}, ExecutablePaths{}); err == nil {
		t.Error("an empty configuration was taken")
	}
}
