package stack

import (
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

// aliases are links to pangea, which runs the command of the name by which it is called.
func aliases() []string {
	return []string{"region", "router", "witness", "gen", "chaos", "lab", "toxiproxy-server"}
}

// link puts the program that runs now into .pangea/bin, from which parts are started. It does so only
// if that is pangea: a test has put its own build there.
func (s *Stack) link() error {
	if info, ok := debug.ReadBuildInfo(); !ok || path.Base(info.Path) != "pangea" {
		return nil
	}
	self, err := os.Executable()
	if err == nil {
		err = os.MkdirAll(s.state("bin"), 0o755)
	}
	if err == nil && !same(self, s.Executable()) {
		err = replace(s.Executable(), func(next string) error { return install(self, next) })
	}
	for _, name := range aliases() {
		if err == nil && !same(self, s.state("bin", name)) {
			err = replace(s.state("bin", name), func(next string) error { return os.Symlink("pangea", next) })
		}
	}
	if err != nil {
		return fmt.Errorf("link the programs in .pangea/bin: %w", err)
	}
	return nil
}

// same reports whether two files are one, or one is a copy that install has made.
func same(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && (os.SameFile(x, y) || x.Size() == y.Size() && x.ModTime().Equal(y.ModTime()))
}

// replace replaces a file at once: another program may read or start it meanwhile.
func replace(file string, make func(next string) error) error {
	next := file + ".next"
	if err := os.Remove(next); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := make(next); err != nil {
		return err
	}
	return os.Rename(next, file)
}

// install links to a program that is on the path, so that the stack follows its upgrades. Any other is
// copied: `go run` deletes the one that it has built.
func install(program, file string) error {
	if found, err := exec.LookPath("pangea"); err == nil && same(found, program) {
		return os.Symlink(program, file)
	}
	return process.Run(exec.Command("cp", "-p", program, file)) // with its time, by which same knows it
}

// Executable is where the stack has pangea itself.
func (s *Stack) Executable() string { return s.state("bin", "pangea") }

// Program is a command of one of the programs, to be run in the root. The variables of libpq are not for databases of the stack.
func (s *Stack) Program(_ context.Context, name string, args ...string) (*exec.Cmd, error) {
	program := s.state("bin", name)
	if _, err := os.Stat(program); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("there is no %s: `pangea up` makes it", filepath.Join(".pangea", "bin", name))
	}
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = s.root, s.shared(postgres.Environment())
	return cmd, nil
}

// shared adds settings to env for programs that share a machine with nine others: fewer threads,
// and fewer garbage collections of small heaps. What env sets already stands.
func (s *Stack) shared(env []string) []string {
	defaults := []string{"GOGC=300"}
	if !s.AllProcessors {
		defaults = append(defaults, fmt.Sprint("GOMAXPROCS=", max(1, runtime.NumCPU()/2)))
	}
	return append(defaults, env...) // of two values the later counts
}
