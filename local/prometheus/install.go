package prometheus

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pangea-db/pangea/local/apt"
)

// ExecutablePaths holds the paths of the prometheus and promtool executables.
type ExecutablePaths struct{ Prometheus, Promtool string }

// EnsureInstalled finds the programs on the PATH or in the cache, or downloads them. It calls progress before a download.
func EnsureInstalled(ctx context.Context, progress func(string)) (ExecutablePaths, error) {
	if found, err := findExecutables(""); err == nil {
		return found, nil
	}
	return ensureCached(ctx, progress)
}

// ensureCached returns the programs from the cache, and downloads them first if they are missing.
func ensureCached(ctx context.Context, progress func(string)) (ExecutablePaths, error) {
	dir := cacheDir()
	if found, err := findExecutables(filepath.Join(dir, "usr", "bin")); err == nil {
		return found, nil
	}
	progress("fetching Prometheus from Debian to " + dir + " (20 MB)")
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return ExecutablePaths{}, fmt.Errorf("create a directory for Prometheus: %w", err)
	}
	if err := apt.Unpack(ctx, dir, "prometheus"); err != nil {
		return ExecutablePaths{}, err
	}
	return findExecutables(filepath.Join(dir, "usr", "bin"))
}

// findExecutables looks for the programs in dir, or on the PATH if dir is empty.
func findExecutables(dir string) (p ExecutablePaths, err error) {
	for name, path := range map[string]*string{"prometheus": &p.Prometheus, "promtool": &p.Promtool} {
		if *path, err = exec.LookPath(filepath.Join(dir, name)); err != nil {
			return ExecutablePaths{}, err
		}
	}
	return p, nil
}

func cacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		dir = os.TempDir()
	}
	return filepath.Join(dir, "pangea", "prometheus")
}
