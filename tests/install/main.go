// Command install installs the programs that tests need, unless they exist. Scripts run it before the tests, which
// install nothing themselves.
//
//	go run ./tests/install postgres chromium
//
// Postgres and Prometheus can be installed by any user. The others need root and apt-get; without those, the command
// names all missing Debian packages.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/pangea-db/pangea/local/apt"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/prometheus"
)

func main() {
	log.SetFlags(0)
	if err := run(context.Background(), os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return errors.New("name the programs to install, as in: go run ./tests/install postgres chromium")
	}
	var missing []string
	for _, name := range names {
		packages, err := prepare(ctx, name)
		if err != nil {
			return err
		}
		missing = append(missing, strings.Fields(packages)...)
	}
	if len(missing) == 0 {
		return nil
	}
	if apt.CanInstall() {
		log.Printf("installing %s with apt-get", strings.Join(missing, ", "))
		if err := maskServices(missing); err != nil {
			return err
		}
	}
	return apt.Install(ctx, missing...)
}

// maskServices keeps systemd from starting the servers of the given packages, at their installation and at each boot.
// Tests start their own.
func maskServices(packages []string) error {
	const units = "/etc/systemd/system"
	services := map[string]string{"etcd-server": "etcd", "haproxy": "haproxy", "patroni": "patroni"}
	for _, name := range packages {
		service, found := services[name]
		unit := filepath.Join(units, service+".service")
		if !found || !exists(units) || exists(unit) {
			continue
		}
		log.Printf("masking the service %s; `systemctl unmask %[1]s` undoes that", service)
		if err := os.Symlink(os.DevNull, unit); err != nil {
			return err
		}
	}
	return nil
}

// prepare installs the named program if Pangea has an installer for it. Otherwise it returns the Debian packages that
// are missing, separated by spaces.
func prepare(ctx context.Context, name string) (packages string, err error) {
	progress := func(note string) { log.Print(note) }
	switch name {
	case "postgres":
		_, err = postgres.EnsureInstalled(ctx, progress)
	case "prometheus":
		_, err = prometheus.EnsureInstalled(ctx, progress)
	case "npm":
		err = checkNode(ctx)
	case "pglogical":
		return missingPglogical(ctx)
	case "fonts-inter": // The font only affects pictures, so it is optional.
		if !exists("/usr/share/doc/fonts-inter") && apt.CanInstall() {
			packages = name
		}
	default:
		if _, err := exec.LookPath(name); err != nil && !exists("/usr/sbin/"+name) {
			packages = packagesOf(name)
		}
	}
	return packages, err
}

// checkNode fails unless a recent Node is installed. Debian's package is too old.
func checkNode(ctx context.Context) error {
	const required = 26
	version, _ := exec.CommandContext(ctx, "node", "--version").Output() // Without Node, the major version remains 0.
	major := 0
	if _, _ = fmt.Sscanf(string(version), "v%d", &major); major < required {
		return fmt.Errorf("this needs Node %d or later in PATH: install it from https://nodejs.org", required)
	}
	return nil
}

// packagesOf returns the Debian packages that provide a program.
func packagesOf(program string) string {
	return cmp.Or(map[string]string{
		"cc":       "gcc libc6-dev",
		"certutil": "libnss3-tools",
		"etcd":     "etcd-server",
		"ip":       "iproute2",
		"javac":    "default-jdk-headless",
		"nft":      "nftables",
		"patroni":  "patroni python3-etcd",
		"psql":     "postgresql-client",
		"setpriv":  "util-linux",
	}[program], program)
}

// missingPglogical returns the package of pglogical for the installed Postgres, or "" if that has the extension.
func missingPglogical(ctx context.Context) (string, error) {
	bin, err := postgres.FindBinaries(ctx)
	if err != nil {
		return "", err
	}
	server, err := filepath.EvalSymlinks(bin.Path("postgres"))
	if err != nil || exists(filepath.Join(server, "../../lib/pglogical.so")) {
		return "", err
	}
	return fmt.Sprintf("postgresql-%d-pglogical", bin.Version), nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
