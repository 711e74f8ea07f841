// Package pglogical benchmarks Pangea against a multi-master Postgres mesh that uses pglogical. Both systems receive
// equal loads on the same machine, one after the other.
//
//	round:  Pangea ─▶ pglogical     each from nothing, alone on the machine,
//	round:  pglogical ─▶ Pangea     and first and second in turn
//	turn:   warm-up ─▶ 1, 4, 16, 64 clients ─▶ search for the latency limit ─▶ batches
//
// Both systems get the same numbers of clients, key distribution, Postgres settings and links. The same code probes
// both for lag.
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
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region/topology"
)

const help = `Compares Pangea with a mesh of three Postgres that replicate to each other by pglogical
(last_update_wins), which is installed if need be. Both get the same clients, the same
Postgres settings and the same links. They take turns, and each turn starts from nothing,
below .pangea (your stack must be down; its data stays). Each round is run with direct
connections, and again with simulated links, whose proxy competes for the processors.

A turn measures writes/s, p50 and p99 with 1, 4, 16 and 64 clients per region, each of which
waits for its response. It searches between these counts for the highest rate with a p99
below 15 ms. Then 4 clients per region send batches. It exits with 1 unless Pangea takes
0.4, 0.6, 1.2 and 2 times the writes of the mesh, twice as many in batches, and converges.
It takes about 10 minutes.

With -everyday a turn measures processor time and latency at 50, 500, 2,000 and 3,000
writes/s instead, each for a quarter of -duration. A write may cost 1.5 times as much as in
the mesh at 50 writes/s and 1.2 times at 500, and from 500 on must complete as fast. It takes
about 6 minutes, and its record is called everyday.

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
			&cli.DurationFlag{Name: "duration", Value: 6 * time.Second, DefaultText: "6s, or 16s with -everyday", Usage: "how long a measurement lasts, in whole seconds", Validator: load.ValidateDuration},
			&cli.DurationFlag{Name: "search", Value: 4 * time.Second, Usage: "how long each client count is tried in the search for a p99 below 15 ms, in whole seconds", Validator: load.ValidateDuration},
			&cli.IntFlag{Name: "clients", Usage: "measure only this count in each region, for both", DefaultText: "1, 4, 16 and 64; 4 for batches", Validator: experiment.AtLeast(0)},
			&cli.BoolFlag{Name: "everyday", Usage: "measure CPU time and latency at fixed rates instead"},
			&cli.BoolFlag{Name: "uniform", Usage: "draw all keys with equal probability, instead of by Zipf's law"},
			&cli.IntFlag{Name: "rows", Value: 100, Usage: "of a batch, and of a transaction of pgbench", Validator: experiment.Between(2, maxRowsPerTransaction)},
		},
		ShortRunFlags:     map[string]string{"rounds": "1", "duration": "3s", "search": "3s"},
		EstimatedDuration: 10 * time.Minute, EstimatedShortDuration: 3 * time.Minute,
		Run: run,
	}
}

// systemUnderTest is a system under comparison: Pangea or pglogical.
type systemUnderTest struct {
	name string
	// withInstance starts an empty instance of the system, calls do, and deletes the instance.
	withInstance func(ctx context.Context, do func(runningSystem) error) error
}

// runningSystem is a running system under comparison.
type runningSystem interface {
	// startLoad starts the given write load against every region.
	startLoad(context.Context, load.Load) load.Running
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
	if l.Bool("uniform") && l.Bool("everyday") {
		return errors.New("-everyday always draws keys by Zipf's law: leave out -uniform")
	}
	say := func(note string) { l.Logf("%s", note) }
	bin, err := install(ctx, say)
	if err := errors.Join(err, load.InstallWrk(ctx, say)); err != nil {
		return err
	}
	direct := *l.BaseTopology()
	direct.Links = topology.LinkProxies{}
	worlds := []*topology.Topology{&direct}
	if len(l.BaseTopology().Links.Listeners) > 0 {
		worlds = append(worlds, l.BaseTopology())
	}
	var benchmarks []*benchmark
	var results []*comparison
	for _, world := range worlds {
		t := newBenchmark(l, world, bin)
		benchmarks, results = append(benchmarks, t), append(results, &t.results)
	}
	for round := 1; round <= l.Int("rounds"); round++ {
		for _, t := range benchmarks {
			if err := t.runRound(ctx, round); err != nil {
				return err
			}
		}
	}
	return l.SaveRecord(buildRecord(results...))
}

// benchmark runs the comparison on one network and collects its results.
type benchmark struct {
	*experiment.Lab
	systems []systemUnderTest
	results comparison
}

func newBenchmark(l *experiment.Lab, world *topology.Topology, bin postgres.Binaries) *benchmark {
	c := comparison{SimulatedLinks: len(world.Links.Listeners) > 0, UniformKeys: l.Bool("uniform"), Duration: l.Duration("duration"), RowsPerBatch: l.Int("rows"), RoundCount: l.Int("rounds")}
	if l.Bool("everyday") && !l.IsSet("duration") {
		c.Duration = 16 * time.Second
	}
	return &benchmark{l, []systemUnderTest{pangeaSystem(l, world), pglogicalSystem(l, world, bin)}, c}
}

// turn is one system's part of a round.
type turn struct {
	runningSystem
	system string
	round  int
}

// runRound measures a new instance of each system, and reverses their order for the next round.
func (t *benchmark) runRound(ctx context.Context, round int) error {
	measure := t.measureClosedLoop
	if t.Bool("everyday") {
		measure = t.measureTypicalRates
	}
	for _, s := range t.systems {
		t.Logf("round %d of %d: %s starts %s", round, t.results.RoundCount, s.name, t.results.network())
		if err := s.withInstance(ctx, func(r runningSystem) error { return measure(ctx, turn{r, s.name, round}) }); err != nil {
			return fmt.Errorf("round %d, %s %s: %w", round, s.name, t.results.network(), err)
		}
	}
	slices.Reverse(t.systems)
	return nil
}
