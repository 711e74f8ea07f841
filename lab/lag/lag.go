// Package lag raises the load on a world step by step, and finds for each link the knee: the
// highest rate before the first step at which its lag grew.
//
//	round ─▶ 1,000 writes/s ─▶ drain ─▶ 2,000 ─▶ drain ─▶ … ─▶ as many as possible
//
// Lag counts as grown if, during one step, it rose by more than its value at the lowest rate; if writes became visible
// more than twice as late as at the lowest rate; or if replication had not finished 2 s after the load. A link that
// keeps up with everything the regions accept has no knee. A step whose backlog does not drain in time ends its round
// and fails an assertion.
package lag

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and
raises the load on its regions step by step, up to as many writes as they accept. It
shows the lag of each link against the rate, and the knee of each: the highest rate
before the first step at which its lag grew. Then it deletes that stack.
With -running it loads what runs, and claims of speed do not count.

It exits with 1 if a lag grows at the lowest rate already, if a write is not
acknowledged, if what is missing after a step never arrives, or if the regions
differ in the end.

For example: pangea exp lag, or pangea exp lag -rates 1000,4000,16000 -rounds 1`

// Experiment returns the experiment that measures replication lag under increasing load.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "lag",
		Usage: "raise the load on a fresh stack, and find where the lag of each link grows",
		Help:  help,
		Flags: load.Flags(
			&cli.FloatSliceFlag{
				Name: "rates", Usage: "writes per second of each step, on all regions together", Validator: load.ValidateRates,
				Value: []float64{1000, 2000, 3000, 4000, 6000, 8000, 10000, 12000, 14000, 16000, 18000, 20000},
			},
			&cli.DurationFlag{Name: "step", Value: 30 * time.Second, Usage: "how long each lasts, in whole seconds", Validator: load.ValidateDuration},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often the ramp is climbed", Validator: experiment.AtLeast(1)},
		),
		ShortRunFlags:        map[string]string{"rates": "500,1500", "step": "6s", "rounds": "1"},
		SupportsRunningWorld: true,
		EstimatedDuration:    16 * time.Minute, EstimatedShortDuration: time.Minute,
		Run: run,
	}
}

func run(ctx context.Context, l *experiment.Lab) error {
	if len(l.BaseTopology().Regions) < 2 {
		return errors.New("there is one region: it has no links")
	}
	asked, err := load.FromFlags(ctx, l)
	if err != nil {
		return err
	}
	return l.MeasureAndSave(ctx, func(ctx context.Context, w *experiment.World) (*report.Record, error) {
		var rounds []trialsAtRisingRates
		for i := range l.Int("rounds") {
			l.Logf("round %d of %d", i+1, l.Int("rounds"))
			climbed, err := runIncreasingRates(ctx, w, asked)
			if err != nil {
				return nil, fmt.Errorf("round %d: %w", i+1, err)
			}
			rounds = append(rounds, climbed)
		}
		return buildRecord(rounds, w.StateDifference(ctx)), nil
	})
}

// unlimitedRate is the Load.Rate that means "as fast as possible". The last step of each round uses it.
const unlimitedRate = 0

// runIncreasingRates runs one trial at each configured write rate, followed by a trial without a rate limit. It skips the
// remaining rates once the regions are saturated.
func runIncreasingRates(ctx context.Context, w *experiment.World, baseLoad load.Load) (trials trialsAtRisingRates, err error) {
	for _, rate := range w.FloatSlice("rates") {
		step, err := baseLoad.WithRate(rate, w.Duration("step")).RunTrial(ctx, w)
		trials = append(trials, step)
		if err != nil || step.DrainTime < 0 {
			return trials, err
		}
		if step.AchievedRate < minAchievedFraction*rate {
			break
		}
	}
	last, err := baseLoad.WithRate(unlimitedRate, w.Duration("step")).RunTrial(ctx, w)
	return append(trials, last), err
}

// minAchievedFraction is the fraction of the offered rate below which the regions count as saturated.
const minAchievedFraction = 0.95
