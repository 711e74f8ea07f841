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
const inheritedDirPath = "/proc/self/fd/3"

// shellSafePathPattern matches paths that need no quoting in a shell, a connection string or a list of directories.
var shellSafePathPattern = regexp.MustCompile(`^[\w./-]+$`)

// dirAccess describes how a program running as the Postgres user reaches dir: by its path, or through an inherited
// descriptor.
type dirAccess struct {
	dir           string
	viaDescriptor bool
}

// findDirAccess determines whether this OS user can enter dir by path or through an inherited descriptor. It returns
// false if neither works. It tries both in a shell, because permission bits do not reveal inaccessible parents or file
// systems that remap owners.
func (a osUser) findDirAccess(ctx context.Context, dir string) (d dirAccess, ok bool) {
	ways := []dirAccess{{dir: dir}, {dir: dir, viaDescriptor: true}}
	if !shellSafePathPattern.MatchString(dir) {
		slices.Reverse(ways)
	}
	for _, d := range ways {
		if a.commandWithDirAccess(ctx, d, "/bin/sh", "-c", `cd "$0"`, d.pathForChild(dir)).Run() == nil {
			return d, true
		}
	}
	return dirAccess{}, false
}

// commandWithDirAccess returns a command that runs as this OS user. If the dirAccess requires it, the child inherits an
// open descriptor of the directory. The descriptor is closed when the command is garbage-collected.
func (a osUser) commandWithDirAccess(ctx context.Context, d dirAccess, path string, args ...string) *exec.Cmd {
	cmd := a.command(ctx, path, args...)
	if d.viaDescriptor {
		f, err := os.Open(d.dir)
		cmd.Err = errors.Join(cmd.Err, err)
		cmd.ExtraFiles = []*os.File{f}
	}
	return cmd
}

// pathForChild returns the path by which a child process can open the given file. If the child reaches the directory through an
// inherited descriptor, paths inside it are rewritten to start with inheritedDirPath.
func (d dirAccess) pathForChild(path string) string {
	if below, err := filepath.Rel(d.dir, path); d.viaDescriptor && err == nil && filepath.IsLocal(below) {
		return filepath.Join(inheritedDirPath, below)
	}
	return path
}
