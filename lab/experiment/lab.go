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

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// Lab is what an experiment works with: the flags of its command, worlds to measure, and a place
// for what it finds.
type Lab struct {
	*cli.Command
	stack   *stack.Stack // whose programs and ports the fresh ones use
	found   io.Writer    // of the record with -json; all else goes to Out
	out     io.Writer    // nil for that of the command
	begun   time.Time
	machine gen.Machine
	again   string // the command that makes the record again
}

// newLab finds what a record needs, which must not be missing after hours.
func newLab(ctx context.Context, c *cli.Command, s *stack.Stack) (*Lab, error) {
	l := &Lab{Command: c, stack: s, found: c.Root().Writer, begun: time.Now(), machine: gen.ThisMachine()}
	c.Root().Writer = program.Notes(c)
	if c.Bool("running") && !c.IsSet("seed") { // what runs may hold the keys of an earlier time
		if err := c.Set("seed", fmt.Sprint(l.begun.UnixMilli())); err != nil {
			return nil, err
		}
	}
	l.again = strings.Join(append([]string{"pangea exp", c.Name}, given(c, "json")...), " ")
	l.machine.Commit = cmp.Or(Commit(ctx, c.String("root")), l.machine.Commit)
	if l.machine.Commit == "" {
		return nil, errors.New("the commit is unknown, and a record needs it: build pangea in a checkout, with git")
	}
	return l, report.WriteIndex(directory(c))
}

// Open is a lab for a command that leaves no record. It tells out how far it is.
func Open(c *cli.Command, s *stack.Stack, out io.Writer) *Lab {
	return &Lab{Command: c, stack: s, out: out}
}

// Program is one of Pangea's programs, to be run beside a world.
func (l *Lab) Program(ctx context.Context, name string, args ...string) (*exec.Cmd, error) {
	return l.stack.Program(ctx, name, args...)
}

// shorten gives flags their values for -short, but those that the caller has given.
func (l *Lab) shorten(values map[string]string) error {
	for name, value := range values {
		if l.Bool("short") && !l.IsSet(name) {
			if err := l.Set(name, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// SmallDisks gives the databases of fresh worlds disks that can be filled, where the system permits that.
func (l *Lab) SmallDisks() { l.stack.SmallDisks = true }

// AllProcessors lets the programs of fresh worlds use all processors.
func (l *Lab) AllProcessors() { l.stack.AllProcessors = true }

// Base is the world of topology.yaml.
func (l *Lab) Base() *topology.Topology { return l.stack.Topology() }

// Seed is what keys and values follow from.
func (l *Lab) Seed() uint64 { return uint64(l.Int("seed")) }

// Out is where the experiment tells how far it is.
func (l *Lab) Out() io.Writer { return cmp.Or(l.out, l.Root().Writer) }

// Say tells a line of that.
func (l *Lab) Say(format string, args ...any) { fmt.Fprintf(l.Out(), format+"\n", args...) }

// Record leaves what an experiment found, and fails if a claim of it is broken. Claims of
// speed are of a fresh world, which has the machine to itself.
func (l *Lab) Record(r *report.Record) error {
	if len(r.Claims) == 0 {
		return errors.New("nothing was measured: every part of this experiment needs another topology.yaml; leave out -running")
	}
	r.Name = cmp.Or(l.String("name"), r.Name, l.Name)
	r.Command, r.Seed, r.Machine = l.again, l.Seed(), l.machine
	r.Started, r.Elapsed = l.begun, time.Since(l.begun)
	if r.Network.RTT == nil { // the experiment had no distances of its own
		r.Network = report.NetworkOf(l.Base())
	}
	l.begun = time.Now() // of the next record, if there is one
	if err := r.Write(directory(l.Command)); err != nil {
		return err
	}
	r.Print(l.Out())
	if l.Bool("json") {
		if err := json.NewEncoder(l.found).Encode(r); err != nil {
			return err
		}
	}
	l.Say("recorded in %s", filepath.Join(directory(l.Command), r.Name+".md"))
	if l.Bool("running") && r.Sound() && r.Err() != nil {
		l.Say("%d claims of speed do not hold: with -running they do not count", len(r.Broken()))
		return nil
	}
	return r.Err()
}

// given are the flags that a command was called with, and their values.
func given(c *cli.Command, except ...string) (flags []string) {
	for _, f := range c.Flags {
		name := f.Names()[0]
		if !f.IsSet() || slices.Contains(except, name) {
			continue
		}
		flags = append(flags, "-"+name)
		if value := c.Value(name); value != true {
			// A list is written as one value, with commas.
			flags = append(flags, strings.ReplaceAll(strings.Trim(fmt.Sprint(value), "[]"), " ", ","))
		}
	}
	return flags
}

// directory is where a command leaves its records.
func directory(c *cli.Command) string {
	dir := c.String("out")
	_, err := os.Stat(below(c, recordsIn)) // which a checkout has
	if (c.Bool("short") || c.Bool("running") || err != nil) && !c.IsSet("out") {
		dir = shortIn
	}
	return below(c, dir)
}

// below is a path that is relative to the root.
func below(c *cli.Command, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(c.String("root"), path)
}

// Commit is that of the checkout, "+" if anything was changed in it but the records that
// experiments leave there.
func Commit(ctx context.Context, root string) string {
	id, err := exec.CommandContext(ctx, "git", "-C", root, "rev-parse", "HEAD").Output()
	if err != nil {
		return "" // no checkout, or no git
	}
	changes, err := exec.CommandContext(ctx, "git", "-C", root, "status", "--porcelain", "--", ".", ":(exclude)docs/results", ":(exclude)docs/ledger.md").Output()
	if err != nil || len(changes) > 0 {
		return strings.TrimSpace(string(id)) + "+"
	}
	return strings.TrimSpace(string(id))
}
