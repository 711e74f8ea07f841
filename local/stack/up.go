package stack

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/local/process"
)

// ProgressFunc receives the name of a process and a progress message about it. It is never called concurrently.
type ProgressFunc func(processName, note string)

func discardProgress(string, string) {}

// The first and last progress message that Up reports for each process.
const (
	ProgressStarting = "starting"
	ProgressReady    = "ready"
)

// Up starts every process that is not running, restarts or reloads those whose settings have changed, and waits until
// all are ready. It returns the names of the processes that it started.
func (s *Stack) Up(ctx context.Context, report ProgressFunc) (started []string, err error) {
	lock, err := s.lock(ctx, report)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	if s, err = s.withCurrentTopology(); err != nil {
		return nil, err
	}
	report = synchronizedProgressFunc(report)
	processes, changes, err := s.prepareStartup(ctx, report)
	if err == nil {
		err = s.recordRootLocation()
	}
	if err != nil {
		return nil, err
	}
	for _, row := range s.startupStages {
		if err := s.startStage(ctx, row, changes, report); err != nil {
			return nil, err
		}
	}
	return processNames(processes), nil
}

// startStage starts or reloads the processes of one startup stage concurrently. Processes that need a restart are
// restarted one at a time, so that the others keep serving.
func (s *Stack) startStage(ctx context.Context, stage []processSpec, changes map[string]settingsChange, report ProgressFunc) error {
	g, ctx := errgroup.WithContext(ctx)
	var renewed []processSpec
	for _, p := range stage {
		switch c := changes[p.name]; {
		case c.needsRestart:
			renewed = append(renewed, p)
		case c.needsReload:
			g.Go(func() error { return s.reloadProcess(ctx, p, c.previousSettings, report) })
		default:
			g.Go(func() error { return s.ensureReady(ctx, p, report) })
		}
	}
	g.Go(func() error {
		for _, p := range renewed {
			if s.Alive(p.name) {
				if err := s.stopOutdatedProcesses(ctx, []string{p.name}, report); err != nil {
					return err
				}
			}
			if err := s.ensureReady(ctx, p, report); err != nil {
				return err
			}
		}
		return nil
	})
	return g.Wait()
}

// prepareStartup works out which processes to start, restart or reload. It checks ports, and stops the processes that
// were removed from topology.yaml. If a port conflict or a TLS change rules out a rolling restart, it also stops all
// processes that need a restart.
func (s *Stack) prepareStartup(ctx context.Context, report ProgressFunc) (processes []processSpec, changes map[string]settingsChange, err error) {
	if err := s.installExecutable(); err != nil {
		return nil, nil, err
	}
	pids, err := s.Pids()
	if err != nil {
		return nil, nil, err
	}
	if len(pids) > 0 && s.rootDirMoved() {
		if err := s.stopAll(ctx, report); err != nil {
			return nil, nil, err
		}
		pids = nil
	}
	if len(pids) == 0 {
		if err := s.checkNotCopiedWhileRunning(); err != nil {
			return nil, nil, err
		}
	}
	if _, err := cert.MakeCredentials(s.topo); err != nil {
		return nil, nil, err
	}
	var outdated []string
	changes = map[string]settingsChange{}
	for _, p := range slices.Concat(s.startupStages...) {
		if pids[p.name] != 0 {
			if changes[p.name], err = s.diffSettings(p); err != nil {
				return nil, nil, err
			}
		}
		if changes[p.name].needsRestart {
			outdated = append(outdated, p.name)
		}
		if changes[p.name].needsRestart || pids[p.name] == 0 {
			processes = append(processes, p)
		}
	}
	if err := checkPorts(ctx, processes, pids); err != nil {
		return nil, nil, err
	}
	if err := s.stopRemovedProcesses(ctx, s.processesRemovedFromTopology(pids), report); err != nil {
		return nil, nil, err
	}
	tlsToggled := slices.ContainsFunc(outdated, func(name string) bool { return changes[name].incompatibleTLS })
	if tlsToggled { // TLS is being switched on or off: restart all regions together, because old and new ones cannot connect
		maps.DeleteFunc(changes, func(_ string, c settingsChange) bool { return c.needsRestart })
	}
	if tlsToggled || hasAddressConflict(ctx, processes, pids) {
		slices.Reverse(outdated) // stop in reverse starting order
		err = s.stopOutdatedProcesses(ctx, outdated, report)
	}
	return processes, changes, err
}

