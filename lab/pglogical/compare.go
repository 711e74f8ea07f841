// Package pglogical benchmarks Pangea against a multi-master Postgres mesh that uses pglogical. Both systems receive
// the same writes on the same machine, one after the other.
//
//	search:  a few client counts on each system, to give each its best, and the pace
//	         with which it keeps up if it is slower than its clients
//	round:   Pangea ─▶ pglogical     each from nothing, alone on the machine,
//	round:   pglogical ─▶ Pangea     and first and second in turn; one whose lag grows is
//	         measured again, slower, until it keeps up
//
// Both systems get single-row upserts with the same keys and values, the same Postgres settings, and the same links.
// The same code probes both for lag. Only measurements in which lag does not grow count; if pglogical has none in a
// round, it is credited with its slowest measurement.
//
// Failure handling: if a system cannot be started, loaded or queried, the run fails. A system that does not catch up in
// time, or whose regions differ, is recorded as a result.
package pglogical

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
)

const help = `Compares Pangea with a mesh of three Postgres that replicate to each other by pglogical
(last_update_wins), which is installed if need be. Both get the same upserts, the same
Postgres settings and the same links; each measurement starts from nothing, below
.pangea (your stack must be down; its data stays).

First both take turns at 50, 500, 2,000 and 3,000 writes/s: what does a write cost in
processor time, and how long does it take? Each rate lasts a quarter of -duration.

Then it tries a few client counts on each, and slower paces if its lag grows with the
fastest. Then, in each round, it loads one after the other and prints writes/s, whether
the lag was flat, p99, how long until the last write was everywhere, and how many keys
differ in the end; all of it for single writes, and then for /batch against transactions
of as many rows. One whose lag grows in a round is measured again, slower.

It exits with 1 unless Pangea sustains twice the writes of the mesh in both, both with
flat lag, no key of it differs, and an everyday write costs no more than 1.5 times as much,
at 500 writes/s 1.2 times, and completes as fast. It takes about 40 minutes.

For example: pangea exp peers, or pangea exp peers -rounds 1 -duration 10s -clients 16`

// Experiment returns the experiment that compares Pangea with pglogical.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:    "peers",
		Aliases: []string{"bench-peers"},
		Usage:   "compare Pangea with a mesh of pglogical, side by side",
		Help:    help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often each is measured", Validator: experiment.AtLeast(1)},
			&cli.DurationFlag{Name: "duration", Value: time.Minute, Usage: "how long a measurement lasts, in whole seconds", Validator: load.ValidateDuration},
			&cli.DurationFlag{Name: "search", Value: 10 * time.Second, Usage: "how long each client count is tried, in whole seconds", Validator: load.ValidateDuration},
			&cli.IntFlag{Name: "clients", Usage: "the count in each region, for both", DefaultText: "the best of each, looked for first", Validator: experiment.AtLeast(0)},
			&cli.BoolFlag{Name: "everyday", Usage: "measure only the rates that people have all day"},
			&cli.IntFlag{Name: "rows", Value: 100, Usage: "of a batch, and of a transaction of pgbench", Validator: experiment.Between(2, maxRowsPerTransaction)},
		},
		ShortRunFlags: map[string]string{"rounds": "1", "duration": "6s", "clients": "8"},
		Run:           run,
	}
}

// systemUnderTest is a system under comparison: Pangea or pglogical.
type systemUnderTest struct {
	name string
	// Candidate numbers of clients per region, for single writes and for batches.
	clientCountsToTry, batchClientCountsToTry []int
	// withInstance starts an empty instance of the system, calls do, and deletes the instance.
	withInstance func(ctx context.Context, do func(runningSystem) error) error
}

// runningSystem is a running system under comparison.
type runningSystem interface {
	// sendLoad runs the given write load against every region, for the load's duration.
	sendLoad(context.Context, load.Load) (load.ResponseStats, error)
	// put upserts one row. get reads one row, and returns "" if the row does not exist.
	put(ctx context.Context, region, key, value string) error
	get(ctx context.Context, region, key string) (string, error)
	// processes returns the system's processes, and the name prefixes (such as "postgres") of those whose CPU time
	// counts as the cost of writes.
	processes() (all meter.ProcessSet, kinds []string)
	// countDifferingKeys returns the number of keys whose values differ between regions. The system must be idle.
	countDifferingKeys(context.Context) (int, error)
}

func run(ctx context.Context, l *experiment.Lab) error {
	if len(l.BaseTopology().Regions) < 2 {
		return errors.New("there is one region: it has no lag to compare")
	}
	say := func(note string) { l.Logf("%s", note) }
	bin, err := install(ctx, say)
	if err := errors.Join(err, load.InstallWrk(ctx, say)); err != nil {
		return err
	}
	t := &benchmark{Lab: l, results: comparison{Duration: l.Duration("duration"), RowsPerBatch: l.Int("rows"), RoundCount: l.Int("rounds")}}
	if err := t.measureTypicalRates(ctx, pangeaSystem(l), pglogicalSystem(l, bin)); err != nil {
		return err
	}
	for _, rows := range []int{1, t.results.RowsPerBatch} {
		if l.Bool("everyday") {
			break
		}
		if err := t.compare(ctx, rows, pangeaSystem(l), pglogicalSystem(l, bin)); err != nil {
			return err
		}
	}
	return l.SaveRecord(t.results.buildRecord())
}

// benchmark runs the comparison and collects its results.
type benchmark struct {
	*experiment.Lab
	results comparison
}

// compare finds the best client count and rate for each system, and then measures all rounds.
func (t *benchmark) compare(ctx context.Context, rowsPerRequest int, systems ...systemUnderTest) error {
	loads := map[string]load.Load{}
	for _, s := range systems {
		best, err := t.findBestLoad(ctx, s, rowsPerRequest)
		if err != nil {
			return fmt.Errorf("look for the best client count: %w", err)
		}
		loads[s.name] = best
	}
	for round := 1; round <= t.results.RoundCount; round++ {
		for _, s := range systems {
			t.Logf("round %d of %d, %s: %s starts", round, t.results.RoundCount, batchSizeCaption(rowsPerRequest), s.name)
			if err := t.findSustainedRate(ctx, s, loads[s.name], round); err != nil {
				return fmt.Errorf("round %d: %w", round, err)
			}
		}
		slices.Reverse(systems)
	}
	return nil
}

const (
	// maxAttempts limits how often a system is measured in one round, at decreasing rates, until its lag stops growing.
	maxAttempts = 6
	// retryRateFactor multiplies the rate after an attempt in which the system did not keep up.
	retryRateFactor = 0.9
)

// findSustainedRate measures new instances of the system s at decreasing rates until replication keeps up. The initial
// rate comes from a short tuning run, and may be too high for a full-length measurement.
func (t *benchmark) findSustainedRate(ctx context.Context, s systemUnderTest, l load.Load, round int) error {
	for range maxAttempts {
		var m *measurement
		err := s.withInstance(ctx, func(r runningSystem) (err error) {
			if m, err = t.measure(ctx, s.name, r, l); err != nil {
				return err
			}
			m.DifferingKeys, err = r.countDifferingKeys(ctx)
			return err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		m.Round = round
		t.results.Rounds = append(t.results.Rounds, m)
		if m.replicationKeptUp() {
			break
		}
		l.Rate = m.AchievedRate * retryRateFactor
	}
	return nil
}
