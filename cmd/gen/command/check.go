package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/check"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/program"
)

const checkHelp = `Compares what the regions hold with what the clients of runs were told, and exits with
1 if anything contradicts that.

RUN is the folder of a recorded run (gen run -record), or its history. Once the regions
are equal, each operation of it is judged: no acknowledged increment, tag or value lost,
none doubled, none back that was removed; own writes read, no read back in time, no effect
before its cause, handles linearizable, and the books of the regions balanced. For each of
these it says how many operations it rests on, and shows the first that contradict it.
Handles with too many operations at once may stay undecided: it says so, and exits with 1
too. "gen self-test" shows that it finds what it is to find.

Of a record that was deleted, exactly what its class keeps must be left. One with an end must
be there until then, or until the later end that it got in time, and gone afterwards. That
rests on the clocks: -skew says by how much the regions' time may have differed from gen's.

A region that lost its disks meanwhile (chaos destroy) has lost what only it had stored.
X-Ack: local permits that: such writes are counted, and the age of the oldest is shown.

RUN may also be results of runs that were not recorded; without any, all results in -out.
Of these it knows the sums of the counters: each must lie in [acknowledged, acknowledged +
unanswered], lower by the decrements left unanswered, and be the same everywhere. Runs
of one seed (or -prefix) on one stack share their keys: a value above its interval
may mean that the result of another run is missing here, one below it that the
stack was cleaned since.

Examples:
   gen check /tmp/run
   gen check
   gen check .pangea/gen/run-1-20260102T030405.000.json`

func checkCommand() *cli.Command {
	return &cli.Command{
		Name:        "check",
		Usage:       "compare what the regions hold with what the clients of runs were told",
		Description: checkHelp,
		ArgsUsage:   "[RUN…]",
		Flags: []cli.Flag{
			&cli.DurationFlag{Name: "wait", Value: 15 * time.Second, Usage: "how long the regions may take to become equal, and right"},
			&cli.DurationFlag{Name: "skew", Value: audit.UsualSkew, Usage: "how wrong the time may have been by which a region ends records"},
			&cli.IntFlag{Name: "concurrency", Value: 16, Usage: "keys read at once"},
			&cli.StringSliceFlag{Name: "target", Usage: "base URL to read from instead of the regions; repeatable"},
			caFlag(),
			program.JSONFlag(),
			outFlag(),
			topologyFlag(),
		},
		Action: runCheck,
	}
}

func runCheck(ctx context.Context, cmd *cli.Command) error {
	if cmd.IsSet("out") && cmd.Args().Present() {
		return errors.New("-out is where results are looked for if no RUN is named: leave out one of the two")
	}
	regions, err := targets(cmd)
	if err != nil {
		return err
	}
	if len(regions) == 0 {
		top, err := world(cmd)
		if err != nil {
			return err
		}
		regions = gen.Regions(top)
	}
	recorded := slices.ContainsFunc(cmd.Args().Slice(), isHistory)
	switch {
	case recorded && cmd.NArg() > 1:
		return errors.New("a history is checked alone: name one")
	case recorded:
		return checkHistory(ctx, cmd, regions)
	}
	return checkCounters(ctx, cmd, regions)
}

// checkCounters compares the counters with the results of runs.
func checkCounters(ctx context.Context, cmd *cli.Command, regions []gen.Endpoint) error {
	sums, err := readTallies(cmd)
	if err != nil {
		return err
	}
	report, err := check.Run(ctx, check.Config{
		Tally: sums, Regions: regions, Wait: cmd.Duration("wait"), Concurrency: cmd.Int("concurrency"), Progress: os.Stderr,
	})
	if err != nil {
		return err
	}
	if err := program.Show(cmd, report, report.Print); err != nil {
		return err
	}
	if len(report.Wrong) > 0 {
		return errors.New("the counters contradict what clients were told")
	}
	return nil
}

// readTallies merges the tallies of the files named, or of all there are.
func readTallies(cmd *cli.Command) (*measure.Tally, error) {
	files := cmd.Args().Slice()
	if len(files) == 0 {
		var err error
		if files, err = filepath.Glob(filepath.Join(cmd.String("out"), "run-*.json")); err != nil {
			return nil, err
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no results in %s: make one with gen run, or name a FILE", cmd.String("out"))
	}
	sums := measure.NewTally()
	for _, file := range files {
		result, err := gen.ReadResult(file)
		if err != nil {
			return nil, err
		}
		sums.Merge(result.Tally)
	}
	return sums, nil
}
