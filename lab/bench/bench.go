// Package bench measures the end-to-end latency, replication lag and resource use of one load on an otherwise idle
// world.
//
//	gen, one process ─▶ the regions, straight      ┐ one after the other, in each round,
//	                 ─▶ the regions, by the routers ┘ after a run that only warms up
//	meter            ◀─ CPU, memory, WAL and stream bytes, probes of each link
//	  then: until all regions have all
//
// The load is an open loop: latency counts from an operation's scheduled start. All values of a run cover the same time
// window. A value that could not be measured is shown as missing, never as zero.
//
// Failure handling: failed operations are counted. If the generator cannot run or the regions do not converge, the
// benchmark fails and reports the completed runs.
package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

const help = `Starts a fresh stack in .pangea/bench, with the latency matrix on, and loads it from one
process, over at most 600 connections: straight at the regions and then by the routers,
in each round. Prints one table: rates, latencies, visibility lag of each link, CPU,
memory and bytes. The fresh stack is deleted at the end; yours must be down,
and its data stays.

Reads count into -rate: the default is 3,000 writes/s with 3,000 reads/s.

It takes a minute, and two runs of -duration each round. Ctrl-C ends it with a report of
the runs so far. Let nothing else run on the machine meanwhile.

The fresh stack has TLS and tokens if topology.yaml has trust; -secure and -secure=false say
otherwise for one bench. With TLS the time of a bare message over each link is not measured.

Examples:
   pangea bench -json bench.json
   pangea bench -rate 10000 -rounds 5
   pangea bench -reads 0 -mix counter=1 -duration 60s
   pangea bench -rounds 1 -secure && pangea bench -rounds 1 -secure=false`

// Command returns the command "bench".
func Command() *cli.Command {
	return &cli.Command{
		Name:        "bench",
		Usage:       "measure latency, lag and cost of a load on a fresh stack",
		Description: help,
		Flags: []cli.Flag{
			&cli.FloatFlag{Name: "rate", Value: 6000, Usage: "operations per second of all regions together, reads included", Validator: experiment.AtLeast(1.0)},
			&cli.IntFlag{Name: "reads", Value: 50, Usage: "percentage of the operations that read", Validator: validateReadPercent},
			&cli.StringFlag{Name: "mix", Value: workload.DefaultMix, Usage: "shares of " + workload.JoinClassNames(workload.Classes()), Validator: validateClassMix},
			&cli.Uint64Flag{Name: "keys", Value: 10_000_000, Usage: "keys per class", DefaultText: "10,000,000"},
			&cli.DurationFlag{Name: "duration", Value: 20 * time.Second, Usage: "how long one run lasts", DefaultText: "20s", Validator: experiment.AtLeast(3 * time.Second)},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often each way is measured", Validator: experiment.AtLeast(1)},
			&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "random seed of the operations"},
			&cli.BoolFlag{Name: "secure", Usage: "measure with TLS and tokens", DefaultText: "as in topology.yaml"},
			&cli.StringFlag{Name: "json", Usage: "`FILE` to leave all figures in, - for stdout"},
		},
		Action: local.WithInitializedStack(run),
	}
}

func validateReadPercent(reads int) error {
	if reads < 0 || reads > 99 {
		return errors.New("want 0 to 99: what is measured is writes")
	}
	return nil
}

func validateClassMix(text string) error {
	_, err := workload.ParseMix(text)
	return err
}

// Report holds the results of a benchmark and the conditions under which it ran.
type Report struct {
	Command              string `json:"command"`
	Config               `json:"config"`
	Started              time.Time      `json:"started"`
	Machine              gen.Machine    `json:"machine"`
	Network              report.Network `json:"network"`
	GeneratorHadPriority bool           `json:"generator_first"` // whether the generator's scheduling priority was raised
	Runs                 []*Run         `json:"runs"`
}

// Config holds the flag values of a benchmark.
type Config struct {
	Rate         float64       `json:"rate"`
	ReadPercent  int           `json:"reads"`
	ClassMix     string        `json:"mix"`
	KeysPerClass uint64        `json:"keys"`
	Duration     time.Duration `json:"duration_ns"`
	Rounds       int           `json:"rounds"`
	Seed         uint64        `json:"seed"`
	Secure       bool          `json:"secure"`
}

// Run holds the measurements of one load.
type Run struct {
	Round                int             `json:"round"`
	Route                string          `json:"way"`
	LoadReport           *measure.Report `json:"load"`
	ResourceUsage        *meter.Report   `json:"cost"`
	ReplicationDrainTime time.Duration   `json:"drain_ns"` // time from the last response until replication finished
	GeneratorCPUPerOp    time.Duration   `json:"gen_ns"`   // the load generator's CPU time per operation
}

// The values of Run.Route: directly to the regions, or through the routers.
const (
	routeDirect     = "straight"
	routeViaRouters = "by the routers"
)

