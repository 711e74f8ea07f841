// Package experiment is the framework for experiments. An experiment measures one or more worlds (clusters of regions),
// checks assertions about them, and saves the results as a report.Record.
//
//	Experiment ─▶ a command ─▶ Lab: its flags ─▶ World: a fresh one each time ─▶ findings ─▶ report.Record
//
// Guarantees: a fresh world starts empty, is the only world on the machine, and is always deleted afterwards. The
// metadata that a record requires, such as the commit, is collected before any measurement.
//
// Failure handling: a failed assertion is recorded as a result, and the command exits with status 1. A measurement that
// cannot be completed is an error, and saves no results.
package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
)

// Experiment defines an experiment: its command line and the function that runs it.
type Experiment struct {
	Name                 string // name of the subcommand, of its Taskfile task, and of its result files
	Aliases              []string
	Usage                string // one-line summary
	Help                 string // help text that describes the method and the assertions
	Flags                []cli.Flag
	ShortRunFlags        map[string]string // flag values that -short implies
	SupportsRunningWorld bool              // whether the experiment offers the flag -running, which uses the user's running cluster
	// EstimatedDuration and EstimatedShortDuration are the run time on two processors, without and with the flag
	// -short.
	EstimatedDuration, EstimatedShortDuration time.Duration
	Run                                       func(context.Context, *Lab) error

	renewal Renewal
}

// The directories for the results of full runs and of -short runs, relative to the directory given by the flag -root.
const resultsDir, scratchResultsDir = "docs/results", ".pangea/results"

// Command returns the command that runs the experiment.
func (x Experiment) Command() *cli.Command {
	flags := append(slices.Clone(x.Flags),
		&cli.BoolFlag{Name: "short", Usage: "take a minute, to see that all works; figures of speed are shown but not evaluated, and the record is left in " + scratchResultsDir},
		&cli.IntFlag{Name: "seed", Value: 1, Usage: "random seed for keys and values"},
		&cli.StringFlag{Name: "out", Value: resultsDir, Usage: "`DIRECTORY` of the records, below the root; outside of a checkout " + scratchResultsDir},
		&cli.StringFlag{Name: "name", Usage: "what the record is called; one of the same name is replaced", DefaultText: "as the command"},
		program.JSONFlag(),
	)
	if x.SupportsRunningWorld {
		flags = append(flags, &cli.BoolFlag{Name: "running", Usage: "use the running world (or containers) instead of a fresh stack: parts that need another topology.yaml are skipped, claims of speed do not count, and the default seed differs each time; the record is left in " + scratchResultsDir})
	}
	return &cli.Command{
		Name: x.Name, Aliases: x.Aliases, Usage: x.Usage, Description: x.Help, Flags: flags,
		Action: local.WithInitializedStack(x.run),
	}
}

func (x Experiment) run(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	l, err := newLab(ctx, c, s)
	if err != nil {
		return err
	}
	if err := l.applyShortRunFlags(x.ShortRunFlags); err != nil {
		return err
	}
	err = x.Run(ctx, l)
	switch {
	case ctx.Err() != nil && c.Bool("running"):
		return errors.New("interrupted: nothing is recorded of what was under way")
	case ctx.Err() != nil:
		return errors.New("interrupted: nothing is recorded of what was under way, and its stack is deleted")
	}
	return err
}

// AtLeast returns a flag validator that rejects values below minimum.
func AtLeast[T cmp.Ordered](minimum T) func(T) error {
	return func(value T) error {
		if !(value >= minimum) { // the negated comparison also rejects NaN
			return fmt.Errorf("want at least %v", minimum)
		}
		return nil
	}
}

// Between returns a flag validator that accepts the values from low to high, inclusive.
func Between(low, high int) func(int) error {
	return func(value int) error {
		if value < low || value > high {
			return fmt.Errorf("want %d to %d", low, high)
		}
		return nil
	}
}
