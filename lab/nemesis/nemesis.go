// Package nemesis hunts for broken promises: it does to a world what a seed says, and has the judge of all
// experiments compare what clients were told with what the regions hold.
//
//	seed ─▶ plan: a load, and faults at their times ─▶ a fresh world ─▶ all heals ─▶ gen/audit
//	        └◀─ a smaller plan that still fails ◀─ internal/shrink ◀─ a broken promise
//
// A plan is a scenario of package chaos/script with a line more, for the load, and steps such as "at 3s world remove eu",
// which do what `pangea world remove eu` does. What was found is left as such a file, which plays it again, with the
// histories and the logs of the regions beside it.
//
// Failure handling: a fault that cannot happen, such as one to a dead process, is left out. A region that does not serve
// again after all faults were mended is a finding.
package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/textfile"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
)

const help = `Starts fresh worlds below .pangea/bench, one after the other (yours must be down; its data
stays). In each, clients write all classes of data, delete records, let some expire every second, and send atomic
batches with and without names, while regions are killed, suspended, cut off, restored and lost, or
leave the world and come back, as a seed says.
With two regions and witness: {} in topology.yaml the witness suffers too. Then all is mended, and it
looks whether everyone serves again, whether all regions hold the same, and whether that and every
answer agree.

Buyers in every region take pieces of four stocks, and add more when these run out. No more may be
sold than was added, and no piece may appear or vanish. After a restore of a whole machine nothing is
sold until the region has had a sign of it, or the hunt has done what pangea stock freeze does. In the
end it releases the frozen pieces that it can account for, and sells out. With --other nothing is sold.

Watchers follow GET /changes, and move between regions and routers every few seconds. Each must be
told of every acknowledged write under its prefixes, but for those of a region that loses its disks.

A third of the worlds keep their logs for seconds only, and erase some people meanwhile. Each erasure
has to end, and then no region may have a trace of its person.

A fifth of the worlds have one region, which erases people and whose database is restored. In some
others a region is killed after the faults, and the rest must delete an erased person, a deleted wide
record and expired pinned records without it. In the end expired records must have lost their rows.

If a promise is broken it exits with 1, after it has looked for a shorter sequence that still breaks
it. That is left in a file, which plays it again, with what led to it beside it.

For example: pangea nemesis --duration 10m, or pangea nemesis .pangea/nemesis/seed-17.txt`

// Command is the hunt.
func Command() *cli.Command {
	return &cli.Command{
		Name: "nemesis", Usage: "look for faults that break a promise", Description: help, ArgsUsage: "[FILE]",
		Flags: []cli.Flag{
			&cli.Uint64Flag{Name: "seed", Usage: "of the first world; the next has the next", DefaultText: "another one each time"},
			&cli.DurationFlag{Name: "duration", Value: 10 * time.Minute, Usage: "begin worlds for so long"},
			&cli.DurationFlag{Name: "shrink", Value: 15 * time.Minute, Usage: "look for a shorter sequence for so long"},
			&cli.StringFlag{Name: "tally", Usage: "add what was done to `FILE`", DefaultText: ".pangea/nemesis/hunts.jsonl"},
			&cli.StringSliceFlag{Name: "sum", Usage: "hunt nothing, and add up such `FILES`"},
			&cli.IntFlag{Name: "ports", Usage: "add `N` to every port, in topology.yaml too: hunts with another --root and other ports run side by side"},
			&cli.StringFlag{Name: "other", Usage: "another build of the `PROGRAM` region, to which regions are upgraded and put back"},
			&cli.BoolFlag{Name: "erase", Usage: "erase people in every world, or with --erase=false in none", DefaultText: "in a third, and in those of one region"},
			&cli.IntFlag{Name: "times", Value: 1, Usage: "play FILE so often, or until a promise is broken"},
		},
		Action: local.Founding(run),
	}
}

func run(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if c.NArg() > 1 {
		return fmt.Errorf("nemesis plays one file, and got %q too", c.Args().Get(1))
	}
	if other := c.String("other"); other != "" {
		if c.Bool("erase") {
			return errors.New("leave out --erase or --other: an older build cannot erase")
		}
		if _, err := exec.LookPath(other); err != nil {
			return fmt.Errorf("other: %w", err)
		}
	}
	if files := c.StringSlice("sum"); len(files) > 0 {
		return sum(c.Root().Writer, files)
	}
	h := &hunt{command: c, stack: s, dir: filepath.Join(c.String("root"), ".pangea", "nemesis"), begun: time.Now(), tally: tally{Begun: time.Now()}}
	if err := os.MkdirAll(h.dir, 0o755); err != nil {
		return fmt.Errorf("make the folder of findings: %w", err)
	}
	s.Template = filepath.Join(h.dir, "..", "template")
	if s.SmallDisks = os.Getuid() == 0; !s.SmallDisks {
		h.say("no disk will be full: that takes a mount, and so root")
	}
	if c.NArg() == 1 {
		return h.replay(ctx, c.Args().First(), c.Int("times"))
	}
	err := h.worlds(ctx)
	return errors.Join(err, h.tally.save(context.WithoutCancel(ctx), c))
}

// hunt is one run of the command.
type hunt struct {
	command *cli.Command
	stack   *stack.Stack
	dir     string // of what is found
	begun   time.Time
	tally   tally
}

func (h *hunt) say(format string, args ...any) {
	fmt.Fprintf(h.command.Root().Writer, format+"\n", args...)
}

// worlds plays the plans of one seed after the other.
func (h *hunt) worlds(ctx context.Context) error {
	seed := h.command.Uint64("seed")
	if !h.command.IsSet("seed") {
		seed = uint64(h.begun.UnixMilli())
	}
	for ; time.Since(h.begun) < h.command.Duration("duration"); seed++ {
		p := draw(seed, h.stack.Topology(), h.command.String("other"))
		if h.erases(p) {
			p = p.withErasures()
		}
		o, err := h.play(ctx, p, fmt.Sprintf("seed-%d", seed))
		if ctx.Err() != nil {
			return errors.New("interrupted: nothing is known of the last world")
		}
		if err != nil {
			return fmt.Errorf("seed %d: %w", seed, err)
		}
		h.tally.add(p, o)
		h.say("seed %d  %s", seed, o)
		if o.broken != "" {
			return errors.Join(h.shrink(ctx, p, o), fmt.Errorf("a promise is broken: %s", o.broken))
		}
	}
	h.say("nothing was broken in %d worlds", h.tally.Worlds)
	return nil
}

// erases reports whether people are erased in the world of a plan.
func (h *hunt) erases(p plan) bool {
	if h.command.IsSet("erase") {
		return h.command.Bool("erase")
	}
	return (p.load.seed%3 == 0 || p.load.alone) && h.command.String("other") == ""
}

// replay plays a file.
func (h *hunt) replay(ctx context.Context, path string, times int) error {
	text, err := textfile.Read(path)
	if err != nil {
		return fmt.Errorf("read the plan: %w", err)
	}
	p, err := parse(path, string(text), h.stack)
	if err != nil {
		return err
	}
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) + "-again"
	for i := range times {
		o, err := h.play(ctx, p, name)
		if err != nil {
			return err
		}
		h.say("%d of %d  %s", i+1, times, o)
		if o.broken != "" {
			return errors.New("a promise is broken: " + o.broken)
		}
	}
	return nil
}
