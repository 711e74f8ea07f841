//go:build upgrade

package upgrade

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// release is a build that regions are upgraded from.
type release struct {
	commit           string
	texts, deletions bool // it has them
}

// build takes the release out of the repository's history, and builds its programs.
func (r release) build(t *testing.T, ctx context.Context) (dir string) {
	t.Helper()
	source, programs := t.TempDir(), t.TempDir()
	if _, err := output(ctx, "git", "cat-file", "-e", r.commit+"^{commit}"); err != nil {
		t.Fatalf("this needs commit %s, and the history here does not have it: get all of it with `git fetch --unshallow` (%v)", r.commit, err)
	}
	top, err := output(ctx, "git", "rev-parse", "--show-toplevel") // archive takes the directory that it is in
	if err != nil {
		t.Fatal(err)
	}
	archive := filepath.Join(source, "source.tar")
	for _, command := range [][]string{
		{"git", "-C", top, "archive", "-o", archive, r.commit},
		{"tar", "xf", archive, "-C", source},
		{"go", "build", "-C", source, "-trimpath", "-o", programs, "./cmd/region", "./cmd/router", "./cmd/lab"},
	} {
		if _, err := output(ctx, command[0], command[1:]...); err != nil {
			t.Fatal(err)
		}
	}
	return programs
}

// output runs a program, and returns what it says.
func output(ctx context.Context, program string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	out = bytes.TrimSpace(out)
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

// install makes a program of the stack that of a build; one that runs goes on.
func install(t *testing.T, bin, build, program string) {
	t.Helper()
	path := filepath.Join(bin, program)
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(build, program), path); err != nil {
		t.Fatal(err)
	}
}
