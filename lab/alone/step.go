package alone

import (
	"context"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
)

// step is one stretch of load, and what was measured of it.
type step struct {
	Rate     float64       `json:"rate"` // writes per second of the world
	Routed   bool          `json:"routed"`
	Round    int           `json:"round"` // 0 warms up
	Duration time.Duration `json:"duration_ns"`

	Load     *measure.Report          `json:"load"`
	Played   int                      `json:"played"` // events of the peers
	First    bool                     `json:"first"`  // the region's processes had priority
	CPU      map[string]time.Duration `json:"cpu_ns"`
	Took     time.Duration            `json:"took_ns"`  // the time in which CPU was used
	Drain    time.Duration            `json:"drain_ns"` // from then until the region had applied all
	seed     uint64
	recorded map[string]tape // by peer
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
	pids[playing], s.First = os.Getpid(), true
	for _, part := range partsOf(measured(w.Topology).Name) {
		s.First = experiment.Prefer(pids[part]) && s.First
	}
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

// partsOf lists the processes that a region's own machine would run.
func partsOf(region string) []string {
	return []string{"region-" + region, "postgres-" + region, "router-" + region}
}

// The names in step.CPU of processes that are no parts of the stack.
const playing, clients = "players", "clients"

// load plays the tapes while the region's clients send their operations.
func (s *step) load(ctx context.Context, w *experiment.World, players []*player) (result *gen.Result, err error) {
	all, ctx := errgroup.WithContext(ctx)
	for _, p := range players {
		s.Played += s.recorded[p.name].events()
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
