package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/cli/status"
	"github.com/pangea-db/pangea/local/process"
)

// Status checks all processes concurrently. It returns within a few seconds even if some of them hang.
func (s *Stack) Status(ctx context.Context) ([]status.Process, error) {
	if s.IsDeployedRemotely() || s.mayRunUnderSystemd() {
		all := status.Fetch(ctx, s.topo)
		if s.IsDeployedRemotely() || slices.ContainsFunc(all, func(p status.Process) bool { return p.State != status.Down }) {
			return all, nil
		}
	}
	processes := slices.Concat(s.startupStages...)
	all := make([]status.Process, len(processes))
	g, ctx := errgroup.WithContext(ctx)
	for i, p := range processes {
		g.Go(func() (err error) {
			all[i], err = s.statusOf(ctx, p)
			if all[i].State == status.Ready || all[i].State == status.NotReady {
				all[i].AddReported(ctx, s.topo)
			}
			return err
		})
	}
	return all, g.Wait()
}

func (s *Stack) statusOf(ctx context.Context, p processSpec) (status.Process, error) {
	found := status.Process{Name: p.name, Address: p.listenAddresses[0], LogLocation: s.LogFile(p.name), State: status.Down}
	pid, alive, err := process.Find(s.pidFile(p.name))
	if err != nil {
		return found, fmt.Errorf("%s: %w", p.name, err)
	}
	if !alive {
		if _, err := os.Stat(s.pidFile(p.name)); err == nil {
			found.State = status.Died
		}
		return found, nil
	}
	found.Pid, found.State = pid, status.Ready
	if s.Paused(p.name) {
		found.State, found.StateReason = status.Paused, "`pangea up` resumes it"
	} else if err := probeOnce(ctx, p); err != nil {
		found.State, found.StateReason = status.NotReady, err.Error()
	}
	return found, nil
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
