package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/pangea-db/pangea/local/process"
)

// smallDisk is the size of a disk that Fill may fill: enough for a database of an experiment, and two copies.
const smallDisk = "size=640m,mode=755"

// diskOf is where a small disk of a region's database is mounted, if it has one.
func (s *Stack) diskOf(region string) string { return filepath.Join(s.clusters(), "disk-"+region) }

// mountDisks gives each database a small disk of its own, in memory. Where the system does not permit that, as in
// many containers, there is none, and Fill is refused.
func (s *Stack) mountDisks(ctx context.Context) error {
	if err := s.placeData(ctx, func(string) {}); err != nil {
		return err
	}
	for _, region := range s.topo.Names() {
		dir := s.diskOf(region)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("make a small disk: %w", err)
		}
		if process.Run(exec.CommandContext(ctx, "mount", "-t", "tmpfs", "-o", smallDisk, "pangea", dir)) != nil {
			return os.Remove(dir)
		}
	}
	return nil
}

// unmountDisks ends what mountDisks has made, also for regions that were removed since.
func (s *Stack) unmountDisks(ctx context.Context) error {
	files, _ := os.ReadDir(s.clusters()) // there is none before the first start
	for _, file := range files {
		region, isDisk := strings.CutPrefix(file.Name(), "disk-")
		if !isDisk {
			continue
		}
		dir := s.diskOf(region)
		unmounted := process.Run(exec.CommandContext(ctx, "umount", "-l", dir)) // fails after a restart of the machine too
		if err := os.RemoveAll(dir); err != nil {
			return errors.Join(fmt.Errorf("remove a small disk: %w", err), unmounted)
		}
	}
	return nil
}

// Fill takes all room that is left on the disk of a region's database, until Free.
func (s *Stack) Fill(region string) error {
	if !mounted(s.diskOf(region)) {
		return fmt.Errorf("the database of %s has no disk of its own, and others would have no room either: only `pangea nemesis` as root makes one", region)
	}
	f, err := os.OpenFile(s.ballast(region), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("fill the disk of %s: %w", region, err)
	}
	defer f.Close()
	for block := make([]byte, 1<<20); len(block) > 0; {
		if _, err = f.Write(block); errors.Is(err, syscall.ENOSPC) {
			block = block[:len(block)/16]
		} else if err != nil {
			return fmt.Errorf("fill the disk of %s: %w", region, err)
		}
	}
	return nil
}

// mounted reports whether a directory is on another disk than its parent.
func mounted(dir string) bool {
	var own, parent syscall.Stat_t
	return syscall.Stat(dir, &own) == nil && syscall.Stat(filepath.Dir(dir), &parent) == nil && own.Dev != parent.Dev
}

// Free gives back what Fill has taken.
func (s *Stack) Free(region string) error {
	if err := os.Remove(s.ballast(region)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (s *Stack) ballast(region string) string { return filepath.Join(s.diskOf(region), "ballast") }
