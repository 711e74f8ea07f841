package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// osUser is the operating system user that Postgres runs as. The zero value is the user of this process.
type osUser struct{ credential *syscall.Credential }

// serverOSUser returns the user to run Postgres as: the current user or, because Postgres refuses to run as root,
// "postgres" or "nobody".
func serverOSUser() (osUser, error) {
	if os.Geteuid() != 0 {
		return osUser{}, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		if u, err := user.Lookup(name); err == nil {
			uid, errUser := strconv.ParseUint(u.Uid, 10, 32)
			gid, errGroup := strconv.ParseUint(u.Gid, 10, 32)
			return osUser{&syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}, errors.Join(errUser, errGroup)
		}
	}
	return osUser{}, errors.New("root cannot run PostgreSQL, and there is no user postgres or nobody to run it: create one, or start as another user")
}

// command returns a command that runs as this OS user. Its working directory is /, because the user may not have access
// to the current one. The caller's PG* variables, locale and time zone are not passed on.
func (a osUser) command(ctx context.Context, path string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Dir = "/"
	cmd.Env = append(EnvWithoutPGVars(), "LC_ALL=C", "TZ=UTC")
	if a.credential != nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: a.credential}
	}
	return cmd
}

// EnvWithoutPGVars returns the environment of this process without the PG* variables, such as PGSERVICE, so that the DSN
// alone determines the connection to a Cluster.
func EnvWithoutPGVars() []string {
	return slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PG") })
}

// makeOwnedDir creates dir if necessary, and makes this OS user its owner.
func (a osUser) makeOwnedDir(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if a.credential == nil {
		return nil
	}
	return os.Chown(dir, int(a.credential.Uid), int(a.credential.Gid))
}

// uid returns the OS user's numeric ID.
func (a osUser) uid() int {
	if a.credential == nil {
		return os.Geteuid()
	}
	return int(a.credential.Uid)
}

// checkOwnership returns an error if a data directory in dataRoot belongs to another user. Postgres could not read it.
func (a osUser) checkOwnership(dataRoot string) error {
	clusters, _ := os.ReadDir(dataRoot) // the directory may not exist yet
	for _, c := range clusters {
		info, err := c.Info()
		if errors.Is(err, os.ErrNotExist) {
			continue // Another cluster that is starting has removed its socket directory.
		}
		if err != nil {
			return err
		}
		if owner := int(info.Sys().(*syscall.Stat_t).Uid); owner != a.uid() && owner != os.Geteuid() {
			return fmt.Errorf("%s belongs to user %d, and PostgreSQL would run as user %d: run pangea as its owner, or, if it is yours: chown -R %[3]d %[4]s",
				filepath.Join(dataRoot, c.Name()), owner, a.uid(), dataRoot)
		}
	}
	return nil
}

// ownsAndCanWriteDir reports whether this OS user really owns dir and can write to it. A successful chown does not prove that,
// because some file systems ignore chown.
func (a osUser) ownsAndCanWriteDir(ctx context.Context, dir string) bool {
	d, ok := a.findDirAccessMethod(ctx, dir)
	return ok && a.commandWithDirAccess(ctx, d, "/bin/sh", "-c", `[ -O "$0" ] && [ -w "$0" ]`, d.pathForChildProcess(dir)).Run() == nil
}
