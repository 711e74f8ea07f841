package simulation_test

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/simulation"
)

// Whole regions run under schedules that aim where it hurts, and every promise that clients can see is kept.
// The seeds are always the same, unless PANGEA_SIMULATE says how long to search among new ones, such as 10m.
// PANGEA_SEED repeats a schedule, and PANGEA_SCHEDULE plays one of a file; both show what happens.
func TestSimulation_KeepsEveryPromise(t *testing.T) {
	seed, one := seed(t)
	steps := draw(t, seed)
	if file := os.Getenv("PANGEA_SCHEDULE"); file != "" {
		steps, one = read(t, file), true
	}
	if !one {
		search(t, searchDuration(t))
		return
	}
	t.Logf("the schedule:\n%s", simulation.FormatSchedule(steps))
	if _, err := simulation.Run(t, seed, steps, slog.New(slog.NewTextHandler(t.Output(), nil))); err != nil {
		t.Logf("%v; looking for a smaller schedule", err)
		shrink(t, seed, steps, err)
	}
}

// draw draws the schedule of a seed: each fifth one deletes records, each fifth has atomic batches, and each third of the others is near a
// schedule that broke a promise once. PANGEA_DRAW keeps to one kind. In each seventh schedule people are
// erased too, and in all with PANGEA_ERASE. Each third one has a shop, and all with PANGEA_SELL. Each tenth one instead has a region
// that is away for long, or a world of one region. Beyond the fixed seeds about a quarter have probes, and all with PANGEA_PROBE.
// The same holds for indexes and PANGEA_INDEX. Databases fail over in each eighth schedule, and in all with PANGEA_FAILOVER.
func draw(t *testing.T, seed uint64) []simulation.Step {
	switch cmp.Or(os.Getenv("PANGEA_DRAW"), [20]string{9: "away", 19: "alone"}[seed%20]) {
	case "away":
		return simulation.LongOutageSchedule(seed)
	case "alone":
		return simulation.SingleRegionSchedule(seed)
	}
	steps := drawKind(t, seed)
	if seed/6%3 == 1 || os.Getenv("PANGEA_SELL") != "" {
		steps = simulation.WithStockSales(seed, steps)
	}
	if seed%8 == 3 || os.Getenv("PANGEA_FAILOVER") != "" {
		steps = simulation.WithDatabaseFailovers(seed, steps)
	}
	if seed%7 == 1 || os.Getenv("PANGEA_ERASE") != "" {
		steps = simulation.WithErasures(seed, steps)
	}
	if seed > fixed && seed%11 < 3 || os.Getenv("PANGEA_PROBE") != "" {
		steps = simulation.WithProbes(seed, steps)
	}
	if seed > fixed && seed%13 < 3 || os.Getenv("PANGEA_INDEX") != "" {
		steps = simulation.WithIndexes(seed, steps)
	}
	return steps
}

func drawKind(t *testing.T, seed uint64) []simulation.Step {
	kind := []string{"near", "any", "votes", "near", "any", "parts"}[seed%6]
	kind = cmp.Or([5]string{0: "lives", 2: "batches"}[seed%5], kind)
	switch cmp.Or(os.Getenv("PANGEA_DRAW"), kind) {
	case "lives":
		return simulation.DeletionSchedule(seed)
	case "batches":
		return simulation.BatchSchedule(seed)
	case "near":
		known := files(t, "testdata")
		return simulation.MutateSchedule(seed, read(t, known[seed/3%uint64(len(known))]))
	case "votes":
		return simulation.ElectionSchedule(seed)
	case "parts":
		return simulation.PartitionSchedule(seed)
	}
	return simulation.MixedFaultSchedule(seed)
}

func files(t *testing.T, folder string) []string {
	known, err := filepath.Glob(folder + "/*.txt")
	if err != nil || len(known) == 0 {
		t.Fatalf("there are no files in %s: %v", folder, err)
	}
	return known
}

func seed(t *testing.T) (seed uint64, given bool) {
	text := os.Getenv("PANGEA_SEED")
	if text == "" {
		return 0, false
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("PANGEA_SEED: %v", err)
	}
	return seed, true
}

// read reads a schedule.
func read(t *testing.T, file string) []simulation.Step {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	steps, err := simulation.Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return steps
}

// searchDuration returns PANGEA_SIMULATE, or 0 if it is not set.
func searchDuration(t *testing.T) time.Duration {
	text := os.Getenv("PANGEA_SIMULATE")
	if text == "" {
		return 0
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("PANGEA_SIMULATE: %v", err)
	}
	return d
}

// fixed is the number of seeds that the full tier plays, and that a search tries first.
const fixed = 300

// search plays schedules on two processors until one fails, which it makes small. If lasts is 0, it plays a fixed
// number of them, however slow the machine is.
func search(t *testing.T, lasts time.Duration) {
	last := tier.Rounds[uint64](20, fixed)
	begun, random := time.Now(), uint64(time.Now().UnixNano())
	var drawn, played, failed, etags, conditions atomic.Uint64
	t.Run("seeds", func(t *testing.T) {
		for worker := range 2 {
			t.Run(strconv.Itoa(worker), func(t *testing.T) {
				t.Parallel()
				for failed.Load() == 0 {
					seed := drawn.Add(1)
					if seed > last && time.Since(begun) >= lasts {
						return
					}
					played.Add(1)
					if seed > fixed {
						seed += random
					}
					steps := draw(t, seed)
					counts, err := simulation.Run(t, seed, steps, slog.New(slog.DiscardHandler))
					etags.Add(uint64(counts["ETag at a vector"]))
					conditions.Add(uint64(counts["condition"]))
					if err == nil || failed.Add(1) > 1 {
						continue
					}
					t.Logf("PANGEA_SEED=%d fails, schedule %d, after %s: %.300v", seed, played.Load(), time.Since(begun).Round(time.Second), err)
					shrink(t, seed, steps, err)
				}
			})
		}
	})
	t.Logf("%d schedules in %s, those after %d from seed %d on", played.Load(), time.Since(begun).Round(time.Second), fixed, random)
	t.Logf("checked %d ETags at equal vectors and %d conditional writes", etags.Load(), conditions.Load())
}

func shrink(t *testing.T, seed uint64, steps []simulation.Step, err error) {
	small, err := simulation.Shrink(t, seed, steps, err, time.Minute)
	t.Errorf("a small schedule, for testdata:\n%s\n%v", simulation.FormatSchedule(small), err)
}

// Each file is a schedule that once failed. Those in anomalies cause permitted anomalies and test the checker; the
// fault search does not vary them.
func TestSimulation_Regressions(t *testing.T) {
	for _, file := range append(files(t, "testdata"), files(t, "testdata/anomalies")...) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			steps := read(t, file)
			for seed := range tier.Rounds[uint64](1, 3) {
				if _, err := simulation.Run(t, seed, steps, slog.New(slog.DiscardHandler)); err != nil {
					t.Fatalf("with seed %d: %v", seed, err)
				}
			}
		})
	}
}
