package command

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/conflict"
	"github.com/pangea-db/pangea/gen/workload"
)

const conflictHelp = `Each pair has its own key, and is sent directly to two regions. Both writes are sent at
once, or the second -gap later. If the gap is shorter than the one-way latency, the writes
are concurrent. With -seen the second write waits until its region shows the first, which
makes it an overwrite instead of a conflict.

Then every key is read from every region. A profile keeps one write of each pair and
loses the other; every other class keeps both. It exits with 1 if the regions differ,
hold a value that was never written, or lose a write that the class must keep.

The same -seed gives the same keys, regions and moments in each class. The keys of
earlier runs remain on the stack: to repeat a run, use another -seed, or -prefix.

Examples:
   gen conflict -class profile -pairs 10000
   gen conflict -class counter -pairs 10000
   gen conflict -class profile -gap 20ms -only us,eu`

func conflictCommand() *cli.Command {
	return &cli.Command{
		Name:        "conflict",
		Usage:       "send pairs of conflicting writes from two regions, and report which writes survive",
		Description: conflictHelp,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "class", Value: "profile", Usage: "one of " + workload.JoinClassNames(workload.MergeableClasses())},
			&cli.IntFlag{Name: "pairs", Value: 1000, Usage: "number of pairs"},
			&cli.FloatFlag{Name: "rate", Value: 500, Usage: "pairs per second"},
			&cli.DurationFlag{Name: "gap", Usage: "how long after the first write the second is sent"},
			&cli.BoolFlag{Name: "seen", Usage: "send the second write only after its region shows the first"},
			&cli.StringFlag{Name: "only", Usage: "comma-separated `REGIONS` to write to", DefaultText: "all"},
			&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "random seed of the pairs"},
			&cli.StringFlag{Name: "prefix", Usage: "prefix of every key", DefaultText: "c<seed>-"},
			&cli.DurationFlag{Name: "wait", Value: 15 * time.Second, Usage: "how long the regions may take to agree"},
			&cli.StringFlag{Name: "json", Usage: "write one line of JSON per pair to `FILE`"},
			topologyFlag(),
		},
		Action: runConflict,
	}
}

func runConflict(ctx context.Context, cmd *cli.Command) error {
	cfg, err := conflictConfig(cmd)
	if err != nil {
		return err
	}
	c, err := conflict.New(cfg)
	if err != nil {
		return err
	}
	defer c.Close()
	shots := c.SendPairs(ctx)
	report, err := c.Check(context.WithoutCancel(ctx), shots)
	if err != nil {
		return err
	}
	report.Print(os.Stdout)
	if file := cmd.String("json"); file != "" {
		if err := writeJSONLines(file, report.Verdicts); err != nil {
			return err
		}
	}
	return report.Err()
}

func conflictConfig(cmd *cli.Command) (cfg conflict.Config, err error) {
	top, err := program.LoadTopology(cmd)
	if err != nil {
		return cfg, err
	}
	var class workload.DataClass
	if class.UnmarshalText([]byte(cmd.String("class"))) != nil {
		return cfg, fmt.Errorf("class: there is no class %q: use one of %s", cmd.String("class"), workload.JoinClassNames(workload.MergeableClasses()))
	}
	cfg = conflict.Config{
		Class: class, Regions: gen.RegionEndpoints(top), PairCount: cmd.Int("pairs"), PairsPerSecond: cmd.Float("rate"),
		SecondWriteDelay: cmd.Duration("gap"), CausallyOrdered: cmd.Bool("seen"), Seed: cmd.Uint64("seed"), KeyPrefix: cmd.String("prefix"),
		ConvergenceTimeout: cmd.Duration("wait"), Progress: os.Stderr,
	}
	if only := cmd.String("only"); only != "" {
		cfg.WriterRegions = strings.Split(only, ",")
	}
	cfg.KeyPrefix = cmp.Or(cfg.KeyPrefix, fmt.Sprintf("c%d-", cfg.Seed))
	return cfg, nil
}

func writeJSONLines[T any](path string, lines []T) error {
	f, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("write the pairs: %w", err)
	}
	encoder := json.NewEncoder(f)
	for _, line := range lines {
		if err := encoder.Encode(line); err != nil {
			return fmt.Errorf("write the pairs: %w", err)
		}
	}
	return f.Close()
}
