package script

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pangea-db/pangea/chaos"
)

// healTimeout bounds the healing of faults after a scenario. It is long because a region may have to catch up.
const healTimeout = 5 * time.Minute

// ErrProcessNotRecovered means that a process did not become ready again after a scenario.
var ErrProcessNotRecovered = errors.New("a part does not serve again")

// Play runs the steps in order, with their times divided by speed, and prints each to out. It always heals the injected
// faults before it returns. Cancellation of ctx is reported as an error.
func (s *Scenario) Play(ctx context.Context, out io.Writer, speed float64) (err error) {
	if speed <= 0 {
		return &chaos.UsageError{Text: fmt.Sprintf("a speed of %v: it must be above 0, 2 is twice as fast", speed)}
	}
	show := newProgressDisplay(out, s, speed)
	var faults []chaos.Fault
	defer func() {
		show.clear()
		s.EndedAt = time.Now()
		err = errors.Join(err, healAll(context.WithoutCancel(ctx), out, faults))
	}()
	for i, step := range s.Steps {
		if err := show.waitForStep(ctx, i); err != nil {
			return fmt.Errorf("interrupted before %q", step.Command)
		}
		if step.action.Fault != nil {
			faults = append(faults, *step.action.Fault) // remember the fault for healing before injecting it: a failed injection may be partly in effect
		}
		err := step.action.Do(ctx)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("interrupted at %q", step.Command)
		case err != nil && s.ContinueOnError:
			fmt.Fprintf(out, "left out: %s: %v\n", step.Command, err)
		case err != nil:
			return fmt.Errorf("%s: %s: %w", step.fileAndLine, step.Command, err)
		default:
			s.Steps[i].Succeeded = true
			show.printStep(i)
		}
	}
	return nil
}

// healAll heals faults in reverse order. It restarts processes last, because a starting region needs working links to
// its peers.
func healAll(ctx context.Context, out io.Writer, faults []chaos.Fault) error {
	ctx, cancel := context.WithTimeout(ctx, healTimeout)
	defer cancel()
	var failed []error
	for _, slow := range []bool{false, true} {
		for _, f := range slices.Backward(faults) {
			if f.HealWaitsForReady != slow {
				continue
			}
			err := f.Heal(ctx)
			if err != nil && f.HealWaitsForReady {
				err = fmt.Errorf("%w: %w", ErrProcessNotRecovered, err)
			}
			if err != nil {
				failed = append(failed, fmt.Errorf("repair it with `pangea chaos %s`: %w", f.HealCommand, err))
			}
		}
	}
	if len(failed) == 0 && len(faults) > 0 {
		fmt.Fprintln(out, "all faults of the scenario are healed")
	}
	return errors.Join(failed...)
}