// Start starts or resumes the named process if necessary, and waits until it is ready.
func (s *Stack) Start(ctx context.Context, name string) error {
	return s.startUnderLock(ctx, name, func(s *Stack, p processSpec) error { return s.ensureReady(ctx, p, discardProgress) })
}

// StartWithoutWaiting is like Start, but waits for readiness only if the process needs further setup. That applies to
// toxiproxy and to a new database.
func (s *Stack) StartWithoutWaiting(ctx context.Context, name string) error {
	return s.startUnderLock(ctx, name, func(s *Stack, p processSpec) error {
		if p.needsPostStart != nil && p.needsPostStart() {
			return s.ensureReady(ctx, p, discardProgress)
		}
		return s.ensureRunning(ctx, p, discardProgress)
	})
}

// startUnderLock locks the stack, rereads topology.yaml, checks the ports of the named process, and calls do to start
// it.
func (s *Stack) startUnderLock(ctx context.Context, name string, do func(*Stack, processSpec) error) error {
	lock, err := s.lock(ctx, discardProgress)
	if err != nil {
		return err
	}
	defer lock.Close()
	if s, err = s.withCurrentTopology(); err != nil {
		return err
	}
	p, err := s.findProcess(name)
	if err != nil {
		return err
	}
	if err := s.installExecutable(); err != nil {
		return err
	}
	if !s.Alive(name) {
		if err := checkPorts(ctx, []processSpec{p}, nil); err != nil {
			return err
		}
	}
	return do(s, p)
}

// ensureReady starts or resumes the process if necessary, waits until it is ready, and runs its postStart hook.
func (s *Stack) ensureReady(ctx context.Context, p processSpec, report ProgressFunc) error {
	note := func(text string) { report(p.name, text) }
	logOffset := fileSize(s.LogFile(p.name))
	if err := s.ensureRunning(ctx, p, report); err != nil {
		return err
	}
	if err := s.waitReady(ctx, p, logOffset, note); err != nil {
		return err
	}
	if p.postStart != nil {
		if err := p.postStart(ctx); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
	}
	note(ProgressReady)
	return nil
}

// ensureRunning starts or resumes the process if necessary, without waiting for readiness.
func (s *Stack) ensureRunning(ctx context.Context, p processSpec, report ProgressFunc) error {
	_, alive, err := process.Find(s.pidFile(p.name))
	switch {
	case s.Paused(p.name): // an unconditional Resume would also end an injected commit stall
		err = process.Resume(ctx, s.pidFile(p.name))
	case err == nil && !alive:
		err = s.spawnProcess(ctx, p, func(text string) { report(p.name, text) })
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	return nil
}

func (s *Stack) spawnProcess(ctx context.Context, p processSpec, note func(string)) error {
	note(ProgressStarting)
	cmd, err := p.prepareCommand(ctx, note)
	if err == nil {
		err = s.saveSettings(p)
	}
	if err != nil {
		return err
	}
	return process.Start(cmd, s.pidFile(p.name), s.LogFile(p.name))
}

// synchronizedProgressFunc wraps a progress callback in a mutex, so that concurrent goroutines can share it.
func synchronizedProgressFunc(report ProgressFunc) ProgressFunc {
	var mu sync.Mutex
	return func(processName, note string) {
		mu.Lock()
		defer mu.Unlock()
		report(processName, note)
	}
}
