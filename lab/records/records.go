// Package records measures what lists, deletions and expiries cost, and checks that nothing is left of deleted records.
package records

import (
	"context"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), writes -keys
profiles, and lists them in pages of 100. Then it measures writes at -rate, by turns alone,
beside such a reader, and beside a client that deletes records in batches of 100.

Then -sessions records of all classes expire, as many are deleted, and so is a set of -tags
tags, each while the writes go on. Last it deletes the stack.

It exits with 1 unless all of this holds: each key is listed once; the last hundred pages take
at most 1.5 times as long as the first hundred; no write is refused; within ten minutes no
table of any region has a row of what has expired or was deleted; all regions hold the same.

For example: pangea exp records -short`

// Experiment returns the experiment that measures listing, deletion and expiry.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "records",
		Usage: "list a million records, delete many, let many expire, and check that nothing is left",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "keys", Value: 1_000_000, Usage: "records to list", Validator: experiment.AtLeast(20_000)},
			&cli.IntFlag{Name: "sessions", Value: 100_000, Usage: "records that expire, and records that are deleted", Validator: experiment.AtLeast(5)},
			&cli.IntFlag{Name: "tags", Value: 1_000_000, Usage: "tags of the set that is deleted", Validator: experiment.AtLeast(1)},
			&cli.FloatFlag{Name: "rate", Value: 500, Usage: "writes per second on all regions together", Validator: experiment.AtLeast(1.0)},
			&cli.DurationFlag{Name: "duration", Value: 10 * time.Second, Usage: "how long one turn lasts", Validator: experiment.AtLeast(time.Second)},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often each turn is measured", Validator: experiment.AtLeast(1)},
		},
		ShortRunFlags:     map[string]string{"keys": "20000", "sessions": "2000", "tags": "5000", "rate": "100", "duration": "2s", "rounds": "1"},
		EstimatedDuration: 20 * time.Minute, EstimatedShortDuration: 100 * time.Second,
		Run: experiment.InOneWorld(runSteps),
	}
}

// experimentResults holds the measurements of one run.
type experimentResults struct {
	Listing              listingResult   `json:"listing"`
	Phases               []phaseResult   `json:"turns"`
	Removals             []removalResult `json:"removals"`
	BatchedWriteCount    uint64          `json:"written"` // number of writes sent in batches
	FinalStateDifference string          `json:"difference"`
}

// experimentRun is the state of one run of the experiment. Its client uses the first region.
type experimentRun struct {
	*experiment.World
	experimentResults
	deletedCount int // number of listed records deleted so far
}

func runSteps(ctx context.Context, w *experiment.World) (*report.Record, error) {
	t := &experimentRun{World: w}
	for _, step := range []func(context.Context) error{t.measureListing, t.runPhases, t.expireSessions, t.deleteSessions, t.deleteLargeTagSet} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	t.FinalStateDifference = w.StateDifference(ctx)
	return t.buildRecord(), nil
}

func (t *experimentRun) sendRequest(r request.Request) (request.Response, error) {
	return t.Regions[t.Topology.RegionNames()[0]].Call(r)
}

// sendBatches sends n writes in batches of the given size. writeJSON returns the i-th write.
func (t *experimentRun) sendBatches(ctx context.Context, n, size int, writeJSON func(i int) string) error {
	count := func(writes int) { t.BatchedWriteCount += uint64(writes) }
	return load.SendBatches(ctx, t.Regions[t.Topology.RegionNames()[0]], n, size, writeJSON, count)
}

// populate sends n writes and waits until all regions have applied them.
func (t *experimentRun) populate(ctx context.Context, n int, writeJSON func(i int) string) error {
	const part = 100_000 // wait for replication after this many writes, so that peers keep up
	for from := 0; from < n; from += part {
		t.Logf("writing %d of %d", from, n)
		if err := t.sendBatches(ctx, min(part, n-from), 1000, func(i int) string { return writeJSON(from + i) }); err != nil {
			return err
		}
		if _, err := t.AwaitReplication(ctx); err != nil {
			return err
		}
	}
	return nil
}
