package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/local/stack"
)

// membershipCommandPrefix is the prefix of plan steps that change the membership, such as "world add eu". They mirror the
// subcommands of `pangea world`.
const membershipCommandPrefix = "world "

// asNoOp returns a step without effect that has the same time as s.
func (s planStep) asNoOp() planStep {
	words := strings.Fields(s.command)
	return planStep{s.at, fmt.Sprintf("await %s ready -within 1ms", words[len(words)-1])}
}

// membershipChanger runs a plan's membership changes concurrently with its faults. If a fault has stopped a process
// that a change needs, the change is retried until the process is back.
type membershipChanger struct {
	world          *experiment.World
	steps          []planStep
	attemptedSteps []script.Step // the attempted changes, and whether each succeeded
}

// splitMembershipChanges separates the plan's membership changes from its faults. The script runner heals all faults
// after its last step, so the faults are padded with a no-op step to last until the final change.
func (p faultPlan) splitMembershipChanges() (changes []planStep, faults faultPlan) {
	faults = p
	faults.steps = nil
	for _, s := range p.steps {
		if strings.HasPrefix(s.command, membershipCommandPrefix) {
			changes = append(changes, s)
		} else {
			faults.steps = append(faults.steps, s)
		}
	}
	if n := len(changes); n > 0 {
		faults.steps = append(faults.steps, changes[n-1].asNoOp())
		faults.sort()
	}
	return changes, faults
}

// parseMembershipChange parses a line such as "at 3s world add eu". The boolean result reports whether the line is a membership
// change, even a malformed one.
func parseMembershipChange(line string, regions []string) (s planStep, is bool, err error) {
	line, _, _ = strings.Cut(line, "#")
	words := strings.Fields(line)
	if len(words) < 3 || words[0] != "at" || words[2]+" " != membershipCommandPrefix {
		return s, false, nil
	}
	s.command = strings.Join(words[2:], " ")
	if s.at, err = time.ParseDuration(words[1]); err != nil {
		return s, true, err
	}
	verbs := []string{"add", "remove", "replace", "recover"}
	if len(words) != 5 || !slices.Contains(verbs, words[3]) || !slices.Contains(regions, words[4]) {
		return s, true, fmt.Errorf("%q: write world, one of %v, and one of %v", s.command, verbs, regions)
	}
	return s, true, nil
}

// start runs the membership changes in the background. The returned function waits for them and then heals all faults,
// including those that could not be healed while their region was removed.
func (m *membershipChanger) start(ctx context.Context) (end func() error) {
	ended, begun := make(chan struct{}), time.Now()
	go func() {
		defer close(ended)
		for _, s := range m.steps {
			if chaos.Sleep(ctx, s.at-time.Since(begun)) != nil {
				return
			}
			err := m.applyChange(ctx, strings.Fields(s.command)[1:])
			if err != nil {
				fmt.Fprintf(m.world.Out(), "left out: %s: %v\n", s.command, err)
			} else {
				fmt.Fprintf(m.world.Out(), "%.1fs  %s: done\n", time.Since(begun).Seconds(), s.command)
			}
			m.attemptedSteps = append(m.attemptedSteps, script.Step{Command: s.command, Succeeded: err == nil})
		}
	}()
	return func() error {
		<-ended
		heal, err := m.world.Chaos().Heal(nil)
		if err == nil {
			err = heal.Do(ctx)
		}
		return errors.Join(err, m.applyTopology(ctx, nil))
	}
}

// applyChange performs the `pangea world` subcommand given by words.
func (m *membershipChanger) applyChange(ctx context.Context, words []string) error {
	name := words[1]
	runs := m.world.Processes.Alive("region-" + name)
	remove := func(root string) error { return stack.RemoveRegion(root, name) }
	add := func(root string) error { return stack.AddRegion(root, name) }
	switch verb := words[0]; {
	case verb == "add":
		return m.applyTopology(ctx, add)
	case runs == (verb == "recover"):
		return fmt.Errorf("%s runs: %v", name, runs)
	case verb == "recover":
		return m.applyTopology(ctx, func(root string) error { return stack.ForceRemoveRegions(root, []string{name}) })
	case slices.ContainsFunc(m.world.Topology.RegionNames(), func(other string) bool { return !m.world.Processes.Alive("region-" + other) }):
		return errors.New("a region does not run") // a stopped region would miss the last log entries of the region being removed
	case verb == "remove":
		return m.decommission(ctx, remove, add)
	}
	if err := m.decommission(ctx, remove, add); err != nil {
		return err
	}
	return m.applyTopology(ctx, func(root string) error {
		if err := add(root); err != nil {
			return err
		}
		s, err := stack.Open(root)
		if err != nil {
			return err
		}
		return s.Destroy(ctx, name)
	})
}

// decommission removes a region gracefully. If the region exits before its peers have all of its log, the region is added
// back.
func (m *membershipChanger) decommission(ctx context.Context, remove, add func(root string) error) error {
	err := m.applyTopology(ctx, remove)
	if errors.Is(err, stack.ErrDecommissionIncomplete) {
		err = errors.Join(err, m.applyTopology(ctx, add))
	}
	return err
}

const (
	// changeTimeout limits a membership change with all its retries. attemptTimeout limits one attempt, because an
	// attempt holds the lock on the cluster's processes.
	changeTimeout, attemptTimeout = 4 * time.Minute, 40 * time.Second
)

// applyTopology edits topology.yaml by calling change, and applies the file to the running world. It retries while
// faults prevent that.
func (m *membershipChanger) applyTopology(ctx context.Context, change func(root string) error) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	for changed := change == nil; ; {
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := m.world.ChangeTopology(attempt, func(root string) error {
			if changed {
				return nil
			}
			err := change(root)
			changed = err == nil
			return err
		})
		cancel()
		if err == nil || !changed || errors.Is(err, stack.ErrDecommissionIncomplete) {
			return err
		}
		if chaos.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}