func run(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	file, err := openJSONOutput(c) // open the file first, so that a bad path fails before the benchmark
	if err != nil {
		return err
	}
	defer file.Close()
	if err := os.Unsetenv(trust.TokenEnvVar); err != nil { // ignore the user's access token: the benchmark's cluster generates its own
		return err
	}
	l, world := experiment.Open(c, s, nil), applySecureFlag(c, *s.Topology())
	r := &Report{
		Command: strings.Join(append([]string{filepath.Base(os.Args[0])}, os.Args[1:]...), " "),
		Config: Config{
			Rate: c.Float("rate"), ReadPercent: c.Int("reads"), ClassMix: c.String("mix"), KeysPerClass: c.Uint64("keys"),
			Duration: c.Duration("duration"), Rounds: c.Int("rounds"), Seed: c.Uint64("seed"), Secure: world.TrustPath != "",
		},
		Started: time.Now(), Machine: gen.ThisMachine(), Network: report.NetworkOf(l.BaseTopology()),
	}
	r.Machine.Commit = cmp.Or(r.Machine.Commit, experiment.GitCommit(ctx, c.String("root")))
	err = l.WithWorld(ctx, world, func(w *experiment.World) error {
		if err := r.measureAllRounds(ctx, w); err != nil {
			return err
		}
		return w.VerifyConverged(ctx) // the lag probes write too, so the regions can converge only after the probes have stopped
	})
	if len(r.Runs) == 0 {
		return err
	}
	r.print(l.Out())
	return errors.Join(err, json.NewEncoder(file).Encode(r))
}

// applySecureFlag returns world with TLS turned on or off if the flag -secure is set.
func applySecureFlag(c *cli.Command, world topology.Topology) *topology.Topology {
	switch {
	case c.Bool("secure"):
		world.TrustPath, world.Insecure = ".pangea", false
	case c.IsSet("secure"):
		world.TrustPath = ""
	}
	return &world
}

// openJSONOutput opens the destination of -json. If that is stdout, it redirects all other output to stderr.
func openJSONOutput(c *cli.Command) (io.WriteCloser, error) {
	path := cmp.Or(c.String("json"), os.DevNull)
	if path != "-" {
		return os.Create(path)
	}
	stdout := c.Root().Writer
	c.Root().Writer = c.Root().ErrWriter
	return struct {
		io.Writer
		io.Closer
	}{stdout, io.NopCloser(nil)}, nil
}

// measureAllRounds warms up the world and runs all rounds.
func (r *Report) measureAllRounds(ctx context.Context, w *experiment.World) (err error) {
	m := meter.New(w.Topology, w.Processes, time.Second, w.Databases.OpenDatabase)
	m.WatchProcess("lab", os.Getpid())
	metering, ctx := errgroup.WithContext(ctx)
	ctx, stop := context.WithCancel(ctx)
	metering.Go(func() error { return m.Run(ctx) }) // if metric sampling fails, the benchmark is cancelled
	defer func() {
		stop()
		err = errors.Join(metering.Wait(), err)
	}()
	w.Logf("warming up") // the warm-up fills caches and the routers' connection pools
	if _, err := r.runGenerator(ctx, w, m, routeViaRouters, 0, 5*time.Second); err != nil {
		return err
	}
	for round := 1; round <= r.Rounds; round++ {
		for _, route := range []string{routeDirect, routeViaRouters} {
			w.Logf("round %d of %d, %s: %g operations/s for %v", round, r.Rounds, route, r.Rate, r.Duration)
			one, err := r.measureOneRun(ctx, w, m, route, round)
			if err != nil {
				return fmt.Errorf("round %d, %s: %w", round, route, err)
			}
			r.Runs = append(r.Runs, one)
			w.Logf("  %.0f operations/s succeeded, write p99 %s ms, all regions equal after %s s",
				one.LoadReport.Total.SuccessesPerSecond, report.Milliseconds(one.LoadReport.Writes.P99), report.Seconds(one.ReplicationDrainTime))
		}
	}
	return nil
}

func (r *Report) measureOneRun(ctx context.Context, w *experiment.World, m *meter.Meter, route string, round int) (*Run, error) {
	result, err := r.runGenerator(ctx, w, m, route, round, r.Duration)
	if err != nil {
		return nil, err
	}
	drain, err := w.AwaitReplication(ctx)
	return &Run{
		Round: round,
		Route: route, LoadReport: result.Report, ReplicationDrainTime: drain, GeneratorCPUPerOp: result.CPUPerOperation(),
		ResourceUsage: m.Report(result.StartedAt, result.StartedAt.Add(result.Elapsed)),
	}, err
}

// runGenerator runs the load generator once. All rounds use the same keys, but a different random seed for the
// operations.
func (r *Report) runGenerator(ctx context.Context, w *experiment.World, m *meter.Meter, route string, round int, duration time.Duration) (*gen.Result, error) {
	started := func(pid int, first bool) {
		r.GeneratorHadPriority = first
		m.WatchProcess("gen", pid)
	}
	return w.RunGenerator(ctx, started, "-rate", fmt.Sprint(r.Rate), "-reads", fmt.Sprint(r.ReadPercent), "-duration", duration.String(),
		"-mix", r.ClassMix, "-keys", fmt.Sprint(r.KeysPerClass), "-seed", fmt.Sprint(r.Seed+uint64(round)), "-prefix", "bench-",
		fmt.Sprintf("-straight=%t", route == routeDirect))
}
