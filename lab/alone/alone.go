// Package alone measures a region that has the machine to itself, as it has in production.
//
//	first world:   gen ─▶ the peers ─▶ their logs ─▶ tapes
//	second world:  gen ─▶ the region ◀─ links ◀─ a player for each peer ◀─ tapes
//
// A player has a peer's address and a real stream, but no database and no HTTP. It publishes the entries of its tape at their
// recorded pace, reads the region's log, and reports as a peer does. It neither votes nor decides, so the load has no handles.
package alone

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/region/topology"
)

const help = `Measures the first region of topology.yaml as if it had a machine of its own. It uses two
fresh stacks below .pangea/bench (yours must be down; its data stays). In the first, the
other regions take their share of the writes, and their logs are recorded. In the second,
they and their databases are stopped, and these logs are played to the region through the
links. Meanwhile its own clients send their share of the writes, and as many reads.

It exits with 1 if the p99 of reads is not below 10 ms or that of writes below 15 ms, if an
operation fails, or if the region does not apply all that was played.

For example: pangea exp alone, or pangea exp alone -rates 5000,10000 -rounds 1`

// Experiment is the one of a region with a machine of its own.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "alone",
		Usage: "time local reads and writes of one region, to which the recorded logs of its peers are played",
		Help:  help,
		Flags: []cli.Flag{
			&cli.FloatSliceFlag{Name: "rates", Value: []float64{2000, 3000, 5000}, Usage: "writes per second of all regions together", Validator: load.Rising},
			&cli.DurationFlag{Name: "step", Value: 15 * time.Second, Usage: "how long each rate lasts, straight and by the router", Validator: experiment.AtLeast(time.Second)},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "how often each is measured", Validator: experiment.AtLeast(1)},
		},
		Short: map[string]string{"rates": "600", "step": "3s", "rounds": "1"},
		Takes: 10 * time.Minute, TakesShort: time.Minute,
		Run: run,
	}
}

// step is one stretch of load, and what was measured of it.
type step struct {
	Rate     float64       `json:"rate"` // writes per second of the world
	Routed   bool          `json:"routed"`
	Round    int           `json:"round"` // 0 warms up
	Duration time.Duration `json:"duration_ns"`

	Load     *measure.Report          `json:"load"`
	Played   int                      `json:"played"` // writes of the peers
	CPU      map[string]time.Duration `json:"cpu_ns"`
	Took     time.Duration            `json:"took_ns"`  // the time in which CPU was used
	Drain    time.Duration            `json:"drain_ns"` // from then until the region had applied all
	seed     uint64
	recorded map[string]tape // by peer
}

func run(ctx context.Context, l *experiment.Lab) error {
	if err := suits(l.Base()); err != nil {
		return err
	}
	steps := plan(l)
	if err := l.In(ctx, l.Base(), func(w *experiment.World) error { return recordTapes(ctx, w, steps) }); err != nil {
		return fmt.Errorf("record the logs of the peers: %w", err)
	}
	var doubt string
	err := l.In(ctx, l.Base(), func(w *experiment.World) error {
		return withPlayers(ctx, w, func(ctx context.Context, players []*player) error {
			for _, s := range steps {
				if err := s.measure(ctx, w, players); err != nil {
					return err
				}
				l.Say("%s", s)
			}
			doubt = whyNoPeers(ctx, w)
			return nil
		})
	})
	if err != nil {
		return err
	}
	return l.Record(record(l.Base(), steps[1:], doubt))
}

func suits(world *topology.Topology) error {
	switch {
	case len(world.Regions) < 2:
		return errors.New("there is one region: `pangea bench` measures it alone")
	case world.Trust != "":
		return errors.New("players have no certificates: leave trust out of topology.yaml")
	}
	return nil
}

// measured is the region that is measured. All others are played.
func measured(world *topology.Topology) topology.Region { return world.Regions[0] }

// plan lists the steps in their order. The first one fills caches and pools of connections.
func plan(l *experiment.Lab) []*step {
	rates := l.FloatSlice("rates")
	steps := []*step{{Rate: rates[0], Routed: true, Duration: min(5*time.Second, l.Duration("step"))}}
	for round := range l.Int("rounds") {
		for _, rate := range rates {
			for _, routed := range []bool{false, true} {
				steps = append(steps, &step{Rate: rate, Routed: routed, Round: round + 1, Duration: l.Duration("step")})
			}
		}
	}
	for i, s := range steps {
		s.seed = l.Seed() + 2*uint64(i)
	}
	return steps
}

// generate sends a region's share of the step's writes to each address. All loads have the same keys.
func (s *step) generate(ctx context.Context, w *experiment.World, seed uint64, reads int, addresses ...string) (*gen.Result, error) {
	writes := s.Rate * float64(len(addresses)) / float64(len(w.Topology.Regions))
	flags := []string{
		"-rate", fmt.Sprint(writes * 100 / float64(100-reads)), "-reads", fmt.Sprint(reads),
		"-duration", s.Duration.String(), "-seed", fmt.Sprint(seed), "-prefix", "alone-",
	}
	for _, address := range addresses {
		flags = append(flags, "-target", "http://"+address)
	}
	return w.Generate(ctx, func(int, bool) {}, flags...)
}

// measure runs the step, and waits until the region has applied what was played.
func (s *step) measure(ctx context.Context, w *experiment.World, players []*player) error {
	pids, err := w.Parts.Pids()
	if err != nil {
		return err
	}
	pids[playing] = os.Getpid()
	var result *gen.Result
	begun := time.Now()
	s.CPU, err = meter.Costs(ctx, pids, func() (err error) {
		result, err = s.load(ctx, w, players)
		return err
	})
	if err != nil {
		return err
	}
	s.Took, s.Load, s.CPU[clients] = time.Since(begun), result.Report, result.CPU
	err = awaitApplied(ctx, w, players)
	s.Drain = time.Since(begun) - s.Took
	return err
}

// The names in step.CPU of processes that are no parts of the stack.
const playing, clients = "players", "clients"

// load plays the tapes while the region's clients send their operations.
func (s *step) load(ctx context.Context, w *experiment.World, players []*player) (result *gen.Result, err error) {
	all, ctx := errgroup.WithContext(ctx)
	for _, p := range players {
		s.Played += s.recorded[p.name].writes()
		all.Go(func() error { return p.play(ctx, s.recorded[p.name]) })
	}
	address := measured(w.Topology).HTTP
	if s.Routed {
		address = measured(w.Topology).Router
	}
	all.Go(func() (err error) {
		result, err = s.generate(ctx, w, s.seed+1, 50, address)
		return err
	})
	err = all.Wait()
	return result, err
}
