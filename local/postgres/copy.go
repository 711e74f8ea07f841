package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/pangea-db/pangea/local/process"
)

// copySymlinkedClusters copies the Postgres data that link points to into destDir, and removes link. This stops a
// copied project folder from sharing data with the original. It can be retried after an interruption.
func copySymlinkedClusters(ctx context.Context, link, destDir string, progress func(string)) (dataRoot string, err error) {
	from, err := os.Readlink(link)
	if err != nil {
		return "", err
	}
	clusters, err := os.ReadDir(from)
	if err != nil {
		return "", fmt.Errorf("this folder was copied or moved, and the data of its world is gone: restore it, or run `pangea clean` to start with an empty one: %w", err)
	}
	progress("copying the data from " + from + ", which is kept: another copy of this folder may use it")
	if dataRoot, err = PrepareDataRoot(ctx, destDir, progress); err != nil {
		return "", err
	}
	for _, c := range clusters {
		if err := copyCluster(ctx, filepath.Join(from, c.Name()), filepath.Join(dataRoot, c.Name())); err != nil {
			return "", err
		}
	}
	if err := process.Run(exec.CommandContext(ctx, "sync")); err != nil {
		return "", err
	}
	return dataRoot, os.Remove(link)
}

// copyCluster copies the data directory of a stopped cluster, unless the destination exists.
func copyCluster(ctx context.Context, from, to string) error {
	if _, err := os.Stat(filepath.Join(from, "PG_VERSION")); err != nil {
		return nil // not a data directory: skip socket directories and the remains of an interrupted start
	}
	if _, err := os.Stat(to); err == nil {
		return nil
	}
	if pid := postmasterPid(from); pid != 0 {
		return fmt.Errorf("the data in %s is in use by pid %d: run `pangea down` in the folder of which this is a copy, and repeat", from, pid)
	}
	next := to + ".new"
	if err := errors.Join(os.RemoveAll(next), copyTree(ctx, from, next)); err != nil {
		return err
	}
	return os.Rename(next, to)
}

// postmasterPid returns the pid of the Postgres server running on the data directory dir, or 0. It reads Postgres's own
// postmaster.pid, because another stack may have started the server.
func postmasterPid(dir string) (pid int) {
	note, _ := os.ReadFile(filepath.Join(dir, "postmaster.pid")) // ignore the error: the file is missing after a clean shutdown
	first, _, _ := strings.Cut(string(note), "\n")
	pid, err := strconv.Atoi(first)
	if err != nil || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return 0
	}
	data, errData := os.Stat(dir)
	works, err := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
	if errors.Join(errData, err) == nil && !os.SameFile(data, works) {
		return 0 // the server was killed, and its pid has been reused
	}
	return pid
}
