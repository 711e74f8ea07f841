package prometheus

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pangea-db/pangea/local/apt"
)

// Programs holds the paths of the prometheus and promtool executables.
type Programs struct{ Prometheus, Promtool string }

// Ensure finds the programs on the PATH or in the cache, or downloads them. It calls progress before a download.
func Ensure(ctx context.Context, progress func(string)) (Programs, error) {
	if found, err := find(""); err == nil {
		return found, nil
	}
	return ensureCached(ctx, progress)
}

// ensureCached returns the programs from the cache, and downloads them first if they are missing.
func ensureCached(ctx context.Context, progress func(string)) (Programs, error) {
	dir := cacheDir()
	if found, err := find(filepath.Join(dir, "usr", "bin")); err == nil {
		return found, nil
	}
	progress("fetching Prometheus from Debian to " + dir + " (20 MB)")
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return Programs{}, fmt.Errorf("create a directory for Prometheus: %w", err)
	}
	if err := apt.Unpack(ctx, dir, "prometheus"); err != nil {
		return Programs{}, err
	}
	return find(filepath.Join(dir, "usr", "bin"))
}

// find looks for the programs in dir, or on the PATH if dir is empty.
func find(dir string) (p Programs, err error) {
	for name, path := range map[string]*string{"prometheus": &p.Prometheus, "promtool": &p.Promtool} {
		if *path, err = exec.LookPath(filepath.Join(dir, name)); err != nil {
			return Programs{}, err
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
