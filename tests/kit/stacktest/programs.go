package stacktest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

// RootDirWithPrograms is like RootDir, but the directory also contains the compiled programs. In the quick tier it skips
// the test.
func RootDirWithPrograms(t testing.TB, regions ...string) string {
	t.Helper()
	tier.Full(t)
	dir, err := buildProgramsOnce()
	if err != nil {
		t.Fatal(err)
	}
	root := RootDir(t, regions...)
	bin := filepath.Join(root, ".pangea", "bin")
	if err := errors.Join(os.Remove(bin), os.Symlink(dir, bin)); err != nil {
		t.Fatal(err)
	}
	return root
}

// buildProgramsOnce builds pangea, and a symlink for each service name, in a directory that RemovePrograms removes.
var buildProgramsOnce = sync.OnceValues(func() (dir string, err error) {
	programsBuilt = true
	dir, err = os.MkdirTemp("", "pangea-programs-")
	if err != nil {
		return "", err
	}
	pangea := filepath.Join(dir, "pangea")
	if built := os.Getenv("PANGEA_BIN"); built != "" {
		_ = exec.Command("cp", built, pangea).Run() // go build does not link again if this copy is up to date.
	}
	if out, err := exec.Command("go", "build", "-o", pangea, "github.com/pangea-db/pangea/cmd/pangea").CombinedOutput(); err != nil {
		return dir, fmt.Errorf("build pangea: %w\n%s", err, out)
	}
	for _, name := range []string{"region", "router", "witness", "gen", "chaos", "toxiproxy-server"} {
		if err := os.Symlink("pangea", filepath.Join(dir, name)); err != nil {
			return dir, err
		}
	}
	return dir, nil
})

var programsBuilt bool // whether any test has called buildProgramsOnce

// RemovePrograms removes the programs, if any test had them built. It is for TestMain.
func RemovePrograms() {
	if !programsBuilt {
		return
	}
	if dir, _ := buildProgramsOnce(); dir != "" {
		os.RemoveAll(dir)
	}
}

// BuildCommit builds pangea as of a commit in the repository's history, and writes it to the absolute path program.
func BuildCommit(t testing.TB, commit, program string) {
	t.Helper()
	const script = `cd "$(git rev-parse --show-toplevel)" && git archive -o "$2/source.tar" "$1" &&
		cd "$2" && tar xf source.tar && go build -trimpath -o "$3" ./cmd/pangea`
	if out, err := exec.Command("sh", "-c", script, "sh", commit, t.TempDir(), program).CombinedOutput(); err != nil {
		t.Fatalf("build commit %s, which needs the whole Git history: %v: %s", commit, err, out)
	}
}
