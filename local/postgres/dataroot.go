package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// systemDataDir holds Postgres data when the Postgres user cannot own files in the stack's folder.
const systemDataDir = "/var/lib/pangea"

// ResolveDataRoot returns the directory that holds a stack's Postgres data: dir, or its target if dir is a symlink. A
// copied stack must not share the original's data, so a copied symlink resolves to dir + ".own" instead.
func ResolveDataRoot(dir string) string {
	beside := dir + ".own"
	if _, err := os.Lstat(beside); err == nil {
		return ResolveDataRoot(beside)
	}
	target, err := os.Readlink(dir)
	switch {
	case err != nil:
		return dir
	case isOriginalSymlink(dir, target):
		return target
	}
	return beside
}

// isOriginalSymlink reports whether link is the original symlink created for target, rather than a copy.
func isOriginalSymlink(link, target string) bool {
	owner, err := os.ReadFile(originalSymlinkRecordFile(target))
	if errors.Is(err, os.ErrNotExist) {
		return symlinkIsOlderThanDataDirs(link, target)
	}
	return err == nil && string(owner) == symlinkInodeAndDevice(link)
}

// symlinkIsOlderThanDataDirs reports whether link was created before every Postgres data directory in target. If not,
// link is a copy. The check is needed for older builds, which did not record the original symlink's inode.
func symlinkIsOlderThanDataDirs(link, target string) bool {
	var s unix.Stat_t
	versions, err := filepath.Glob(filepath.Join(target, "*", "PG_VERSION")) // initdb writes PG_VERSION once, so its mtime is the cluster's creation time
	if err != nil || unix.Lstat(link, &s) != nil {
		return false
	}
	return !slices.ContainsFunc(versions, func(file string) bool {
		info, err := os.Stat(file)
		return err != nil || info.ModTime().UnixNano() <= s.Ctim.Nano() // use the symlink's ctime, because copying can preserve its mtime
	})
}

// originalSymlinkRecordFile returns the file that stores the inode and device of the original symlink to target.
func originalSymlinkRecordFile(target string) string { return target + ".owner" }

// symlinkInodeAndDevice identifies a symlink. The result changes if the symlink is copied, but not if it is moved.
func symlinkInodeAndDevice(link string) string {
	var s unix.Stat_t
	if unix.Lstat(link, &s) != nil {
		return ""
	}
	return fmt.Sprintf("inode %d of device %d\n", s.Ino, s.Dev)
}

// PrepareDataRoot makes dir usable as the parent of Postgres data directories, and returns its real location. If dir is
// a symlink copied from another stack's folder, that stack's data is copied. It calls progress before slow steps.
func PrepareDataRoot(ctx context.Context, dir string, progress func(string)) (string, error) {
	acct, err := serverOSUser()
	if err != nil {
		return "", err
	}
	dataRoot := ResolveDataRoot(dir)
	target, err := os.Readlink(dir)
	linked := err == nil
	if linked && dataRoot != target {
		return copySymlinkedClusters(ctx, dir, dataRoot, progress)
	}
	if err := acct.checkOwnership(dataRoot); err != nil {
		return "", err
	}
	if linked {
		return dataRoot, recordOriginalSymlink(dir, dataRoot)
	}
	if acct.makeOwnedDir(dataRoot) == nil && acct.ownsAndCanWriteDir(ctx, dataRoot) {
		return dataRoot, nil
	}
	return relocateToSystemDir(acct, dataRoot)
}

// recordOriginalSymlink stores the symlink's inode and device next to its target. They later distinguish a moved stack folder,
// which keeps its data, from a copied one.
func recordOriginalSymlink(link, target string) error {
	if _, err := os.Stat(target); err != nil {
		return fmt.Errorf("the data of this world is gone: restore it, or run `pangea clean` to start with an empty one: %w", err)
	}
	return os.WriteFile(originalSymlinkRecordFile(target), []byte(symlinkInodeAndDevice(link)), 0o644)
}

// relocateToSystemDir replaces dir with a symlink to a new directory in systemDataDir. It is used when the Postgres
// user cannot own files in dir.
func relocateToSystemDir(acct osUser, dir string) (string, error) {
	if err := os.Remove(dir); err != nil {
		return "", fmt.Errorf("the user of PostgreSQL can keep no data in %s: %w", dir, err)
	}
	if err := errors.Join(os.MkdirAll(systemDataDir, 0o755), os.Chmod(systemDataDir, 0o755)); err != nil { // Chmod overrides the umask
		return "", err
	}
	target, err := os.MkdirTemp(systemDataDir, "world-")
	if err != nil {
		return "", err
	}
	if err := errors.Join(acct.makeOwnedDir(target), os.Symlink(target, dir)); err != nil {
		return "", errors.Join(err, os.Remove(target))
	}
	return target, recordOriginalSymlink(dir, target)
}

// RemoveDataRoot deletes the directories and symlinks that PrepareDataRoot created for dir, with all their data.
func RemoveDataRoot(dir string) error {
	dataRoot := ResolveDataRoot(dir)
	for _, path := range []string{dataRoot, originalSymlinkRecordFile(dataRoot), dir, dir + ".own"} {
		if err := os.RemoveAll(path); err != nil {
			return fmt.Errorf("remove %s: %w", path, err)
		}
	}
	return nil
}
