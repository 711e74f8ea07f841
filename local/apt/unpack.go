package apt

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pangea-db/pangea/local/process"
)

// Unpack downloads the named package, without its dependencies, and atomically extracts it to dir. An existing dir is
// left unchanged. Unpack starts no services, and does not need root if the package lists are present.
func Unpack(ctx context.Context, dir, name string) (err error) {
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("%s must be installed, and there is no apt-get to fetch it with: install it and repeat", name)
	}
	if CanInstall() {
		if err := Update(ctx); err != nil {
			return err
		}
	}
	work, err := os.MkdirTemp(filepath.Dir(dir), name+"-*")
	if err != nil {
		return fmt.Errorf("create a directory for %s: %w", name, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	if err := runAptGet(ctx, work, "download", "-q", name); err != nil {
		return err
	}
	packages, err := filepath.Glob(filepath.Join(work, "*.deb"))
	if err != nil {
		return err
	}
	if len(packages) != 1 {
		return fmt.Errorf("apt-get has downloaded %d packages, want 1", len(packages))
	}
	unpacked := filepath.Join(work, "files")
	if err := process.Run(exec.CommandContext(ctx, "dpkg-deb", "-x", packages[0], unpacked)); err != nil {
		return err
	}
	if err := os.Rename(unpacked, dir); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}
