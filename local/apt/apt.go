package apt

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/pangea-db/pangea/local/process"
)

// Install updates the package lists and installs the packages with apt-get. It needs root.
func Install(ctx context.Context, packages ...string) error {
	if !CanInstall() {
		return fmt.Errorf("%s must be installed, and only root can do so by apt-get: install it and repeat", strings.Join(packages, " "))
	}
	if err := Update(ctx); err != nil {
		return err
	}
	return runAptGet(ctx, "", append([]string{"install", "-q", "-y", "--no-install-recommends"}, packages...)...)
}

// CanInstall reports whether apt-get exists and this process runs as root.
func CanInstall() bool {
	_, err := exec.LookPath("apt-get")
	return err == nil && os.Geteuid() == 0
}

func Update(ctx context.Context) error { return runAptGet(ctx, "", "update", "-q") }

func runAptGet(ctx context.Context, dir string, args ...string) error {
	cmd := exec.CommandContext(ctx, "apt-get", append([]string{"-o", "DPkg::Lock::Timeout=120"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C")
	if err := process.Run(cmd); err != nil {
		return fmt.Errorf("%s packages: %w", args[0], err)
	}
	return nil
}
