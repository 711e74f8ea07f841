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

// inheritedDirPath is the Linux path of the first extra descriptor that a child inherits. Through it, the child can
// enter a directory even without access to the parent directories.
const held = "/proc/self/fd/3"

// shellSafePath matches paths that need no quoting in a shell, a connection string or a list of directories.
var plain = regexp.MustCompile(`^[\w./-]+$`)

// dirAccess describes how a program running as the Postgres user reaches dir: by its path, or through an inherited
// descriptor.
type door struct {
	dir  string
	held bool
}

// findDirAccess returns a way for the account to enter dir, or false if there is none. It tries each way in a shell,
// because permission bits do not reveal inaccessible parents or file systems that map owners.
func (a account) doorTo(ctx context.Context, dir string) (d door, ok bool) {
	ways := []door{{dir: dir}, {dir: dir, held: true}}
	if !plain.MatchString(dir) {
		slices.Reverse(ways)
	}
	for _, d := range ways {
		if a.program(ctx, d, "/bin/sh", "-c", `cd "$0"`, d.path(dir)).Run() == nil {
			return d, true
		}
	}
	return door{}, false
}

// commandWithAccess is like command, and passes d's directory as an open descriptor if d needs that. The descriptor is
// closed when the command is garbage-collected.
func (a account) program(ctx context.Context, d door, path string, args ...string) *exec.Cmd {
	cmd := a.command(ctx, path, args...)
	if d.held {
		f, err := os.Open(d.dir)
		cmd.Err = errors.Join(cmd.Err, err)
		cmd.ExtraFiles = []*os.File{f}
	}
	return cmd
}

// path translates path for a child process. With descriptor access, a path below d.dir is rebased onto
// inheritedDirPath.
func (d door) path(path string) string {
	if below, err := filepath.Rel(d.dir, path); d.held && err == nil && filepath.IsLocal(below) {
		return filepath.Join(held, below)
	}
	return path
}
