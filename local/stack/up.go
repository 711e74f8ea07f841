package stack

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/local/process"
)

// ProgressFunc receives a progress message about the process named part. It is never called concurrently.
type Report func(part, note string)

func silent(string, string) {}

// The first and last progress message that Up reports for each process.
const (
	Starting = "starting"
	Ready    = "ready"
)

// Up starts every process that is not running, restarts or reloads those whose settings have changed, and waits until
// all are ready. It returns the names of the processes that it started.
func (s *Stack) Up(ctx context.Context, report Report) (started []string, err error) {
	lock, err := s.lock(ctx, report)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	if s, err = s.again(); err != nil {
		return nil, err
	}
	report = oneAtATime(report)
	parts, changes, err := s.prepare(ctx, report)
	if err == nil {
		err = s.noteRoot()
	}
	if err != nil {
		return nil, err
	}
	for _, row := range s.rows {
		if err := s.raise(ctx, row, changes, report); err != nil {
			return nil, err
		}
	}
	return names(parts), nil
}

// startStage starts or reloads the processes of one startup stage concurrently. Processes that need a restart are
// restarted one at a time, so that the others keep serving.
func (s *Stack) raise(ctx context.Context, row []part, changes map[string]change, report Report) error {
	g, ctx := errgroup.WithContext(ctx)
	var renewed []part
	for _, p := range row {
		switch c := changes[p.name]; {
		case c.restart:
			renewed = append(renewed, p)
		case c.follow:
			g.Go(func() error { return s.catchUp(ctx, p, c.was, report) })
		default:
			g.Go(func() error { return s.bring(ctx, p, report) })
		}
	}
	g.Go(func() error {
		for _, p := range renewed {
			if s.Alive(p.name) {
				if err := s.endAll(ctx, []string{p.name}, report); err != nil {
					return err
				}
			}
			if err := s.bring(ctx, p, report); err != nil {
				return err
			}
		}
		return nil
	})
	return g.Wait()
}

// prepareUp returns the processes to start, and the settings changes of those that are running. After checking for port
// conflicts, it stops the processes that were removed from topology.yaml. It stops changed processes only if a rolling
// restart is impossible: when an address moves between processes, or TLS is switched on or off in one step.
func (s *Stack) prepare(ctx context.Context, report Report) (parts []part, changes map[string]change, err error) {
	if err := s.link(); err != nil {
		return nil, nil, err
	}
	pids, err := s.Pids()
	if err != nil {
		return nil, nil, err
	}
	if len(pids) > 0 && s.moved() {
		if err := s.lower(ctx, report); err != nil {
			return nil, nil, err
		}
		pids = nil
	}
	if len(pids) == 0 {
		if err := s.checkCopy(); err != nil {
			return nil, nil, err
		}
	}
	if _, err := MakeCredentials(s.topo); err != nil {
		return nil, nil, err
	}
	var outdated []string
	changes = map[string]change{}
	for _, p := range slices.Concat(s.rows...) {
		if pids[p.name] != 0 {
			if changes[p.name], err = s.changed(p); err != nil {
				return nil, nil, err
			}
		}
		if changes[p.name].restart {
			outdated = append(outdated, p.name)
		}
		if changes[p.name].restart || pids[p.name] == 0 {
			parts = append(parts, p)
		}
	}
	if err := checkPorts(ctx, parts, pids); err != nil {
		return nil, nil, err
	}
	if err := s.dismiss(ctx, s.abandoned(pids), report); err != nil {
		return nil, nil, err
	}
	alone := slices.ContainsFunc(outdated, func(name string) bool { return changes[name].alone })
	if alone { // in a rolling restart, each region would wait for peers that it cannot connect to
		maps.DeleteFunc(changes, func(_ string, c change) bool { return c.restart })
	}
	if alone || inEachOthersWay(ctx, parts, pids) {
		slices.Reverse(outdated) // stop in reverse starting order
		err = s.endAll(ctx, outdated, report)
	}
	return parts, changes, err
}

// Start starts or resumes the named process if necessary, and waits until it is ready.
func (s *Stack) Start(ctx context.Context, name string) error {
	return s.alone(ctx, name, func(s *Stack, p part) error { return s.bring(ctx, p, silent) })
}

// Launch is like Start, but does not wait for readiness. The exceptions are toxiproxy and a new database, which are
// unusable until their links or the report role have been created.
func (s *Stack) Launch(ctx context.Context, name string) error {
	return s.alone(ctx, name, func(s *Stack, p part) error {
		if p.awaited != nil && p.awaited() {
			return s.bring(ctx, p, silent)
		}
		return s.run(ctx, p, silent)
	})
}

// startUnderLock locks the stack, rereads topology.yaml, checks the ports of the named process, and calls do to start
// it.
func (s *Stack) alone(ctx context.Context, name string, do func(*Stack, part) error) error {
	lock, err := s.lock(ctx, silent)
	if err != nil {
		return err
	}
	defer lock.Close()
	if s, err = s.again(); err != nil {
		return err
	}
	p, err := s.part(name)
	if err != nil {
		return err
	}
	if err := s.link(); err != nil {
		return err
	}
	if !s.Alive(name) {
		if err := checkPorts(ctx, []part{p}, nil); err != nil {
			return err
		}
	}
	return do(s, p)
}

// forEachConcurrently calls do for all processes in row concurrently. The first error cancels the other calls.
func together(ctx context.Context, row []part, do func(context.Context, part) error) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, p := range row {
		g.Go(func() error { return do(ctx, p) })
	}
	return g.Wait()
}

// ensureReady starts or resumes p if necessary, waits until it is ready, and runs its postStart hook.
func (s *Stack) bring(ctx context.Context, p part, report Report) error {
	note := func(text string) { report(p.name, text) }
	logged := size(s.LogFile(p.name))
	if err := s.run(ctx, p, report); err != nil {
		return err
	}
	if err := s.untilReady(ctx, p, logged, note); err != nil {
		return err
	}
	if p.settle != nil {
		if err := p.settle(ctx); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
	}
	note(Ready)
	return nil
}

// ensureRunning starts or resumes p if necessary, without waiting for readiness.
func (s *Stack) run(ctx context.Context, p part, report Report) error {
	_, alive, err := process.Find(s.pidFile(p.name))
	switch {
	case s.Paused(p.name): // resuming unconditionally would also wake a backend suspended by Stall
		err = process.Resume(ctx, s.pidFile(p.name))
	case err == nil && !alive:
		err = s.launch(ctx, p, func(text string) { report(p.name, text) })
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	return nil
}

func (s *Stack) launch(ctx context.Context, p part, note func(string)) error {
	note(Starting)
	cmd, err := p.command(ctx, note)
	if err == nil {
		err = s.keepSettings(p)
	}
	if err != nil {
		return err
	}
	return process.Start(cmd, s.pidFile(p.name), s.LogFile(p.name))
}

// serializeProgress wraps report in a mutex, so that concurrent goroutines can share it.
func oneAtATime(report Report) Report {
	var mu sync.Mutex
	return func(part, note string) {
		mu.Lock()
		defer mu.Unlock()
		report(part, note)
	}
}
