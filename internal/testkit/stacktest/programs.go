package stacktest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// RootDirWithPrograms is like RootDir, but the directory also contains the compiled programs.
func BuiltRoot(t testing.TB, regions ...string) string {
	t.Helper()
	dir, err := programs()
	if err != nil {
		t.Fatal(err)
	}
	root := Root(t, regions...)
	bin := filepath.Join(root, ".pangea", "bin")
	if err := errors.Join(os.Remove(bin), os.Symlink(dir, bin)); err != nil {
		t.Fatal(err)
	}
	return root
}

// programs builds pangea, and a symlink for each service name, in a directory that Close removes.
var programs = sync.OnceValues(func() (dir string, err error) {
	built = true
	dir, err = os.MkdirTemp("", "pangea-programs-")
	if err != nil {
		return "", err
	}
	pangea := filepath.Join(dir, "pangea")
	if out, err := exec.Command("go", "build", "-o", pangea, "github.com/pangea-db/pangea/cmd/pangea").CombinedOutput(); err != nil {
		return dir, fmt.Errorf("build pangea: %w\n%s", err, out)
	}
	for _, name := range []string{"region", "router", "witness", "chaos", "toxiproxy-server"} {
		if err := os.Symlink("pangea", filepath.Join(dir, name)); err != nil {
			return dir, err
		}
	}
	return dir, nil
})

var built bool // whether any test has called buildProgramsOnce

// Close removes the programs, if any test had them built. It is for TestMain.
func Close() {
	if !built {
		return
	}
	if dir, _ := programs(); dir != "" {
		os.RemoveAll(dir)
	}
}
