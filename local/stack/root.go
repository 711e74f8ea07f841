package stack

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/pangea-db/pangea/local/postgres"
)

// lastRootDirRecordFile returns the file in which Up records the stack's location, to detect later moves and copies.
func (s *Stack) lastRootDirRecordFile() string { return s.statePath("run", "root") }

func (s *Stack) recordRootLocation() error {
	now, err := os.Stat(s.rootDir)
	if err != nil {
		return err
	}
	return os.WriteFile(s.lastRootDirRecordFile(), fmt.Appendf(nil, "%d %s", inode(now), s.rootDir), 0o644)
}

func inode(folder os.FileInfo) uint64 { return folder.Sys().(*syscall.Stat_t).Ino }

// previousRootLocation returns the path and inode that the stack's folder had when Up last ran. nowAtPath is nil if
// that path no longer exists.
func (s *Stack) previousRootLocation() (path string, nowAtPath os.FileInfo, inodeNumber uint64) {
	note, _ := os.ReadFile(s.lastRootDirRecordFile()) // ignore the error: older builds did not write this file
	number, path, _ := strings.Cut(string(note), " ")
	inodeNumber, _ = strconv.ParseUint(number, 10, 64)
	nowAtPath, _ = os.Stat(path)
	return path, nowAtPath, inodeNumber
}

// rootDirMoved reports whether the stack's folder has been moved or copied since Up last ran. Running processes would
// still use the old path.
func (s *Stack) rootDirMoved() bool {
	path, there, _ := s.previousRootLocation()
	now, err := os.Stat(s.rootDir)
	return path != "" && err == nil && !os.SameFile(there, now)
}

// checkNotCopiedWhileRunning returns an error if this folder may have been copied while its databases were running. Such a copy is
// inconsistent, which Postgres does not always detect.
func (s *Stack) checkNotCopiedWhileRunning() error {
	path, original, previous := s.previousRootLocation()
	if !s.rootDirMoved() || original == nil || inode(original) != previous {
		return nil // the folder is not a copy, or its original is gone
	}
	for _, r := range s.topo.Regions {
		if !r.HasExternalDatabase() && s.postgresCluster(r, postgres.Binaries{}).RunningOrCrashed() {
			return fmt.Errorf("this folder was copied while the database of %s ran, and its copy may be damaged: run `pangea up` and `pangea down` in %s, and copy that again", r.Name, path)
		}
	}
	return nil
}
