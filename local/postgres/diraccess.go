package postgres

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
)

// inheritedDirFDPath is the Linux path of the first extra descriptor that a child inherits. Through it, the child can
// enter a directory even without access to the parent directories.
const inheritedDirFDPath = "/proc/self/fd/3"

// shellSafePathPattern matches paths that need no quoting in a shell, a connection string or a list of directories.
var shellSafePathPattern = regexp.MustCompile(`^[\w./-]+$`)

// dirAccessMethod describes how a program running as the Postgres user reaches dir: by its path, or through an inherited
// descriptor.
type dirAccessMethod struct {
	dir           string
	viaDescriptor bool
}

// findDirAccessMethod tests whether this OS user can enter dir, by path or through an inherited descriptor. It runs a
// real shell as that user, because permission bits can mislead.
func (a osUser) findDirAccessMethod(ctx context.Context, dir string) (d dirAccessMethod, ok bool) {
	ways := []dirAccessMethod{{dir: dir}, {dir: dir, viaDescriptor: true}}
	if !shellSafePathPattern.MatchString(dir) {
		slices.Reverse(ways)
	}
	for _, d := range ways {
		if a.commandWithDirAccess(ctx, d, "/bin/sh", "-c", `cd "$0"`, d.pathForChildProcess(dir)).Run() == nil {
			return d, true
		}
	}
	return dirAccessMethod{}, false
}

// commandWithDirAccess returns a command that runs as this OS user and can enter d's directory. If necessary, it passes
// the directory as an open descriptor, which the garbage collector closes.
func (a osUser) commandWithDirAccess(ctx context.Context, d dirAccessMethod, path string, args ...string) *exec.Cmd {
	cmd := a.command(ctx, path, args...)
	if d.viaDescriptor {
		f, err := os.Open(d.dir)
		cmd.Err = errors.Join(cmd.Err, err)
		cmd.ExtraFiles = []*os.File{f}
	}
	return cmd
}

// pathForChildProcess rewrites path to go through the child's inherited directory descriptor, if one is used.
func (d dirAccessMethod) pathForChildProcess(path string) string {
	if below, err := filepath.Rel(d.dir, path); d.viaDescriptor && err == nil && filepath.IsLocal(below) {
		return filepath.Join(inheritedDirFDPath, below)
	}
	return path
}
