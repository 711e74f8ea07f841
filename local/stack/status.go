package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

type ProcessStatus struct {
	Name        string `json:"name"`
	Address     string `json:"address"`       // the first address that the process listens on
	Pid         int    `json:"pid,omitempty"` // zero unless the process is alive
	State       State  `json:"state"`
	StateReason string `json:"reason,omitempty"` // why the process is not ready or is degraded; for a router, also a failover to another region
	LogLocation string `json:"log"`              // path of the log file or, for a remote process, the command that prints its log

	Problems []region.Problem     `json:"problems,omitempty"`
	Indexes  []region.IndexStatus `json:"indexes,omitempty"`
	Drained  []string             `json:"drained,omitempty"` // the regions that a router avoids because of `pangea drain`
}

type State string

const (
	StateReady    State = "ready"
	StateNotReady State = "not ready"
	StatePaused   State = "paused"
	StateDied     State = "died" // the process exited without being stopped
	StateDown     State = "down"
	StateDegraded State = "degraded" // the process is ready, but has problems
)

// Status checks all processes concurrently. It returns within a few seconds even if some of them hang.
func (s *Stack) Status(ctx context.Context) ([]ProcessStatus, error) {
	if s.IsDeployedRemotely() || s.mayRunUnderSystemd() {
		all := s.fetchRemoteStatus(ctx)
		if s.IsDeployedRemotely() || slices.ContainsFunc(all, func(p ProcessStatus) bool { return p.State != StateDown }) {
			return all, nil
		}
	}
	processes := slices.Concat(s.startupStages...)
	all := make([]ProcessStatus, len(processes))
	g, ctx := errgroup.WithContext(ctx)
	for i, p := range processes {
		g.Go(func() (err error) {
			all[i], err = s.statusOf(ctx, p)
			if all[i].State == StateReady || all[i].State == StateNotReady {
				s.addReportedStatus(ctx, &all[i])
			}
			return err
		})
	}
	return all, g.Wait()
}

func (s *Stack) statusOf(ctx context.Context, p processSpec) (ProcessStatus, error) {
	status := ProcessStatus{Name: p.name, Address: p.listenAddresses[0], LogLocation: s.LogFile(p.name), State: StateDown}
	pid, alive, err := process.Find(s.pidFile(p.name))
	if err != nil {
		return status, fmt.Errorf("%s: %w", p.name, err)
	}
	if !alive {
		if _, err := os.Stat(s.pidFile(p.name)); err == nil {
			status.State = StateDied
		}
		return status, nil
	}
	status.Pid, status.State = pid, StateReady
	if s.Paused(p.name) {
		status.State, status.StateReason = StatePaused, "`pangea up` resumes it"
	} else if err := probeOnce(ctx, p); err != nil {
		status.State, status.StateReason = StateNotReady, err.Error()
	}
	return status, nil
}

// addReportedStatus adds the problems, indexes and drains that a local process reports to p. It ignores network problems, because
// on one machine only `pangea chaos` causes them.
func (s *Stack) addReportedStatus(ctx context.Context, p *ProcessStatus) {
	var found problemList
	ctx, cancel := context.WithTimeout(ctx, probe.Timeout)
	defer cancel()
	for _, server := range s.statusEndpoints() {
		if server.name != p.Name {
			continue
		}
		read, err := server.fetchStatus(ctx, trust.NewUnproxiedClient(s.topo))
		if err == nil {
			found, p.Indexes, p.Drained = read.selfReportedProblems(), read.Indexes, read.drainedRegions()
		} else if _, reason := processStateFromError(err); p.State == StateReady {
			found.add("no-status", "See `pangea logs "+p.Name+"`, and in a world with TLS `pangea cert show`.", "cannot read %s: %s", server.statusPath, reason)
		}
	}
	p.setProblems(found)
}

// Alive reports whether the named process exists, ready or not.
func (s *Stack) Alive(name string) bool {
	_, alive, err := process.Find(s.pidFile(name))
	return err == nil && alive
}

func (s *Stack) Paused(name string) bool {
	paused, err := process.Paused(context.Background(), s.pidFile(name))
	return err == nil && paused
}

// Pids returns the pids of the stack's live processes by name, including processes that topology.yaml no longer lists.
// It omits child processes, such as Postgres backends.
func (s *Stack) Pids() (map[string]int, error) {
	files, err := os.ReadDir(s.statePath("run"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("list pid files: %w", err)
	}
	pids := map[string]int{}
	for _, file := range files {
		name, ok := strings.CutSuffix(file.Name(), ".pid")
		if !ok {
			continue
		}
		pid, alive, err := process.Find(s.pidFile(name))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if alive {
			pids[name] = pid
		}
	}
	return pids, nil
}
