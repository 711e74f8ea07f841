package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
)

// stopWithin bounds the wait for one part to stop before it is killed.
const stopWithin = 20 * time.Second

// The notes of every part that Down ends.
const (
	Stopping = "stopping"
	Stopped  = "stopped"
)

// Down stops every part, so that nothing has to be recovered. One that does not
// stop in time is killed.
func (s *Stack) Down(ctx context.Context, report Report) error {
	lock, err := s.lock(ctx, report)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := s.lower(ctx, oneAtATime(report)); err != nil {
		return err
	}
	for _, region := range s.topo.Names() { // as toxiproxy forgets what was done to the links
		if err := s.Unskew(region); err != nil {
			return err
		}
	}
	return os.RemoveAll(s.state("builds")) // of Swap
}

func (s *Stack) lower(ctx context.Context, report Report) error {
	for _, region := range s.topo.Names() { // which could not finish what it writes
		if err := s.Unstall(ctx, region); err != nil {
			return err
		}
	}
	pids, err := s.Pids()
	if err != nil {
		return err
	}
	if err := s.endAll(ctx, s.abandoned(pids), report); err != nil {
		return err
	}
	for _, row := range slices.Backward(s.rows) {
		if err := together(ctx, row, func(ctx context.Context, p part) error { return s.end(ctx, p.name, report) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *Stack) end(ctx context.Context, name string, report Report) error {
	waiting, cancel := context.WithTimeout(ctx, stopWithin)
	defer cancel()
	signal := syscall.SIGTERM
	if strings.HasPrefix(name, "postgres-") {
		signal = postgres.StopSignal
	}
	report(name, Stopping)
	err := process.Stop(waiting, s.pidFile(name), signal)
	if waiting.Err() != nil && ctx.Err() == nil {
		report(name, fmt.Sprintf("killed: it did not stop within %v", stopWithin))
		err = s.kill(name)
	}
	if err != nil {
		return fmt.Errorf("stop %s: %w", name, err)
	}
	report(name, Stopped)
	if err := os.Remove(s.pidFile(name)); err != nil && !errors.Is(err, os.ErrNotExist) { // one that stays says that the part died
		return fmt.Errorf("remove pid file: %w", err)
	}
	return nil
}

// Clean is Down, and deletes all data and logs, and what Secure has begun. The built programs, and what a hunt has found, stay.
func (s *Stack) Clean(ctx context.Context, report Report) error {
	lock, err := s.lock(ctx, report)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := s.lower(ctx, oneAtATime(report)); err != nil {
		return err
	}
	if err := s.cleanFresh(ctx, report); err != nil {
		return err
	}
	if err := s.removeState(); err != nil {
		return err
	}
	return s.forgetTrust()
}

// removeState deletes all below .pangea but the programs and the lock, which is held.
func (s *Stack) removeState() error {
	for _, r := range s.topo.Regions {
		if err := s.removeData(r); err != nil {
			return err
		}
	}
	if err := s.unmountDisks(context.Background()); err != nil {
		return err
	}
	if err := postgres.Unplace(s.state("postgres")); err != nil {
		return err
	}
	entries, err := os.ReadDir(s.state())
	if err != nil {
		return fmt.Errorf("list state: %w", err)
	}
	for _, e := range entries {
		if e.Name() == "bin" || e.Name() == "lock" || e.Name() == "nemesis" {
			continue
		}
		if err := os.RemoveAll(s.state(e.Name())); err != nil {
			return fmt.Errorf("remove %s: %w", e.Name(), err)
		}
	}
	return nil
}
