package stack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
)

// executableAliases are the names of the symlinks to pangea, which selects its command by argv[0].
var executableAliases = []string{"region", "router", "witness", "gen", "chaos", "lab", "toxiproxy-server"}

// installExecutable puts the running pangea executable and its aliases into .pangea/bin. In any other program, such as
// a test, it does nothing.
func (s *Stack) installExecutable() error {
	if info, ok := debug.ReadBuildInfo(); !ok || path.Base(info.Path) != "pangea" {
		return nil
	}
	self, err := os.Executable()
	if err == nil {
		err = os.MkdirAll(s.statePath("bin"), 0o755)
	}
	if err == nil && !sameExecutable(self, s.Executable()) {
		err = replaceAtomically(s.Executable(), func(next string) error { return linkOrCopy(self, next) })
	}
	for _, name := range executableAliases {
		if err == nil && !sameExecutable(self, s.statePath("bin", name)) {
			err = replaceAtomically(s.statePath("bin", name), func(next string) error { return os.Symlink("pangea", next) })
		}
	}
	if err != nil {
		return fmt.Errorf("link the programs in .pangea/bin: %w", err)
	}
	return nil
}

// sameExecutable reports whether a and b are the same file, or have the same size and modification time.
func sameExecutable(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && (os.SameFile(x, y) || x.Size() == y.Size() && x.ModTime().Equal(y.ModTime()))
}

// replaceAtomically replaces file so that readers never see partial content. The callback creates the new file at a
// temporary path, which is then renamed.
func replaceAtomically(file string, create func(next string) error) error {
	next := file + ".next"
	if err := os.Remove(next); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := create(next); err != nil {
		return err
	}
	return os.Rename(next, file)
}

// linkOrCopy installs the executable program at the path file. An executable on the PATH is symlinked, so that the
// stack picks up its upgrades. Any other is copied, because `go run` deletes its executable.
func linkOrCopy(program, file string) error {
	if found, err := exec.LookPath("pangea"); err == nil && sameExecutable(found, program) {
		return os.Symlink(program, file)
	}
	return process.Run(exec.Command("cp", "-p", program, file)) // -p keeps the modification time, which sameExecutable compares
}

// Executable returns the path of the pangea executable in .pangea/bin.
func (s *Stack) Executable() string { return s.statePath("bin", "pangea") }

// ProgramCommand returns a command that runs the named executable of .pangea/bin in the stack's root, without the user's PG*
// variables.
func (s *Stack) ProgramCommand(_ context.Context, name string, args ...string) (*exec.Cmd, error) {
	program := s.statePath("bin", name)
	if _, err := os.Stat(program); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("there is no %s: `pangea up` makes it", filepath.Join(".pangea", "bin", name))
	}
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = s.rootDir, s.withGoRuntimeDefaults(withStackSettings(postgres.EnvWithoutPGVars()))
	return cmd, nil
}

// withStackSettings overrides the variables of env that are meant for a deployed service, such as the address of its
// database. It also turns off the watching of topology.yaml, because `pangea up` applies changes in a set order.
func withStackSettings(env []string) []string {
	return append(env, "PANGEA_WATCH_TOPOLOGY=false", "PANGEA_LOG_FORMAT=text", "PANGEA_SHUTDOWN_DELAY=",
		"PANGEA_POSTGRES=", "PANGEA_CLOCK=", "PANGEA_CLOCK_SKEW=", "PANGEA_POLICY=", "PANGEA_CONSOLE_ONLY=")
}

// withGoRuntimeDefaults adds Go runtime settings to env that suit ten processes sharing a machine: fewer threads,
// fewer garbage collections and a smaller cache. Values already in env take precedence.
func (s *Stack) withGoRuntimeDefaults(env []string) []string {
	defaults := []string{fmt.Sprint("GOGC=", cmp.Or(s.GCPercent, 300)), "PANGEA_CACHE_SIZE=16MiB"}
	if !s.UseAllCPUs && len(s.Topology().Regions) > 1 {
		defaults = append(defaults, fmt.Sprint("GOMAXPROCS=", max(1, runtime.NumCPU()/2)))
	}
	return append(defaults, env...) // exec.Cmd uses the last value of a duplicate variable
}
