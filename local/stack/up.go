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

// Report is told what a part is doing. Calls do not overlap.
type Report func(part, note string)

func silent(string, string) {}

// The notes of every part: the first, and the last when it serves.
const (
	Starting = "starting"
	Ready    = "ready"
)

// Up starts every part that does not run, restarts those that topology.yaml has changed for, and
// returns when all are ready. It names the parts that it started.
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

// raise brings the parts of a row up, all at once but for those that have to be restarted for the changed topology.yaml:
// that happens one after the other, so that the others serve meanwhile.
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

// prepare returns the parts to start, and how topology.yaml has changed for those that run. It ends these only if
// another part needs an address of theirs, or TLS comes or goes at once, and nothing unless the ports of all are free.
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
	if alone { // one after the other, each would wait for its peers in vain
		maps.DeleteFunc(changes, func(_ string, c change) bool { return c.restart })
	}
	if alone || inEachOthersWay(ctx, parts, pids) {
		slices.Reverse(outdated) // the last that was started ends first
		err = s.endAll(ctx, outdated, report)
	}
	return parts, changes, err
}

// Start brings up one part, unless it runs, and returns when it is ready. A paused one goes on.
func (s *Stack) Start(ctx context.Context, name string) error {
	return s.alone(ctx, name, func(s *Stack, p part) error { return s.bring(ctx, p, silent) })
}

// Launch is Start, and returns once the part's process runs. toxiproxy has no links before it is ready, and
// a new database no role for reports, so these are waited for.
func (s *Stack) Launch(ctx context.Context, name string) error {
	return s.alone(ctx, name, func(s *Stack, p part) error {
		if p.awaited != nil && p.awaited() {
			return s.bring(ctx, p, silent)
		}
		return s.run(ctx, p, silent)
	})
}

// alone starts one part by do, while no other command changes the stack.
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

// together does something to all parts of a row at once. The first that fails ends the others' ctx.
func together(ctx context.Context, row []part, do func(context.Context, part) error) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, p := range row {
		g.Go(func() error { return do(ctx, p) })
	}
	return g.Wait()
}

// bring starts the part unless it is alive, and returns when it is ready. A paused one goes on.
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

// run is bring without the wait.
func (s *Stack) run(ctx context.Context, p part, report Report) error {
	_, alive, err := process.Find(s.pidFile(p.name))
	switch {
	case s.Paused(p.name): // else a child that stands still is stalled, and not paused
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

// oneAtATime lets parts that start together share one Report.
func oneAtATime(report Report) Report {
	var mu sync.Mutex
	return func(part, note string) {
		mu.Lock()
		defer mu.Unlock()
		report(part, note)
	}
}
