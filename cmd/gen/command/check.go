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

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/check"
	"github.com/pangea-db/pangea/gen/measure"
)

const checkHelp = `Checks the data in the regions against the responses that clients received, and exits
with 1 on any violation.

RUN is the folder of a recorded run (gen run -record), or its history file. Once the regions
have converged, every operation is checked: no acknowledged increment, tag or value is lost,
duplicated or resurrected; clients read their own writes; reads are monotonic and causal;
handles are linearizable; and the regions' ledgers balance. For each property the report
gives the number of operations checked, and the first violations. The check of a handle with
too many concurrent operations may be inconclusive, which also exits with 1.
"gen self-test" shows that the checker detects violations.

A deleted record must keep exactly what its class specifies. A record with an expiry must
exist until it expires, counting timely extensions, and be gone afterwards. That depends on
the clocks: -skew is the largest tolerated difference between the regions' time and gen's.

A region that lost its disks (chaos destroy) has lost the writes that no peer had stored.
X-Ack: local permits that: such writes are counted, and the age of the oldest is shown.

RUN may also be result files of unrecorded runs; the default is all results in -out. Then
only counters are checked: each must be equal in all regions, and match the sum of the
acknowledged changes plus any of those with an unknown outcome. Runs with the same seed (or
-prefix) on one stack share their keys. So a value that is too high may mean that a result
file is missing, and one that is too low that the stack was cleaned after a run.

Examples:
   gen check /tmp/run
   gen check
   gen check .pangea/gen/run-1-20260102T030405.000.json`

func checkCommand() *cli.Command {
	return &cli.Command{
		Name:        "check",
		Usage:       "check the regions' data against the responses that clients received",
		Description: checkHelp,
		ArgsUsage:   "[RUN…]",
		Flags: []cli.Flag{
			&cli.DurationFlag{Name: "wait", Value: 15 * time.Second, Usage: "how long to wait for the regions to converge to the expected state"},
			&cli.DurationFlag{Name: "skew", Value: audit.DefaultMaxClockSkew, Usage: "largest clock error to tolerate when checking expiries"},
			&cli.IntFlag{Name: "concurrency", Value: 16, Usage: "keys read at once"},
			&cli.StringSliceFlag{Name: "target", Usage: "base URL to read from instead of the regions; repeatable"},
			caFlag(),
			program.JSONFlag(),
			outputDirFlag(),
			topologyFlag(),
		},
		Action: runCheck,
	}
}

func runCheck(ctx context.Context, cmd *cli.Command) error {
	if cmd.IsSet("out") && cmd.Args().Present() {
		return errors.New("-out is where results are looked for if no RUN is named: leave out one of the two")
	}
	regions, err := endpointsFromFlags(cmd)
	if err != nil {
		return err
	}
	if len(regions) == 0 {
		top, err := program.LoadTopology(cmd)
		if err != nil {
			return err
		}
		regions = gen.RegionEndpoints(top)
	}
	recorded := slices.ContainsFunc(cmd.Args().Slice(), isHistoryPath)
	switch {
	case recorded && cmd.NArg() > 1:
		return errors.New("a history is checked alone: name one")
	case recorded:
		return checkHistory(ctx, cmd, regions)
	}
	return checkCounters(ctx, cmd, regions)
}

// checkCounters compares the counter values in the regions with the totals saved by earlier runs.
func checkCounters(ctx context.Context, cmd *cli.Command, regions []gen.Endpoint) error {
	sums, err := readCounterTotals(cmd)
	if err != nil {
		return err
	}
	report, err := check.Run(ctx, check.Config{
		Tally: sums, Regions: regions, ConvergenceTimeout: cmd.Duration("wait"), Concurrency: cmd.Int("concurrency"), Progress: os.Stderr,
	})
	if err != nil {
		return err
	}
	if err := program.PrintResult(cmd, report, report.Print); err != nil {
		return err
	}
	if len(report.WrongCounters) > 0 {
		return errors.New("the counters do not match the responses that clients received")
	}
	return nil
}

// readCounterTotals merges the counter totals of the result files given as arguments, or else of all result files in -out.
func readCounterTotals(cmd *cli.Command) (*measure.CounterTally, error) {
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
	sums := measure.NewCounterTally()
	for _, file := range files {
		result, err := gen.ReadResult(file)
		if err != nil {
			return nil, err
		}
		sums.Merge(result.CounterTally)
	}
	return sums, nil
}
