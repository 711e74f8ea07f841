package stack

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// SkewClock overrides the configured offset of a region's clock until ResetClockSkew or Down is called. The offset applies
// to a running region, and survives restarts.
func (s *Stack) SkewClock(region string, by time.Duration) error {
	if _, err := s.topo.Region(region); err != nil {
		return err
	}
	file := s.clockSkewFile(region)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("skew the clock of %s: %w", region, err)
	}
	return replaceAtomically(file, func(next string) error { // the region must never read a partial file
		// Chmod overrides the umask, because a container reads the file as another user.
		return errors.Join(os.WriteFile(next, []byte(by.String()+"\n"), 0o644), os.Chmod(next, 0o644))
	})
}

// ResetClockSkew restores the clock offset that topology.yaml configures for region.
func (s *Stack) ResetClockSkew(region string) error {
	if err := os.Remove(s.clockSkewFile(region)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("end the skew of %s: %w", region, err)
	}
	return nil
}

// clockSkewFile returns the file that holds a region's clock offset. It is outside the region's data directory, so that it
// survives Destroy.
func (s *Stack) clockSkewFile(region string) string { return s.statePath("clock", region) }
