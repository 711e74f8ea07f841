//go:build defects

package defects_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Every patch must apply to the current code, so a change to the patched lines must update the patch.
func TestPatches_Apply(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range patches(t) {
		cmd := exec.CommandContext(t.Context(), "git", "apply", "--check", "--verbose", "lab/nemesis/defects/"+name+".patch")
		cmd.Dir = root
		// In a repository further up, git would skip all files of this checkout.
		cmd.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(root), "LC_ALL=C")
		if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "Skipped") {
			t.Errorf("%s.patch does not apply to this checkout, make it again: %v\n%s", name, err, out)
		}
	}
}

// patches returns the sorted names of all patches.
func patches(t *testing.T) (names []string) {
	t.Helper()
	files, err := filepath.Glob("*.patch")
	if err != nil || len(files) == 0 {
		t.Fatalf("no patches here: %v", err)
	}
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file, ".patch"))
	}
	return names
}
