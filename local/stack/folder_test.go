package stack_test

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// A world runs in a folder of any name, whatever the user has set for new files and for psql. It keeps its data when the
// folder is renamed, even while it runs, and when a copy is deleted. A copy that was made while it ran does not start.
func TestUpInAnyFolder(t *testing.T) {
	t.Setenv("PGSERVICE", "shop")
	t.Setenv("PGOPTIONS", "-c search_path=app")
	defer syscall.Umask(syscall.Umask(0o077))
	root := stacktest.RootDirWithPrograms(t, "us")
	first, second := filepath.Join(filepath.Dir(root), "my shop, new"), filepath.Join(filepath.Dir(root), "renamed")
	if err := os.Rename(root, first); err != nil {
		t.Fatal(err)
	}
	s := openStack(t, first)
	up(t, s, s.ProcessNames())
	counter := "http://" + s.Topology().Regions[0].Router + "/counter/kept"
	ask(t, http.MethodPost, counter+"/incr")

	if err := os.Rename(first, second); err != nil {
		t.Fatal(err)
	}
	s = openStack(t, second)
	up(t, s, s.ProcessNames())
	ask(t, http.MethodPost, counter+"/incr")
	if _, err := os.Stat(first); !os.IsNotExist(err) {
		t.Errorf("something still writes to the former place: %v", err)
	}

	cp(t, second, first)
	copied := openStack(t, first)
	if _, err := copied.Up(t.Context(), discardProgress); err == nil || !strings.Contains(err.Error(), "`pangea down` in "+second) {
		t.Errorf("a copy of a running world starts: %v", err)
	}
	if err := errors.Join(copied.Clean(t.Context(), discardProgress), s.Down(t.Context(), discardProgress), os.RemoveAll(first)); err != nil {
		t.Fatal(err)
	}
	cp(t, second, first)
	if err := copied.Clean(t.Context(), discardProgress); err != nil {
		t.Fatal(err)
	}
	up(t, s, s.ProcessNames())
	if got := ask(t, http.MethodGet, counter); !strings.Contains(got, `"value":2`) {
		t.Errorf("after all: %s, want the value 2", got)
	}
}

func cp(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}
