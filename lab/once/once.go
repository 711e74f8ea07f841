package once

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays). By turns it
times atomic batches against plain ones, and those with names against claims of the names.

Then clients place -orders orders while regions are killed, paused, cut off and restored
from a backup, and repeat in another region what is not confirmed. One visitor in 20 leaves
midway. An order claims its name, writes itself, counts a unit, joins the buyer's list and
empties the cart: as one atomic batch, and in a second run as a claim and a plain batch.

It exits with 1 unless all of this holds: with atomic batches no order is doubled, torn or
lost in any region; without them some are doubled or torn; an atomic batch costs at most
1.2 times what a plain one does; one with names takes at most twice as long as the slowest
claim, give or take the jitter of the links.

For example: pangea exp once, or pangea exp once -short`

// Experiment returns the experiment that checks and times atomic batches.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "once",
		Usage: "place orders while regions fail, and check that each counts exactly once",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "orders", Value: 20_000, Usage: "in each of the two runs", Validator: experiment.AtLeast(100)},
			&cli.FloatFlag{Name: "rate", Value: 500, Usage: "orders per second at most, in all regions together", Validator: experiment.AtLeast(1.0)},
			&cli.IntFlag{Name: "visitors", Value: 200, Usage: "orders under way at most", Validator: experiment.AtLeast(1)},
			&cli.IntFlag{Name: "rounds", Value: 2, Usage: "how often each of the four faults happens in a run", Validator: experiment.AtLeast(1)},
			&cli.DurationFlag{Name: "away", Value: 3 * time.Second, Usage: "how long a fault lasts", Validator: experiment.AtLeast(time.Second)},
			&cli.IntFlag{Name: "turns", Value: 20, Usage: "how often each kind of batch is timed", Validator: experiment.AtLeast(1)},
		},
		ShortRunFlags:     map[string]string{"orders": "600", "rate": "50", "rounds": "1", "away": "2s", "turns": "3"},
		EstimatedDuration: 5 * time.Minute, EstimatedShortDuration: 90 * time.Second,
		Run: run,
	}
}

// experimentResults holds the measurements of one run.
type experimentResults struct {
	BatchSizeCosts     []*batchSizeCost    `json:"sizes"`
	NameClaimLatencies []*nameClaimLatency `json:"names"`
	WithAtomicBatches  orderResults        `json:"atomic"`
	WithPlainBatches   orderResults        `json:"plain"`
	StateDifference    string              `json:"difference"`
}

func run(ctx context.Context, l *experiment.Lab) error {
	if len(l.BaseTopology().Regions) < 3 {
		return errors.New("it needs at least three regions: two form a quorum while one is away")
	}
	f := &experimentResults{}
	if err := l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error { return f.measure(ctx, w) }); err != nil {
		return err
	}
	return l.SaveRecord(f.buildRecord(l.BaseTopology().Jitter))
}

// measure runs all parts of the experiment. It measures latencies before injecting faults, because a failover moves
// handles (unique names) to other regions and would change those latencies.
func (f *experimentResults) measure(ctx context.Context, w *experiment.World) (err error) {
	if f.NameClaimLatencies, err = measureNameClaimLatencies(ctx, w); err != nil {
		return err
	}
	if f.BatchSizeCosts, err = measureBatchSizeCosts(ctx, w); err != nil {
		return err
	}
	if f.WithAtomicBatches, err = runOrders(ctx, w, true); err != nil {
		return err
	}
	if f.WithPlainBatches, err = runOrders(ctx, w, false); err != nil {
		return err
	}
	f.StateDifference = w.StateDifference(ctx)
	return nil
}
