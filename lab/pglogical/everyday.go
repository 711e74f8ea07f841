package pglogical

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// typicalWriteRates are typical production rates, in writes per second over all regions.
var typicalWriteRates = []float64{50, 500, 2000, 3000}

// fixedRateResult is the CPU time and latency of one system at one of the typicalWriteRates.
type fixedRateResult struct {
	System string        `json:"system"`
	Round  int           `json:"round"`
	Rate   float64       `json:"rate"`
	Writes int           `json:"writes"`
	Failed int           `json:"failed"`
	CPU    time.Duration `json:"cpu_ns"` // CPU time of regions and databases
	P50    time.Duration `json:"p50_ns"` // median time from a write's scheduled start to its response
	P99    time.Duration `json:"p99_ns"`
}

func (d *fixedRateResult) cpuMillisPerWrite() float64 {
	return 1000 * d.CPU.Seconds() / float64(max(1, d.Writes))
}

// measureTypicalRates measures a system at each of the typicalWriteRates. It fails if the system has stopped
// replicating, which would lower its cost.
func (t *benchmark) measureTypicalRates(ctx context.Context, r turn) error {
	for _, rate := range typicalWriteRates {
		if err := t.measureAtRate(ctx, &fixedRateResult{System: r.system, Round: r.round, Rate: rate}, r); err != nil {
			return err
		}
	}
	if err := awaitReplication(ctx, r, t.BaseTopology().RegionNames()); err != nil {
		return fmt.Errorf("wait for replication: %w", err)
	}
	return nil
}

// measureAtRate writes to the running system r at d.Rate, and stores CPU time and latencies in the result d. It first
// warms up caches and query plans, for a third of the measured time.
func (t *benchmark) measureAtRate(ctx context.Context, d *fixedRateResult, r runningSystem) error {
	lasts := t.results.Duration / time.Duration(len(typicalWriteRates))
	if _, err := t.sendTimedWrites(ctx, r, d.Rate, lasts/3); err != nil {
		return err
	}
	parts, kinds := r.processes()
	var took []time.Duration
	var err error
	d.CPU, err = meter.TotalCPU(ctx, parts, kinds, func() (err error) {
		took, err = t.sendTimedWrites(ctx, r, d.Rate, lasts)
		return err
	})
	if err != nil {
		return err
	}
	slices.Sort(took)
	d.Failed, _ = slices.BinarySearch(took, 0)
	took = took[d.Failed:]
	if d.Writes = len(took); d.Writes == 0 {
		return fmt.Errorf("%s acknowledges no write", d.System)
	}
	d.P50, d.P99 = took[(len(took)-1)/2], took[(len(took)-1)*99/100]
	t.results.TypicalRateResults = append(t.results.TypicalRateResults, d)
	t.Logf("%-9s %.0f writes/s: %.2f ms of processors each, p50 %s ms, p99 %s ms", d.System, d.Rate, d.cpuMillisPerWrite(), report.Milliseconds(d.P50), report.Milliseconds(d.P99))
	return nil
}

// sendTimedWrites sends open-loop writes round-robin to the regions. It returns each write's latency from its scheduled start, or
// -1 if the write failed.
func (t *benchmark) sendTimedWrites(ctx context.Context, r runningSystem, rate float64, duration time.Duration) ([]time.Duration, error) {
	regions, keys := t.BaseTopology().RegionNames(), rand.NewZipf(rand.New(rand.NewPCG(t.Seed(), uint64(rate))), load.ZipfExponent, 1, load.DefaultKeyCount-1)
	took := make([]time.Duration, int(rate*duration.Seconds()))
	var sending sync.WaitGroup
	begun := time.Now()
	for i := range took {
		due := begun.Add(time.Duration(float64(i) / rate * float64(time.Second)))
		if !poll.Sleep(ctx, time.Until(due)) {
			return nil, ctx.Err()
		}
		region, key := regions[i%len(regions)], strconv.FormatUint(keys.Uint64()+1, 10)
		sending.Go(func() {
			if took[i] = -1; r.put(ctx, region, key, strconv.Itoa(i)) == nil {
				took[i] = time.Since(due)
			}
		})
	}
	sending.Wait()
	return took, ctx.Err()
}

// maxCostRatiosByRate limits Pangea's CPU time and p99 latency at each rate, as multiples of pglogical's. Zero means no limit.
var maxCostRatiosByRate = map[float64]struct{ cpu, p99 float64 }{50: {1.5, 0}, 500: {1.2, 1}, 2000: {0, 1}, 3000: {0, 1}}

// typicalRatesTable returns the table of results at the typicalWriteRates. It also adds assertions about CPU time and latency
// to the result record r.
func (c *comparison) typicalRatesTable(r *report.Record) report.Table {
	t := report.Table{
		Caption: "Fixed rates " + c.network() + ". CPU time is that of all regions and databases per write, including their background work.",
		Header:  []string{"writes/s", "system", "CPU ms", "p50 ms", "p99 ms", "failed"},
	}
	for _, rate := range typicalWriteRates {
		cpu, p99, failed := c.addRateRow(&t, pangeaName, rate)
		theirs, slow, _ := c.addRateRow(&t, baselineName, rate)
		cpu, p99 = cpu/theirs, p99/slow
		t.Add("", "ratio", fmt.Sprintf("%.2f", cpu), "", fmt.Sprintf("%.2f", p99))
		of := r.AssertionGroup(fmt.Sprintf("%.0f writes/s: ", rate))
		of.AssertTiming(failed == 0, "each write is acknowledged", "%d are not", failed)
		if most := maxCostRatiosByRate[rate].cpu; most > 0 {
			of.AssertSpeed(cpu <= most, fmt.Sprintf("a write costs at most %g times the processor time of %s", most, baselineName), "%.2f times", cpu)
		}
		if most := maxCostRatiosByRate[rate].p99; most > 0 {
			of.AssertSpeed(p99 <= most, fmt.Sprintf("the p99 of a write is at most %g times that of %s", most, baselineName), "%.2f times", p99)
		}
	}
	return t
}

// addRateRow adds the results of the named system at rate to t. It returns the median CPU time per write and the median
// p99, in ms, and the number of failed writes.
func (c *comparison) addRateRow(t *report.Table, name string, rate float64) (cpu, p99 float64, failed int) {
	all := slices.DeleteFunc(slices.Clone(c.TypicalRateResults), func(d *fixedRateResult) bool { return d.System != name || d.Rate != rate })
	in := func(took func(*fixedRateResult) time.Duration) trend.Summary {
		return trend.SummariseBy(all, func(d *fixedRateResult) float64 { return 1000 * took(d).Seconds() })
	}
	cost, slowest := trend.SummariseBy(all, (*fixedRateResult).cpuMillisPerWrite), in(func(d *fixedRateResult) time.Duration { return d.P99 })
	for _, d := range all {
		failed += d.Failed
	}
	half := in(func(d *fixedRateResult) time.Duration { return d.P50 })
	t.Add(fmt.Sprintf("%.0f", rate), name, cost.FormatRange("%.2f"), half.FormatRange("%.1f"), slowest.FormatRange("%.1f"), failed)
	return cost.Median, slowest.Median, failed
}
