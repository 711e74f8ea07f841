// Package soak runs a constant load for a long time, and checks that replication lag, memory and latency do not grow.
//
// The test for rising lag gives a false positive in one run of forty (docs/decisions/014). The tables show each slope
// with its confidence interval.
package soak

import (
	"context"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), loads
its regions at one rate for a long time, and shows lag per link, writes/s, response
time and memory over time. Then it deletes that stack.
With -running it loads what runs, and claims of speed do not count.

It exits with 1 unless all of this holds: every write was acknowledged, at the rate;
over the last two thirds the lag of no link rises (its slope is not above 0 within
its 95 % interval), nor the memory of a region by more than 5 %; all regions have
all 2 s after the load; a region takes no more than -memory; their digests are equal.

For example: pangea exp soak, or pangea exp soak -rate 12000 -duration 60m -name soak-12000`

// Experiment returns the soak test.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "soak",
		Usage: "load a fresh stack for 30 min, and check that neither lag nor memory rises",
		Help:  help,
		Flags: load.Flags(
			&cli.FloatFlag{Name: "rate", Value: 8000, Usage: "writes per second on all regions together; 0 for as many as possible", Validator: experiment.AtLeast(0.0)},
			&cli.DurationFlag{Name: "duration", Value: 30 * time.Minute, Usage: "how long the load lasts, in whole seconds", Validator: load.ValidateDuration},
			&cli.FloatFlag{Name: "memory", Value: 300, Usage: "what a region may take, in `MB`", Validator: experiment.AtLeast(0.0)},
		),
		ShortRunFlags:        map[string]string{"rate": "1000", "duration": "20s"},
		SupportsRunningWorld: true,
		EstimatedDuration:    31 * time.Minute, EstimatedShortDuration: 40 * time.Second,
		Run: run,
	}
}

func run(ctx context.Context, l *experiment.Lab) error {
	asked, err := load.FromFlags(ctx, l)
	if err != nil {
		return err
	}
	return l.MeasureAndSave(ctx, func(ctx context.Context, w *experiment.World) (*report.Record, error) {
		trial, err := asked.WithRate(l.Float("rate"), l.Duration("duration")).RunTrial(ctx, w)
		if err != nil {
			return nil, err
		}
		return buildRecord(trial, l.Float("memory")*1e6, w.StateDifference(ctx)), nil
	})
}
