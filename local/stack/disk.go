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

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
)

// tmpfsOptions are the mount options for disk-full tests. The size fits three copies of a test database.
const tmpfsOptions = "size=640m,mode=755"

// tmpfsMountPoint returns the directory where mountDisks mounts the tmpfs for a region's database.
func (s *Stack) tmpfsMountPoint(region string) string {
	return filepath.Join(s.postgresDataRoot(), "disk-"+region)
}

// mountDisks mounts a small tmpfs for each region's database. If mounting is not permitted, as in many containers, it
// succeeds without one, and FillDisk fails later.
func (s *Stack) mountDisks(ctx context.Context) error {
	if _, err := postgres.PrepareDataRoot(ctx, s.statePath("postgres"), func(string) {}); err != nil {
		return err
	}
	for _, region := range s.topo.RegionNames() {
		dir := s.tmpfsMountPoint(region)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("make a small disk: %w", err)
		}
		if process.Run(exec.CommandContext(ctx, "mount", "-t", "tmpfs", "-o", tmpfsOptions, "pangea", dir)) != nil {
			return os.Remove(dir)
		}
	}
	return nil
}

// unmountDisks undoes mountDisks, including for regions that have since been removed.
func (s *Stack) unmountDisks(ctx context.Context) error {
	files, _ := os.ReadDir(s.postgresDataRoot()) // the directory does not exist before the first start
	for _, file := range files {
		region, isDisk := strings.CutPrefix(file.Name(), "disk-")
		if !isDisk {
			continue
		}
		dir := s.tmpfsMountPoint(region)
		unmounted := process.Run(exec.CommandContext(ctx, "umount", "-l", dir)) // fails harmlessly if a reboot has unmounted the disk
		if err := os.RemoveAll(dir); err != nil {
			return errors.Join(fmt.Errorf("remove a small disk: %w", err), unmounted)
		}
	}
	return nil
}

// FillDisk uses up all free space on the disk of a region's database, until FreeDisk is called.
func (s *Stack) FillDisk(region string) error {
	if !isMountPoint(s.tmpfsMountPoint(region)) {
		return fmt.Errorf("the database of %s has no disk of its own, and filling a shared disk would affect other programs: only `pangea nemesis` as root makes one", region)
	}
	f, err := os.OpenFile(s.diskFillerFile(region), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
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

// isMountPoint reports whether dir is on a different device than its parent.
func isMountPoint(dir string) bool {
	var own, parent syscall.Stat_t
	return syscall.Stat(dir, &own) == nil && syscall.Stat(filepath.Dir(dir), &parent) == nil && own.Dev != parent.Dev
}

// FreeDisk releases the disk space taken by FillDisk.
func (s *Stack) FreeDisk(region string) error { return os.RemoveAll(s.diskFillerFile(region)) }

func (s *Stack) diskFillerFile(region string) string {
	return filepath.Join(s.tmpfsMountPoint(region), "ballast")
}
