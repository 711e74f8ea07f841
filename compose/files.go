package compose

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// CheckMountsReadable returns an error if a mounted file is not readable by the containers' users, as happens with a strict
// umask.
func (s *Stack) CheckMountsReadable() error {
	for _, mounted := range []string{"topology.yaml", "local/postgres/tuning.conf", "compose/prometheus.yml", "dashboards/prometheus", "dashboards/provisioning", "dashboards/grafana"} {
		err := filepath.WalkDir(filepath.Join(s.rootDir, mounted), func(path string, _ fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := os.Stat(path)
			if err != nil {
				return err
			}
			if info.Mode()&0o004 == 0 || info.IsDir() && info.Mode()&0o001 == 0 {
				return fmt.Errorf("containers have users of their own, who may not read %s: allow it with `chmod -R o+rX %s`", path, s.rootDir)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// makeClockSkewDir creates the directory for clock skew files, which would belong to root if Docker created it.
func (s *Stack) makeClockSkewDir() error {
	dir := filepath.Join(s.rootDir, ".pangea", "clock")
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = os.Chmod(dir, 0o755) // override the umask: regions read the directory as another user
	}
	if err != nil {
		return fmt.Errorf("make the directory of skewed clocks: %w", err)
	}
	return nil
}

// MakeSecrets creates missing passwords in compose/secrets: one for each database, and one for
// Grafana's administrator.
func (s *Stack) MakeSecrets() error {
	dir := filepath.Join(s.rootDir, "compose", "secrets")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make the directory of secrets: %w", err)
	}
	names := []string{"grafana"}
	for _, region := range s.topo.RegionNames() {
		names = append(names, "postgres-"+region)
	}
	for _, name := range names {
		if err := makeSecret(filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("make the secret %s: %w", name, err)
		}
	}
	return nil
}

// makeSecret writes a random password to file, unless file exists. The file is world-readable because containers read
// it as different users; the directory's mode protects it on the host.
func makeSecret(file string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o444)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = f.WriteString(rand.Text())
	return errors.Join(err, f.Chmod(0o444), f.Close()) // Chmod overrides the umask
}
