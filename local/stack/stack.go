package stack

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// Stack is the local stack of one checkout. Its state is on disk and in the
// processes: any number of programs may hold a Stack of the same root.
type Stack struct {
	root string
	file []byte // topology.yaml when it was read
	topo *topology.Topology
	rows [][]part // in the order of starting

	// Template is a directory that the databases of a Fresh stack are copied from, and made the first time.
	// SmallDisks gives each of them a disk of its own, which Fill may fill.
	Template   string
	SmallDisks bool
	// AllProcessors lets each program use all processors, as on a machine of its own, instead of half of them.
	AllProcessors bool

	installing sync.Mutex // one search for Postgres at a time: it may install it
}

// Open reads topology.yaml in root. It starts nothing.
func Open(root string) (*Stack, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, fmt.Errorf("path of %s: %w", root, err)
	}
	s := &Stack{root: root}
	if s.file, err = os.ReadFile(s.topologyFile()); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%w: `pangea up` writes one, and starts what it describes", err)
	}
	if err == nil {
		s.topo, err = topology.Parse(s.topologyFile(), s.file)
	}
	if err != nil {
		return nil, err
	}
	s.rows = s.layOut()
	return s, nil
}

// again is the stack as topology.yaml is now. What starts a part needs that: the part reads the file itself.
func (s *Stack) again() (*Stack, error) {
	now, err := Open(s.root)
	if err != nil {
		return nil, err
	}
	if bytes.Equal(now.file, s.file) {
		return s, nil
	}
	now.Template, now.SmallDisks, now.AllProcessors = s.Template, s.SmallDisks, s.AllProcessors
	return now, nil
}

func (s *Stack) Topology() *topology.Topology { return s.topo }

// PartNames lists the parts in the order of starting.
func (s *Stack) PartNames() []string { return names(slices.Concat(s.rows...)) }

func names(parts []part) (names []string) {
	for _, p := range parts {
		names = append(names, p.name)
	}
	return names
}

// Select lists the parts with the given names. The name of a region stands for its parts; all, or no
// name, for every part.
func (s *Stack) Select(names []string) ([]string, error) {
	if len(names) == 0 || slices.Contains(names, "all") {
		return s.PartNames(), nil
	}
	var parts []string
	for _, name := range names {
		if slices.Contains(s.topo.Names(), name) {
			parts = append(parts, s.partsOf(name)...)
			continue
		}
		if _, err := s.part(name); err != nil {
			return nil, fmt.Errorf("%w; a region stands for all of its own", err)
		}
		parts = append(parts, name)
	}
	slices.Sort(parts)
	return slices.Compact(parts), nil
}

// partsOf are those of a region: its database, unless that is external, its own process and its router.
func (s *Stack) partsOf(region string) []string {
	return slices.DeleteFunc(s.PartNames(), func(part string) bool { return !strings.HasSuffix(part, "-"+region) })
}

func (s *Stack) LogFile(part string) string { return s.state("log", part+".log") }

// Kill ends a part by SIGKILL, and a postmaster's backends with it. Killing a
// dead part is no error.
func (s *Stack) Kill(name string) error {
	if _, err := s.part(name); err != nil {
		return err
	}
	return s.kill(name)
}

func (s *Stack) kill(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopWithin)
	defer cancel()
	if _, err := process.Kill(ctx, s.pidFile(name)); err != nil {
		return fmt.Errorf("kill %s: %w", name, err)
	}
	return nil
}

// Pause stops a part by SIGSTOP, and a postmaster's backends with it: it keeps its connections
// and answers nothing until Start. Pausing a paused part is no error, pausing a dead one is.
func (s *Stack) Pause(ctx context.Context, name string) error {
	if _, err := s.part(name); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stopWithin)
	defer cancel()
	paused, err := process.Pause(ctx, s.pidFile(name))
	if err != nil {
		return fmt.Errorf("pause %s: %w", name, err)
	}
	if !paused {
		return fmt.Errorf("%s does not run, so it cannot be paused: `pangea up` starts it", name)
	}
	return nil
}

// DSN is the connection string of a region's database: over its unix socket, unless it is external.
func (s *Stack) DSN(region string) (string, error) {
	r, err := s.topo.Region(region)
	if err != nil {
		return "", err
	}
	if r.External() {
		return r.DSN(), nil
	}
	return s.cluster(r, postgres.Binaries{}).DSN(postgres.User), nil
}

// Database opens a region's database, over its unix socket unless it is external. It does not connect yet.
func (s *Stack) Database(region string) (*sql.DB, error) {
	r, err := s.topo.Region(region)
	if err != nil {
		return nil, err
	}
	if r.External() {
		return sql.Open("postgres", r.DSN()) // the driver of package postgres
	}
	return s.cluster(r, postgres.Binaries{}).Open()
}

func (s *Stack) part(name string) (part, error) {
	for _, p := range slices.Concat(s.rows...) {
		if p.name == name {
			return p, nil
		}
	}
	return part{}, fmt.Errorf("no part %q: the parts are %s", name, strings.Join(s.PartNames(), ", "))
}

// state is a path below .pangea.
func (s *Stack) state(elem ...string) string {
	return filepath.Join(append([]string{s.root, ".pangea"}, elem...)...)
}

func (s *Stack) pidFile(part string) string { return s.state("run", part+".pid") }
