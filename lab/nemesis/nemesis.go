// Package nemesis searches for faults that break a guarantee. It runs a real world under a load and faults generated
// from a seed, and has gen/audit compare the clients' responses with the regions' final state.
//
//	seed ─▶ plan: a load, and faults at their times ─▶ a fresh world ─▶ all heals ─▶ gen/audit
//	        └◀─ a smaller plan that still fails ◀─ internal/shrink ◀─ a broken promise
//
// A plan is a scenario of package chaos/script, extended by a line for the load and by steps such as "at 3s world
// remove eu", which do what `pangea world remove eu` does. A failing plan is saved as a file that can be replayed,
// together with the histories and the regions' logs.
//
// Failure handling: a fault that cannot be injected, such as pausing a dead process, is skipped. A region that does not
// serve again after all faults are repaired is a violation.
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
With two regions and witness: {} in topology.yaml the witness gets faults too. Then all faults are repaired, and it
checks that all regions serve again and hold the same state, and that every response is
consistent with that state.

Buyers in every region take units of four stocks, and add more when these run out. No more may be
sold than was added, and no unit may appear or vanish. After a restore of a whole machine nothing is
sold until the region has detected it, or the search has done what pangea stock freeze does. In the
end it releases the frozen units that it can account for, and sells out. With --other nothing is sold.

Watchers follow GET /changes, and move between regions and routers every few seconds. Each must be
notified of every acknowledged write under its prefixes, but for those of a region that loses its disks.

A third of the worlds keep their logs for seconds only, and erase some people meanwhile. Each erasure
has to end, and then no region may have a trace of its person.

A fifth of the worlds have one region, which erases people and whose database is restored. In some
others a region is killed after the faults, and the rest must delete an erased person, a deleted wide
record and expired pinned records without it. In the end expired records must have lost their rows.

If a promise is broken it exits with 1, after it has looked for a shorter sequence that still breaks
it. That is left in a file, which plays it again, with what led to it beside it.

For example: pangea nemesis --duration 10m, or pangea nemesis .pangea/nemesis/seed-17.txt`

// Command returns the command `pangea nemesis`.
func Command() *cli.Command {
	return &cli.Command{
		Name: "nemesis", Usage: "look for faults that break a promise", Description: help, ArgsUsage: "[FILE]",
		Flags: []cli.Flag{
			&cli.Uint64Flag{Name: "seed", Usage: "the seed of the first world; each further world adds 1", DefaultText: "another one each time"},
			&cli.DurationFlag{Name: "duration", Value: 10 * time.Minute, Usage: "how long to keep starting new worlds"},
			&cli.DurationFlag{Name: "shrink", Value: 15 * time.Minute, Usage: "how long to search for a shorter failing sequence"},
			&cli.StringFlag{Name: "tally", Usage: "append a summary of the search to `FILE`", DefaultText: ".pangea/nemesis/hunts.jsonl"},
			&cli.StringSliceFlag{Name: "sum", Usage: "run no search, and add up the summaries in `FILES`"},
			&cli.IntFlag{Name: "ports", Usage: "add `N` to every port, in topology.yaml too: searches with another --root and other ports run side by side"},
			&cli.StringFlag{Name: "other", Usage: "another build of the `PROGRAM` region, to which regions are switched for a while"},
			&cli.BoolFlag{Name: "erase", Usage: "erase people in every world, or with --erase=false in none", DefaultText: "in a third, and in those of one region"},
			&cli.IntFlag{Name: "times", Value: 1, Usage: "play FILE this many times, or until a promise is broken"},
		},
		Action: local.WithInitializedStack(run),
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
		return printTotals(c.Root().Writer, files)
	}
	h := &faultSearch{command: c, stack: s, dir: filepath.Join(c.String("root"), ".pangea", "nemesis"), startedAt: time.Now(), totals: faultSearchTotals{StartedAt: time.Now()}}
	if err := os.MkdirAll(h.dir, 0o755); err != nil {
		return fmt.Errorf("make the folder of findings: %w", err)
	}
	s.PostgresTemplateDir = filepath.Join(h.dir, "..", "template")
	if s.UseTmpfsDisks = os.Getuid() == 0; !s.UseTmpfsDisks {
		h.logf("no disk will be full: that takes a mount, and so root")
	}
	if c.NArg() == 1 {
		return h.replay(ctx, c.Args().First(), c.Int("times"))
	}
	err := h.runSeeds(ctx)
	return errors.Join(err, h.totals.save(context.WithoutCancel(ctx), c))
}

// faultSearch holds the state of one run of `pangea nemesis`, which tries fault plans until one violates a guarantee.
type faultSearch struct {
	command   *cli.Command
	stack     *stack.Stack
	dir       string // the directory for failing plans and their logs
	startedAt time.Time
	totals    faultSearchTotals
}

func (h *faultSearch) logf(format string, args ...any) {
	fmt.Fprintf(h.command.Root().Writer, format+"\n", args...)
}

// runSeeds generates and runs a fault plan for each consecutive random seed, until the time is up or a guarantee is
// violated.
func (h *faultSearch) runSeeds(ctx context.Context) error {
	seed := h.command.Uint64("seed")
	if !h.command.IsSet("seed") {
		seed = uint64(h.startedAt.UnixMilli())
	}
	for ; time.Since(h.startedAt) < h.command.Duration("duration"); seed++ {
		p := planForSeed(seed, h.stack.Topology(), h.command.String("other"))
		if h.shouldAddErasures(p) {
			p = p.withErasures()
		}
		o, err := h.runPlan(ctx, p, fmt.Sprintf("seed-%d", seed))
		if ctx.Err() != nil {
			return errors.New("interrupted: nothing is known of the last world")
		}
		if err != nil {
			return fmt.Errorf("seed %d: %w", seed, err)
		}
		h.totals.add(p, o)
		h.logf("seed %d  %s", seed, o)
		if o.violatedGuarantee != "" {
			return errors.Join(h.shrink(ctx, p, o), fmt.Errorf("a promise is broken: %s", o.violatedGuarantee))
		}
	}
	h.logf("nothing was broken in %d worlds", h.totals.PlansRun)
	return nil
}

// shouldAddErasures reports whether to add erasures of personal data to the plan p. The flag -erase overrides the choice by seed.
func (h *faultSearch) shouldAddErasures(p faultPlan) bool {
	if h.command.IsSet("erase") {
		return h.command.Bool("erase")
	}
	return (p.load.seed%3 == 0 || p.load.singleRegion) && h.command.String("other") == ""
}

// replay runs the plan in the file at path the given number of times, or until a guarantee is broken.
func (h *faultSearch) replay(ctx context.Context, path string, times int) error {
	text, err := textfile.Read(path)
	if err != nil {
		return fmt.Errorf("read the plan: %w", err)
	}
	p, err := parsePlan(path, string(text), h.stack)
	if err != nil {
		return err
	}
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) + "-again"
	for i := range times {
		o, err := h.runPlan(ctx, p, name)
		if err != nil {
			return err
		}
		h.logf("%d of %d  %s", i+1, times, o)
		if o.violatedGuarantee != "" {
			return errors.New("a promise is broken: " + o.violatedGuarantee)
		}
	}
	return nil
}
