package stack

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/pangea-db/pangea/local/postgres"
)

// rootFile returns the file that records the path and inode of the stack's folder at the last Up, to detect moves and
// copies.
func (s *Stack) rootFile() string { return s.statePath("run", "root") }

func (s *Stack) recordRoot() error {
	now, err := os.Stat(s.root)
	if err != nil {
		return err
	}
	return os.WriteFile(s.rootFile(), fmt.Appendf(nil, "%d %s", inode(now), s.root), 0o644)
}

func inode(folder os.FileInfo) uint64 { return folder.Sys().(*syscall.Stat_t).Ino }

// previousRoot returns the path and inode that the stack's folder had when Up last ran. The result there describes
// whatever is at that path now, and is nil if nothing is.
func (s *Stack) previousRoot() (path string, there os.FileInfo, previous uint64) {
	note, _ := os.ReadFile(s.rootFile()) // older builds did not write this file
	number, path, _ := strings.Cut(string(note), " ")
	previous, _ = strconv.ParseUint(number, 10, 64)
	there, _ = os.Stat(path)
	return path, there, previous
}

// rootMoved reports whether the stack's folder has been moved or copied since Up last ran. Running processes would
// still use the old path.
func (s *Stack) rootMoved() bool {
	path, there, _ := s.previousRoot()
	now, err := os.Stat(s.root)
	return path != "" && err == nil && !os.SameFile(there, now)
}

// checkCopy returns an error if this folder may have been copied while its databases were running. Such a copy is
// inconsistent, which Postgres does not always detect.
func (s *Stack) checkCopy() error {
	path, original, previous := s.previousRoot()
	if !s.rootMoved() || original == nil || inode(original) != previous {
		return nil // the folder is not a copy, or its original is gone
	}
	for _, r := range s.topo.Regions {
		if !r.HasExternalDatabase() && s.cluster(r, postgres.Binaries{}).RunningOrCrashed() {
			return fmt.Errorf("this folder was copied while the database of %s ran, and its copy may be damaged: run `pangea up` and `pangea down` in %s, and copy that again", r.Name, path)
		}
	}
	return nil
}
