package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
)

const runHelp = `The load is an open loop: operation i is due i/rate seconds after the start, regardless
of earlier responses, and its latency is measured from then. The operation depends only
on -seed and i, so the same seed gives the same operations, keys and values at any rate.
Clients do not retry: every response is counted.

Reads count into -rate. They are off unless -reads asks for them, because writes
are what replicates: "-rate 3000" means 3,000 writes/s. A key's popularity falls
as rank^-zipf, so the hottest key of the default takes about a ninth of the load.

One third of the operations goes to the router of each region, as from clients
near it. The report shows which region served them, and the longest time that
each router gave no successful response. Ctrl-C ends the run and prints the report.

Each edit of a text inserts a word of its own. For one in four the client reads the text
first, and takes some of its words away: that read counts into the latency, and not into
-rate. There are none unless -mix asks for them.

With -deletions that percentage of the operations is on records that are deleted now and
then, and written again. With -expiries it is on those that also get a TTL, of seconds
or of a year, and that some writes require to exist (If-Match). Both have keys of their own,
most of which are new every 15 s. Send -expiries -straight only to regions that know them.

With -atomic that percentage of the operations is on records that only atomic batches write,
whatever -mix says. Some batches are refused by their last line. Most claim or release up to
three of four names, with an account; one that claims and gets no response is retried at
the next region. Plain requests go to the same names, and readers use POST /read. These keys
are new every 15 s too. Send -atomic -straight only to regions that know atomic batches.

A write is acknowledged when its region has committed it; with -ack peer or all, when
one peer or all store it too. One that is not confirmed in time (504) has an unknown
outcome: it may have taken effect, and the lower bound of "gen check" leaves it out.

With -record every operation is kept, in a folder: history.jsonl, a line each, for "gen
check"; latency.hlog, an HdrHistogram interval log; summary.json, the result. The check
requires that no other client writes the run's keys. So they start with r<seed>- instead of
g<seed>-, and the keys of an earlier recorded run are refused. If you set -prefix, choose an
unused one. -hop is the probability that a client sends an operation through another region
than its own; with -vector, clients send the version vector of their earlier responses.

The result is left in -out, with the sums that "gen check" compares with the
counters. Runs of one seed (or -prefix) on one stack share their keys, so check
them together.

Examples:
   gen run -rate 3000 -duration 60s
   gen run -rate 500 -mix counter=1 -keys 100 -seed 7
   gen run -rate 6000 -reads 50 -straight
   gen run -rate 1000 -reads 40 -keys 500 -hop 0.2 -vector -record /tmp/run && gen check /tmp/run
   gen run -rate 500 -reads 40 -keys 100 -deletions 20 -expiries 20 -record /tmp/expiries
   gen run -rate 200 -reads 40 -keys 100 -atomic 25 -record /tmp/batches
   gen run -rate 1000 -reads 80 -target http://127.0.0.1:8082
   PANGEA_TOKEN=$(cat writer) gen run -target https://eu.example.com:8082 -ca ca.pem`

func runCommand() *cli.Command {
	return &cli.Command{
		Name:        "run",
		Usage:       "send operations at a fixed rate and print latencies per class",
		Description: runHelp,
		Flags: []cli.Flag{
			&cli.FloatFlag{Name: "rate", Value: 1000, Usage: "operations per second, reads included"},
			&cli.DurationFlag{Name: "duration", Value: 30 * time.Second, Usage: "how long to send operations"},
			&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "random seed of the operations"},
			&cli.Uint64Flag{Name: "keys", Value: 10_000_000, Usage: "keys per class"},
			&cli.FloatFlag{Name: "zipf", Value: 1.1, Usage: "exponent of the keys' popularity, above 1"},
			&cli.StringFlag{Name: "mix", Value: workload.DefaultMix, Usage: "shares of " + workload.JoinClassNames(workload.Classes())},
			&cli.IntFlag{Name: "reads", Usage: "percentage of the operations that read"},
			&cli.IntFlag{Name: "deletions", Usage: "percentage of the operations on records that are deleted"},
			&cli.IntFlag{Name: "expiries", Usage: "percentage of the operations on records that also expire"},
			&cli.IntFlag{Name: "atomic", Usage: "percentage of the operations on records and names of atomic batches"},
			&cli.BoolFlag{Name: "pages", Usage: "send half of the reads as lists, and a quarter by POST /read"},
			&cli.StringFlag{Name: "prefix", Usage: "prefix of every key", DefaultText: "g<seed>-; r<seed>- with -record"},
			&cli.StringFlag{Name: "record", Usage: "`FOLDER` in which to record every operation, for gen check"},
			&cli.IntFlag{Name: "sessions", Value: 10, Usage: "client sessions per region, used in turn"},
			&cli.FloatFlag{Name: "hop", Usage: "probability that a client sends an operation through another region"},
			&cli.BoolFlag{Name: "vector", Usage: "make clients send the version vector of their earlier responses"},
			&cli.StringFlag{Name: "ack", Usage: "regions that must store a write before it is acknowledged: local, peer or all", DefaultText: "local; peer for handles"},
			&cli.DurationFlag{Name: "timeout", Value: 5 * time.Second, Usage: "how long to wait for a response"},
			&cli.IntFlag{Name: "in-flight", Value: 10_000, Usage: "maximum number of outstanding operations"},
			&cli.BoolFlag{Name: "straight", Usage: "send to the regions themselves instead of the routers"},
			&cli.StringSliceFlag{Name: "target", Usage: "base URL to send to instead of the routers; repeatable"},
			caFlag(),
			program.JSONFlag(),
			outputDirFlag(),
			topologyFlag(),
		},
		Action: run,
	}
}

