package alone

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/region/topology"
)

const help = `Measures the first region of topology.yaml as if it had a machine of its own. It uses two
fresh stacks below .pangea/bench (yours must be down; its data stays). In the first, the
other regions take their share of the writes, and their logs are recorded. In the second,
they and their databases are stopped, and these logs are played to the region through the
links. Meanwhile its own clients send their share of the writes, and as many reads.
As root on Linux, the region, its database, its router and its clients have priority over
players and links, which stand for other machines. As the floor, each round also times
upserts into a plain table of the same database, at the rate of the region's own writes.

It exits with 1 if, in the median of the rounds, the p99 of reads reaches 10 ms or that of
writes 15 ms; if an operation fails; or if the players or the region fall behind.

For example: pangea exp alone, or pangea exp alone -rates 1000,5000 -rounds 1`

// Experiment returns the experiment that measures one region as if it had a dedicated machine.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "alone",
		Usage: "time local reads and writes of one region, to which the recorded logs of its peers are played",
		Help:  help,
		Flags: []cli.Flag{
			&cli.FloatSliceFlag{Name: "rates", Value: []float64{2000, 3000, 5000}, Usage: "writes per second of all regions together", Validator: load.ValidateRates},
			&cli.DurationFlag{Name: "step", Value: 15 * time.Second, Usage: "how long each rate lasts, straight and by the router", Validator: experiment.AtLeast(time.Second)},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often each is measured", Validator: experiment.AtLeast(1)},
		},
		ShortRunFlags:     map[string]string{"rates": "600", "step": "3s", "rounds": "1"},
		EstimatedDuration: 12 * time.Minute, EstimatedShortDuration: time.Minute,
		Run: run,
	}
}

func run(ctx context.Context, l *experiment.Lab) error {
	if err := validateTopology(l.BaseTopology()); err != nil {
		return err
	}
	steps := planLoadSteps(l)
	if err := l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error { return recordPeerLogs(ctx, w, steps) }); err != nil {
		return fmt.Errorf("record the logs of the peers: %w", err)
	}
	l.UseAllProcessors() // on a single processor, Go's garbage collector would delay the region's commits
	var trouble string
	err := l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error {
		if err := preallocateWAL(ctx, w, steps); err != nil {
			return err
		}
		return withFakePeers(ctx, w, func(ctx context.Context, fakePeers []*fakePeer) error {
			if err := measureSteps(ctx, w, steps, fakePeers); err != nil {
				return err
			}
			trouble = diagnoseFakePeers(ctx, w)
			return nil
		})
	})
	if err != nil {
		return err
	}
	return l.SaveRecord(buildRecord(l.BaseTopology(), steps[1:], trouble))
}

// measureSteps measures each step. Plain upserts are timed once for each round and rate, between its two routes.
func measureSteps(ctx context.Context, w *experiment.World, steps []*loadStep, fakePeers []*fakePeer) error {
	for i, s := range steps {
		if err := s.measure(ctx, w, fakePeers); err != nil {
			return err
		}
		if !s.ViaRouter {
			if err := s.measureUpserts(ctx, w); err != nil {
				return fmt.Errorf("time plain upserts: %w", err)
			}
			steps[i+1].UpsertMillis = s.UpsertMillis
		}
		w.Logf("%s", s)
	}
	return nil
}

func validateTopology(world *topology.Topology) error {
	switch {
	case len(world.Regions) < 2:
		return errors.New("there is one region: `pangea bench` measures it alone")
	case world.TrustPath != "":
		return errors.New("players have no certificates: leave trust out of topology.yaml")
	case len(world.Clock.Skew) > 0:
		return errors.New("players use the machine's clock: leave clock.skew out of topology.yaml")
	}
	return nil
}

// regionUnderTest returns the region that is measured. All other regions are replaced by fake peers.
func regionUnderTest(world *topology.Topology) topology.Region { return world.Regions[0] }

// planLoadSteps returns a warm-up step, followed by one load step for each round, rate and route.
func planLoadSteps(l *experiment.Lab) []*loadStep {
	rates := l.FloatSlice("rates")
	steps := []*loadStep{{WritesPerSecond: rates[len(rates)-1], ViaRouter: true, Duration: min(5*time.Second, l.Duration("step"))}}
	for round := range l.Int("rounds") {
		for _, rate := range rates {
			for _, routed := range []bool{false, true} {
				steps = append(steps, &loadStep{WritesPerSecond: rate, ViaRouter: routed, Round: round + 1, Duration: l.Duration("step")})
			}
		}
	}
	for i, s := range steps {
		s.seed = l.Seed() + 2*uint64(i)
	}
	return steps
}
