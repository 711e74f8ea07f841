package experiment

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// Lab is the environment of a running experiment. It provides the command's flags, starts worlds, and saves results.
type Lab struct {
	*cli.Command
	stack       *stack.Stack // the user's local installation; temporary clusters reuse its binaries and ports
	jsonOut     io.Writer    // receives the results as JSON if the flag -json is set
	out         io.Writer    // progress output; nil selects the command's writer
	startedAt   time.Time
	machine     gen.Machine
	speed       report.MachineSpeed
	commandLine string // command line that repeats this run
}

// newLab returns a Lab for the command c. It collects required metadata, such as the Git commit, now, so that missing
// metadata fails the run early.
func newLab(ctx context.Context, c *cli.Command, s *stack.Stack) (*Lab, error) {
	l := &Lab{Command: c, stack: s, jsonOut: c.Root().Writer, startedAt: time.Now(), machine: gen.ThisMachine()}
	c.Root().Writer = program.ProgressWriter(c)
	if c.Bool("running") && !c.IsSet("seed") { // a new seed avoids the keys that earlier runs left in the running world
		if err := c.Set("seed", fmt.Sprint(l.startedAt.UnixMilli())); err != nil {
			return nil, err
		}
	}
	l.commandLine = strings.Join(append([]string{"pangea exp", c.Name}, explicitFlags(c, "json")...), " ")
	l.machine.Commit = measuredCommit(ctx, c.String("root"), l.machine.Commit)
	if l.machine.Commit == "" {
		return nil, errors.New("the commit is unknown, and a record needs it: build pangea in a checkout, with git")
	}
	var err error
	if l.speed, err = measureMachineSpeed(resolvePath(c, ".pangea")); err != nil {
		return nil, fmt.Errorf("measure the speed of the machine: %w", err)
	}
	return l, report.WriteIndex(outputDir(c))
}

// Open returns a Lab for a command that starts clusters but saves no result record. Progress is printed to out.
func Open(c *cli.Command, s *stack.Stack, out io.Writer) *Lab {
	return &Lab{Command: c, stack: s, out: out}
}

// ProgramCommand returns a command that runs the named Pangea program with args.
func (l *Lab) ProgramCommand(ctx context.Context, name string, args ...string) (*exec.Cmd, error) {
	return l.stack.ProgramCommand(ctx, name, args...)
}

// applyShortRunFlags sets flags to the given values if -short is set. Flags that the user set explicitly are unchanged.
func (l *Lab) applyShortRunFlags(values map[string]string) error {
	for name, value := range values {
		if l.Bool("short") && !l.IsSet(name) {
			if err := l.Set(name, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// UseSmallDisks puts the databases of clusters started later on small disks, so that fault injection can fill them. It
// has no effect if the system does not permit such disks.
func (l *Lab) UseSmallDisks() { l.stack.UseTmpfsDisks = true }

// UseAllProcessors lets the processes of clusters started later use all processors.
func (l *Lab) UseAllProcessors() { l.stack.UseAllCPUs = true }

// SetGCPercent sets the GOGC of the processes of each fresh stack that starts afterwards.
func (l *Lab) SetGCPercent(percent int) { l.stack.GCPercent = percent }

// BaseTopology returns the topology from the user's topology.yaml.
func (l *Lab) BaseTopology() *topology.Topology { return l.stack.Topology() }

// Seed returns the random seed for keys and values.
func (l *Lab) Seed() uint64 { return uint64(l.Int("seed")) }

// Out returns the writer for progress messages.
func (l *Lab) Out() io.Writer { return cmp.Or(l.out, l.Root().Writer) }

// Logf prints one line of progress to Out.
func (l *Lab) Logf(format string, args ...any) { fmt.Fprintf(l.Out(), format+"\n", args...) }

// SaveRecord adds the run's metadata to the result record r, saves and prints it, and returns an error if an assertion
// failed. With the flag -running it ignores timing-dependent assertions, because they assume an otherwise idle machine.
// With the flag -short it does not evaluate speed targets.
func (l *Lab) SaveRecord(r *report.Record) error {
	if len(r.Assertions) == 0 {
		return errors.New("nothing was measured: every part of this experiment needs another topology.yaml; leave out -running")
	}
	for i, c := range r.Assertions {
		r.Assertions[i].NotEvaluated = c.SpeedTarget && l.Bool("short")
	}
	r.Name = cmp.Or(l.String("name"), r.Name, l.Name)
	r.Command, r.Seed, r.Machine, r.MachineSpeed = l.commandLine, l.Seed(), l.machine, l.speed
	r.Started, r.Elapsed = l.startedAt, time.Since(l.startedAt)
	if r.Network.RTT == nil { // the experiment did not override the latencies
		r.Network = report.NetworkOf(l.BaseTopology())
	}
	l.startedAt = time.Now() // restart the timer for the experiment's next result record
	if err := r.Write(outputDir(l.Command)); err != nil {
		return err
	}
	r.Print(l.Out())
	if l.Bool("json") {
		if err := json.NewEncoder(l.jsonOut).Encode(r); err != nil {
			return err
		}
	}
	l.Logf("recorded in %s", filepath.Join(outputDir(l.Command), r.Name+".md"))
	if l.Bool("running") && r.PassedIgnoringTiming() && r.Err() != nil {
		l.Logf("%d claims of speed do not hold: with -running they do not count", len(r.FailedAssertions()))
		return nil
	}
	return r.Err()
}

// explicitFlags returns the flags that were set on c as command-line arguments, omitting those named in except.
func explicitFlags(c *cli.Command, except ...string) (flags []string) {
	for _, f := range c.Flags {
		name := f.Names()[0]
		if !f.IsSet() || slices.Contains(except, name) {
			continue
		}
		flags = append(flags, "-"+name)
		if value := c.Value(name); value != true {
			// Format a list as a single comma-separated value.
			flags = append(flags, strings.ReplaceAll(strings.Trim(fmt.Sprint(value), "[]"), " ", ","))
		}
	}
	return flags
}

// outputDir returns the directory in which the command c saves its results.
func outputDir(c *cli.Command) string {
	dir := c.String("out")
	_, err := os.Stat(resolvePath(c, resultsDir)) // the results directory is missing outside a source checkout
	if (c.Bool("short") || c.Bool("running") || err != nil) && !c.IsSet("out") {
		dir = scratchResultsDir
	}
	return resolvePath(c, dir)
}

// resolvePath resolves a relative path against the flag -root.
func resolvePath(c *cli.Command, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(c.String("root"), path)
}