func run(ctx context.Context, cmd *cli.Command) error {
	cfg, err := configFromFlags(cmd)
	if err != nil {
		return err
	}
	load, err := gen.New(cfg)
	if err != nil {
		return err
	}
	limitCPUUse()
	fmt.Fprintf(os.Stderr, "seed %d: %g operations/s for %v, keys %s…\n",
		cfg.Workload.Seed, cfg.OpsPerSecond, cfg.Duration, cfg.Workload.KeyPrefix)
	result, failure := runLoad(ctx, load, cmd.String("record"))
	if result == nil {
		return failure
	}
	shown := program.PrintResult(cmd, result, result.Print)
	path, err := result.Write(cmd.String("out"))
	if err := errors.Join(shown, err); err != nil {
		return errors.Join(failure, err)
	}
	notes := program.ProgressWriter(cmd)
	fmt.Fprintf(notes, "written to %s\n", path)
	if folder := cmd.String("record"); folder != "" && failure == nil {
		fmt.Fprintf(notes, "recorded in %s: check it with `pangea gen check %s`\n", folder, folder)
	}
	return failure
}

// runLoad runs the load and, unless folder is empty, records its history there. It returns both a result and an error
// if the history is incomplete.
func runLoad(ctx context.Context, load *gen.Load, folder string) (*gen.Result, error) {
	if folder == "" {
		return load.Run(ctx), nil
	}
	return load.RunAndRecord(ctx, folder)
}

// limitCPUUse leaves more CPU to the system under test. GOMAXPROCS=1 avoids thread wakeups, which saves about 25 %. A
// higher GOGC makes garbage collections rarer. Values set in the environment take precedence.
func limitCPUUse() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1)
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}

func configFromFlags(cmd *cli.Command) (gen.Config, error) {
	if cmd.Args().Present() {
		return gen.Config{}, fmt.Errorf("%q is not a flag: see gen run --help", cmd.Args().First())
	}
	mix, err := workload.ParseMix(cmd.String("mix"))
	if err != nil {
		return gen.Config{}, err
	}
	cfg := gen.Config{
		Workload: workload.Config{
			Seed: cmd.Uint64("seed"), KeysPerClass: cmd.Uint64("keys"), ZipfExponent: cmd.Float("zipf"),
			Mix: mix, ReadPercent: cmd.Int("reads"), KeyPrefix: cmd.String("prefix"),
			DeletablePercent: cmd.Int("deletions"), ExpiringPercent: cmd.Int("expiries"), AtomicBatchPercent: cmd.Int("atomic"),
		},
		OpsPerSecond: cmd.Float("rate"), Duration: cmd.Duration("duration"), AckLevel: cmd.String("ack"),
		SessionsPerTarget: cmd.Int("sessions"), OtherTargetProbability: cmd.Float("hop"), SendMinVersionVector: cmd.Bool("vector"), VaryReadRoutes: cmd.Bool("pages"),
		MaxInFlight: cmd.Int("in-flight"), Timeout: cmd.Duration("timeout"), Progress: os.Stderr,
	}
	cfg.Workload.KeyPrefix = cmp.Or(cfg.Workload.KeyPrefix, defaultKeyPrefix(cfg.Workload.Seed, cmd.String("record") != ""))
	err = setEndpoints(&cfg, cmd)
	return cfg, err
}

// defaultKeyPrefix returns the default key prefix. Recorded runs get a separate prefix, because the history checker would
// report the writes of other runs as violations.
func defaultKeyPrefix(seed uint64, recorded bool) string {
	if recorded {
		return fmt.Sprintf("r%d-", seed)
	}
	return fmt.Sprintf("g%d-", seed)
}

// setEndpoints sets the endpoints in cfg that receive the operations, and the regions that are polled for replication
// lag.
func setEndpoints(cfg *gen.Config, cmd *cli.Command) error {
	if named, err := endpointsFromFlags(cmd); err != nil || len(named) > 0 {
		cfg.Targets = named
		return err
	}
	top, err := program.LoadTopology(cmd)
	if err != nil {
		return err
	}
	cfg.Regions, cfg.Targets = gen.RegionEndpoints(top), gen.RouterEndpoints(top)
	if cmd.Bool("straight") {
		cfg.Targets = cfg.Regions
	}
	return nil
}
