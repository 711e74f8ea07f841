package stack

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// Stack controls the local processes described by the topology.yaml in one directory. All state is on disk and in the
// processes, so several programs can open a Stack for the same directory.
type Stack struct {
	rootDir       string
	topologyText  []byte // the content of topology.yaml when the stack was opened
	topo          *topology.Topology
	startupStages [][]processSpec // groups of processes, in starting order

	// PostgresTemplateDir caches a Postgres data directory that temporary stacks copy instead of running initdb.
	PostgresTemplateDir string
	// UseTmpfsDisks puts each database of a temporary stack on a small tmpfs, for disk-full tests.
	UseTmpfsDisks bool
	// UseAllCPUs lets each process use all CPUs. By default, GOMAXPROCS limits each process to half of them if there
	// are several regions.
	UseAllCPUs bool
	// GCPercent is the GOGC of each Go process. It defaults to 300.
	GCPercent int

	postgresInstallMu sync.Mutex // serializes the search for Postgres, which may install it
	runningCopy       atomic.Pointer[treeCopy]
}

// Open reads topology.yaml in root. It starts nothing.
func Open(root string) (*Stack, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, fmt.Errorf("path of %s: %w", root, err)
	}
	s := &Stack{rootDir: root}
	if s.topo, s.topologyText, err = terminal.ReadTopology(root); err != nil {
		return nil, err
	}
	s.startupStages = s.planStartupStages()
	return s, nil
}

// withCurrentTopology returns a Stack for the current content of topology.yaml. It must be called before starting a process, because
// the process reads the file itself.
func (s *Stack) withCurrentTopology() (*Stack, error) {
	now, err := Open(s.rootDir)
	if err != nil {
		return nil, err
	}
	if bytes.Equal(now.topologyText, s.topologyText) {
		return s, nil
	}
	now.PostgresTemplateDir, now.UseTmpfsDisks, now.UseAllCPUs, now.GCPercent = s.PostgresTemplateDir, s.UseTmpfsDisks, s.UseAllCPUs, s.GCPercent
	return now, nil
}

func (s *Stack) Topology() *topology.Topology { return s.topo }

// ProcessNames returns the names of the stack's processes, in starting order.
func (s *Stack) ProcessNames() []string { return processNames(slices.Concat(s.startupStages...)) }

func processNames(processes []processSpec) (names []string) {
	for _, p := range processes {
		names = append(names, p.name)
	}
	return names
}

// SelectProcesses expands names to process names. A region's name selects that region's processes; "all" or an empty list
// selects every process.
func (s *Stack) SelectProcesses(names []string) ([]string, error) {
	if len(names) == 0 || slices.Contains(names, "all") {
		return s.ProcessNames(), nil
	}
	var processes []string
	for _, name := range names {
		if slices.Contains(s.topo.RegionNames(), name) {
			ofRegion := slices.DeleteFunc(s.ProcessNames(), func(processName string) bool { return !strings.HasSuffix(processName, "-"+name) })
			processes = append(processes, ofRegion...)
			continue
		}
		if _, err := s.findProcess(name); err != nil {
			return nil, fmt.Errorf("%w; a region stands for all of its own", err)
		}
		processes = append(processes, name)
	}
	slices.Sort(processes)
	return slices.Compact(processes), nil
}

func (s *Stack) LogFile(processName string) string { return s.statePath("log", processName+".log") }

// Kill sends SIGKILL to the named process and its children. Killing a dead process is not an error.
func (s *Stack) Kill(name string) error {
	if _, err := s.findProcess(name); err != nil {
		return err
	}
	return s.kill(name)
}

func (s *Stack) kill(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if _, err := process.Kill(ctx, s.pidFile(name)); err != nil {
		return fmt.Errorf("kill %s: %w", name, err)
	}
	return nil
}

// Pause suspends the named process and its children with SIGSTOP, until Start is called. Connections stay open but get
// no response. Pause is idempotent, and fails for a dead process.
func (s *Stack) Pause(ctx context.Context, name string) error {
	if _, err := s.findProcess(name); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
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

// DSN returns the connection string of a region's database. A local database is reached over its Unix socket.
func (s *Stack) DSN(region string) (string, error) {
	r, err := s.topo.Region(region)
	if err != nil {
		return "", err
	}
	if r.HasExternalDatabase() {
		return r.DSN(), nil
	}
	return s.postgresCluster(r, postgres.Binaries{}).DSN(postgres.User), nil
}

// OpenDatabase opens a region's database, over its unix socket unless it is external. It does not connect yet.
func (s *Stack) OpenDatabase(region string) (*sql.DB, error) {
	r, err := s.topo.Region(region)
	if err != nil {
		return nil, err
	}
	if r.HasExternalDatabase() {
		return sql.Open("postgres", r.DSN()) // package postgres registers the driver
	}
	return s.postgresCluster(r, postgres.Binaries{}).Open()
}

func (s *Stack) findProcess(name string) (processSpec, error) {
	for _, p := range slices.Concat(s.startupStages...) {
		if p.name == name {
			return p, nil
		}
	}
	return processSpec{}, fmt.Errorf("no part %q: the parts are %s", name, strings.Join(s.ProcessNames(), ", "))
}

// statePath joins elem to the stack's state directory, .pangea.
func (s *Stack) statePath(elem ...string) string {
	return filepath.Join(append([]string{s.rootDir, ".pangea"}, elem...)...)
}

func (s *Stack) pidFile(processName string) string { return s.statePath("run", processName+".pid") }
