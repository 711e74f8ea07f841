package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// SwapRegionExecutable kills a region's process and restarts it with the given executable. An empty path selects the
// default. It unpacks the database for any other, which may be older. It does not wait for readiness.
func (s *Stack) SwapRegionExecutable(ctx context.Context, region, program string) error {
	if _, err := s.topo.Region(region); err != nil {
		return err
	}
	if program != "" {
		found, err := exec.LookPath(program)
		if err == nil {
			program, err = filepath.Abs(found)
		}
		if err != nil {
			return fmt.Errorf("find another build of the region: %w", err)
		}
	}
	link := s.executableOverrideSymlink(region)
	if _, err := os.Lstat(link); program == "" && errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return s.withProcessesKilledThenRestart(ctx, []string{"region-" + region}, func() error {
		if program == "" {
			return os.Remove(link)
		}
		s.tryToUnpack(ctx, region)
		if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
			return err
		}
		return replaceAtomically(link, func(next string) error { return os.Symlink(program, next) })
	})
}

// executableOverrideSymlink returns the path of the symlink to a region's replacement executable. The symlink must be
// named "region", because pangea selects its command by argv[0].
func (s *Stack) executableOverrideSymlink(region string) string {
	return s.statePath("builds", region, "region")
}

// regionCommand returns the command that runs a region, with the executable chosen by SwapRegionExecutable if there is one.
func (s *Stack) regionCommand(ctx context.Context, region string, args ...string) (*exec.Cmd, error) {
	cmd, err := s.ProgramCommand(ctx, "region", args...)
	other := s.executableOverrideSymlink(region)
	if _, none := os.Lstat(other); err == nil && none == nil {
		cmd.Path, cmd.Args[0] = other, other
	}
	return cmd, err
}
