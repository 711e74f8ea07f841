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

type PartStatus struct {
	Name    string `json:"name"`
	Address string `json:"address"`       // the first that it listens on
	Pid     int    `json:"pid,omitempty"` // zero unless it is alive
	State   State  `json:"state"`
	Reason  string `json:"reason,omitempty"` // why it is not ready, or where a router sends its clients instead
	Log     string `json:"log"`              // a file, or in a deployed world the command that shows it

	Problems []region.Problem `json:"problems,omitempty"`
}

type State string

const (
	StateReady    State = "ready"
	StateNotReady State = "not ready"
	StatePaused   State = "paused"
	StateDied     State = "died" // it was started, and nobody stopped it
	StateDown     State = "down"
	StateDegraded State = "degraded" // it serves, and has problems
)

// Status asks all parts at once. It answers within a few seconds, whatever state
// they are in.
func (s *Stack) Status(ctx context.Context) ([]PartStatus, error) {
	if s.Deployed() || s.mayBeServices() {
		all := s.deployedStatus(ctx)
		if s.Deployed() || slices.ContainsFunc(all, func(p PartStatus) bool { return p.State != StateDown }) {
			return all, nil
		}
	}
	parts := slices.Concat(s.rows...)
	all := make([]PartStatus, len(parts))
	g, ctx := errgroup.WithContext(ctx)
	for i, p := range parts {
		g.Go(func() (err error) {
			all[i], err = s.statusOf(ctx, p)
			if all[i].State == StateReady || all[i].State == StateNotReady {
				all[i].degrade(s.problemsOf(ctx, all[i]))
			}
			return err
		})
	}
	return all, g.Wait()
}

func (s *Stack) statusOf(ctx context.Context, p part) (PartStatus, error) {
	status := PartStatus{Name: p.name, Address: p.addresses[0], Log: s.LogFile(p.name), State: StateDown}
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
		status.State, status.Reason = StatePaused, "`pangea up` lets it go on"
	} else if err := ask(ctx, p); err != nil {
		status.State, status.Reason = StateNotReady, err.Error()
	}
	return status, nil
}

// problemsOf returns the problems of a part on this machine. Its links are not judged, because only `pangea chaos` cuts them.
func (s *Stack) problemsOf(ctx context.Context, p PartStatus) (found problems) {
	ctx, cancel := context.WithTimeout(ctx, probe.Within)
	defer cancel()
	for _, server := range s.servers() {
		if server.name != p.Name {
			continue
		}
		read, err := server.read(ctx, trust.Direct(s.topo))
		if err == nil {
			return read.ownProblems()
		}
		if _, reason := failure(err); p.State == StateReady {
			found.add("no-status", "See `pangea logs "+p.Name+"`, and in a world with TLS `pangea cert show`.", "cannot read %s: %s", server.page, reason)
		}
	}
	return found
}

// Alive reports whether the part's process runs, ready or not.
func (s *Stack) Alive(name string) bool {
	_, alive, err := process.Find(s.pidFile(name))
	return err == nil && alive
}

func (s *Stack) Paused(name string) bool {
	paused, err := process.Paused(context.Background(), s.pidFile(name))
	return err == nil && paused
}

// Pids are those of the parts that are alive, by name, those that topology.yaml does not have any
// more too. A postmaster's children are not among them.
func (s *Stack) Pids() (map[string]int, error) {
	files, err := os.ReadDir(s.state("run"))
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
