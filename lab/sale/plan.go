package sale

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
)

// salePlan holds the parameters of a sale.
type salePlan struct {
	units             int
	buyersPerSecond   float64
	partitionDuration time.Duration // the duration of the partition; 0 for none
}

// sellOutTime returns the time after which as many buyers have arrived as there are units.
func (p salePlan) sellOutTime() time.Duration {
	return time.Duration(float64(p.units) / p.buyersPerSecond * float64(time.Second))
}

// partitionStart returns when the partition begins. It is timed for the worst case: the units sell out during it.
func (p salePlan) partitionStart() time.Duration {
	return p.sellOutTime() + p.partitionDuration/12 - p.partitionDuration
}

// scaledToUnits returns a plan with the same timing for a different number of units.
func (p salePlan) scaledToUnits(units int) salePlan {
	return salePlan{units, p.buyersPerSecond * float64(units) / float64(p.units), p.partitionDuration}
}

// The phases of a sale.
const (
	beforePartition = iota
	duringPartition
	afterPartition
	numPhases
)

// saleResult holds the measurements of one sale.
type saleResult struct {
	Strategy         string                   `json:"way"`
	Units            int                      `json:"pieces"`
	Total            purchaseStats            `json:"all"`
	Phases           [numPhases]purchaseStats `json:"phases"` // purchases, by the phase in which their response arrived
	Regions          map[string]purchaseStats `json:"regions"`
	CrossRegionWaits [numPhases]uint64        `json:"waited"` // purchases in each phase that had to wait for units from another region

	phaseEnds      [numPhases]time.Duration
	unitsSoldCurve report.Curve
}

// runSale runs one sale with the given strategy.
func (p salePlan) runSale(ctx context.Context, w *experiment.World, by saleStrategy) (*saleResult, error) {
	w.Logf("%s: selling %d units", by.name, p.units)
	if err := by.addInventory(ctx, w, p.units); err != nil {
		return nil, err
	}
	r, c := &saleResult{Strategy: by.name, Units: p.units, Regions: map[string]purchaseStats{}}, &buyerLoad{startedAt: time.Now()}
	open, closeShop := context.WithTimeout(ctx, 3*p.sellOutTime())
	var buyers sync.WaitGroup
	buyers.Go(func() { c.run(open, w, by, p.buyersPerSecond, 3*p.units) })
	end := func() { closeShop(); buyers.Wait() }
	defer end()
	err := r.runPhases(w, c, [numPhases]func() error{
		beforePartition: func() error { return chaos.Sleep(ctx, p.partitionStart()) },
		duringPartition: func() error { return p.runPartition(ctx, w) },
		afterPartition: func() error {
			for chaos.Sleep(open, time.Second) == nil && c.soldOutStreakDuration() < 3*time.Second {
			}
			end()
			_, err := w.AwaitReplication(ctx)
			return err
		},
	})
	if err != nil {
		return nil, err
	}
	r.summarizePurchases(c.purchases)
	return r, nil
}

// runPartition drops all traffic to and from partitionedRegion for the planned time, and then heals the links.
func (p salePlan) runPartition(ctx context.Context, w *experiment.World) error {
	if p.partitionDuration == 0 {
		return nil
	}
	cut, err := w.Chaos().Partition([]string{partitionedRegion}, string(links.Blackhole))
	if err != nil {
		return err
	}
	return errors.Join(experiment.InjectFault(ctx, cut), chaos.Sleep(ctx, p.partitionDuration), cut.Heal(context.WithoutCancel(ctx)))
}

// runPhases runs steps in order, one per phase of the sale. For each phase it records the end time, and how many
// purchases had to wait for units from another region.
func (r *saleResult) runPhases(w *experiment.World, c *buyerLoad, steps [numPhases]func() error) error {
	earlier, err := countCrossRegionWaits(w)
	if err != nil {
		return err
	}
	for phase, step := range steps {
		if err := step(); err != nil {
			return err
		}
		r.phaseEnds[phase] = time.Since(c.startedAt)
		now, err := countCrossRegionWaits(w)
		if err != nil {
			return err
		}
		r.CrossRegionWaits[phase], earlier = now-earlier, now
	}
	return nil
}

func (r *saleResult) summarizePurchases(purchases []purchase) {
	r.Total = summarize(purchases, r.Units, matchAnyPurchase)
	for _, name := range regions() {
		r.Regions[name] = summarize(purchases, r.Units, func(v purchase) bool { return v.region == name })
	}
	begins := time.Duration(0)
	for phase, ends := range r.phaseEnds {
		r.Phases[phase] = summarize(purchases, r.Units, func(v purchase) bool { return begins <= v.finishedAt && v.finishedAt < ends })
		begins = ends
	}
	r.unitsSoldCurve.Name = r.Strategy
	n, next := 0, time.Duration(0)
	for _, v := range purchases {
		if v.outcome == sold {
			n++
		}
		if v.finishedAt >= next {
			r.unitsSoldCurve.Points = append(r.unitsSoldCurve.Points, report.XY{X: next.Seconds(), Y: 100 * float64(n) / float64(r.Units)})
			next = v.finishedAt.Truncate(time.Second) + time.Second
		}
	}
}

// countCrossRegionWaits returns how many stock purchases have had to wait for units from another region so far, summed over
// the metrics of all regions.
func countCrossRegionWaits(w *experiment.World) (n uint64, err error) {
	for name, c := range w.Regions {
		metrics, err := meter.ScrapeMetrics(c)
		if err != nil {
			return 0, fmt.Errorf("ask %s: %w", name, err)
		}
		series := metrics["pangea_stock_wait_seconds"].GetMetric()
		if len(series) == 0 {
			return 0, fmt.Errorf("%s has no metric pangea_stock_wait_seconds", name)
		}
		n += series[0].GetHistogram().GetSampleCount()
	}
	return n, nil
}
