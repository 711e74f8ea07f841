package lab_test

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/lab"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestExperiments_RefuseWhatCannotBeRecorded(t *testing.T) {
	root := stacktest.RootDir(t, "us", "eu")
	if err := run(t.Context(), t.Output(), root, "soak", "-short"); err == nil || !strings.Contains(err.Error(), "the commit is unknown") {
		t.Errorf("outside of a checkout: got %v", err)
	}
	checkout(t, root)
	if err := run(t.Context(), t.Output(), root, "scale", "-curve", "moon"); err == nil || !strings.Contains(err.Error(), "rate, regions, rows, values") {
		t.Errorf("got %v, want the curves named", err)
	}
	if err := run(t.Context(), t.Output(), root, "loss", "-fault", "killed,bogus"); err == nil || !strings.Contains(err.Error(), `"bogus"`) {
		t.Errorf("got %v, want the fault refused before anything runs", err)
	}
	if err := run(t.Context(), t.Output(), root, "crdt", "-short", "-running"); err == nil || !strings.Contains(err.Error(), "pangea up") {
		t.Errorf("got %v, want it said that nothing runs, and how to start it", err)
	}
	if err := os.WriteFile(filepath.Join(root, "x.json"), []byte("{}"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), t.Output(), root, "lag", "-out", "."); err == nil || !strings.Contains(err.Error(), "x.json is no record") {
		t.Errorf("got %v, want the file named before anything is measured", err)
	}
}

// checkout makes a directory one, with a commit.
func checkout(t *testing.T, root string) {
	t.Helper()
	for _, args := range [][]string{
		{"init", "-q"},
		{"-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-q", "--allow-empty", "-m", "empty"},
	} {
		if out, err := exec.CommandContext(t.Context(), tier.Program(t, "git"), append([]string{"-C", root}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", args[0], err, out)
		}
	}
}

func run(ctx context.Context, out io.Writer, root string, args ...string) error {
	command := lab.Command()
	command.Writer = out
	return command.Run(ctx, append([]string{"lab", "-root", root}, args...))
}
