// Package soak runs a constant load for a long time, and checks that replication lag, memory and latency do not grow.
//
// The test for rising lag gives a false positive in one run of forty (docs/decisions/014). The tables show each slope
// with its confidence interval.
package soak

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), loads
its regions at one rate for a long time, and shows lag per link, writes/s, response
time and memory over time. Then it deletes that stack.

With -users it first imports that many users, with four records each and an index, and
then writes and reads them, both at the rate. From minute 18 to 21 of 30 it also imports
new users and writes records that expire. Without it, the load writes to an empty world.

With -running it loads what runs, which must already have the users. It changes their
records, and the new users remain. All claims are shown, but those of speed do not
affect the exit status.

It exits with 1 unless all of this holds: every write was acknowledged, at the rate;
over the last two thirds the lag of no link rises (with 95 % confidence for all links
together), nor the memory of a region by more than 5 %; replication ends within 2 s
after the load; a region takes no more than -memory; the regions' digests are equal.
Writes must be visible elsewhere within 1 s (p50) and 3 s (p99), during the import too.
With -users, every read must find its record, and the import and the expiries complete.
The live heap must not rise by more than 5 % either. The regions of a fresh stack then
have GOGC=100, as in a deployment, unless the environment sets it.

For example: pangea exp soak -users 2500000 -connections 512, or pangea exp soak -rate 12000 -name soak-12000`

const defaultRateWithUsers = 3000

// deploymentGCPercent is Go's default for GOGC, which the packages and the chart keep.
const deploymentGCPercent = 100

// Experiment returns the soak test.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "soak",
		Usage: "load a fresh stack for 30 min, and check that neither lag nor memory rises",
		Help:  help,
		Flags: load.Flags(
			&cli.IntFlag{Name: "users", Usage: "write and read the records of this many users; 2500000 have ten million records", Validator: experiment.Between(0, 1_000_000_000)},
			&cli.FloatFlag{Name: "rate", Value: 8000, DefaultText: "8000, or 3000 with -users", Usage: "writes per second on all regions together; 0 for as many as possible", Validator: experiment.AtLeast(0.0)},
			&cli.DurationFlag{Name: "duration", Value: 30 * time.Minute, Usage: "how long the load lasts, in whole seconds", Validator: load.ValidateDuration},
			&cli.FloatFlag{Name: "memory", Value: 300, Usage: "what a region may take, in `MB`", Validator: experiment.AtLeast(0.0)},
		),
		ShortRunFlags:        map[string]string{"rate": "1000", "duration": "20s"},
		SupportsRunningWorld: true,
		EstimatedDuration:    31 * time.Minute, EstimatedShortDuration: 40 * time.Second,
		Run: run,
	}
}

// findings holds the measurements of one run.
type findings struct {
	*load.Trial
	Course     []load.Period `json:"periods"`
	Running    bool          `json:"running"` // whether the world was already running
	Indexes    []string      `json:"indexes,omitempty"`
	Difference string        `json:"difference"` // how the regions' final states differ
	// Warnings is empty with the flag -running, because such a world may keep its logs elsewhere.
	Warnings      []warning `json:"warnings,omitempty"`
	regionMetrics           // The counts are those during the load.

	// These fields are set only with the flag -users.
	Users int                `json:"users,omitempty"`
	Reads load.ResponseStats `json:"reads,omitzero"`
	Bulk  bulkWork           `json:"bulk,omitzero"`
}

func run(ctx context.Context, l *experiment.Lab) error {
	writes, err := writesFromFlags(ctx, l)
	if err != nil {
		return err
	}
	f, world := &findings{Users: l.Int("users"), Running: l.Bool("running")}, l.BaseTopology()
	if f.Users > 0 && !f.Running {
		world = withCityIndex(world)
		l.SetGCPercent(deploymentGCPercent)
	}
	if err := l.WithWorld(ctx, world, func(w *experiment.World) error { return f.measure(ctx, w, writes) }); err != nil {
		return err
	}
	return l.SaveRecord(buildRecord(f, l.Float("memory")*1e6))
}

func writesFromFlags(ctx context.Context, l *experiment.Lab) (load.Load, error) {
	writes, err := load.FromFlags(ctx, l)
	writes = writes.WithRate(l.Float("rate"), l.Duration("duration"))
	if err != nil || l.Int("users") == 0 {
		return writes, err
	}
	if l.IsSet("write") || writes.RowsPerRequest > 1 || writes.Rate == 0 {
		return writes, errors.New("-users sends single writes of three classes at a fixed rate: leave out -write, -batch and -rate 0")
	}
	writes.Operation, writes.KeyCount = load.WriteUsers, l.Int("users")
	if !l.IsSet("rate") {
		writes.Rate = defaultRateWithUsers
	}
	return writes, nil
}

func (f *findings) measure(ctx context.Context, w *experiment.World, writes load.Load) (err error) {
	if err := f.prepareUsers(ctx, w); err != nil {
		return err
	}
	before := scrapeAll(w.Regions)
	if f.Users > 0 {
		err = f.loadUsers(ctx, w, writes)
	} else {
		f.Trial, err = writes.RunTrial(ctx, w)
	}
	if err != nil {
		return err
	}
	for _, d := range w.Topology.Indexes {
		f.Indexes = append(f.Indexes, d.Name)
	}
	f.regionMetrics = metricsBetween(before, scrapeAll(w.Regions))
	if !f.Running {
		if f.Warnings, err = readWarnings(w, f.Started()); err != nil {
			f.Warnings = []warning{{Region: "all", Message: "the logs could not be read", Attributes: err.Error()}} // The other results are still valid.
		}
	}
	f.Course, f.Difference = f.Periods(), w.StateDifference(ctx)
	return nil
}
