package sale

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays). Buyers come at
-rate and want a unit each: 90 % in us, 9 % in eu and 1 % in ap. First it times takes from a
large stock and increments of a counter, by turns.

Then it sells -pieces from a stock, as many from a counter, and -handles units with a handle
for each, at a rate that is lower in proportion. Each time eu is cut off for -cut, over the
moment at which as many buyers have come as there are units. One more stock is sold without a cut.

It exits with 1 unless all of this holds: the stock sells each unit, and none twice; the
counter sells more than it has; outside the cut at most 1 % of the takes wait for another
region; the p99 of a take is at most 1.2 times that of an increment.

For example: pangea exp stock, or pangea exp stock -short`

// Experiment returns the experiment `pangea exp stock`.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "stock",
		Usage: "sell a stock while a region is cut off, beside a counter and a handle for each unit",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "pieces", Value: 100_000, Usage: "units in the stock, and in the counter", Validator: experiment.Between(10, 1_000_000)},
			&cli.IntFlag{Name: "handles", Value: 1000, Usage: "units that are sold by a handle each", Validator: experiment.Between(10, 1_000_000)},
			&cli.FloatFlag{Name: "rate", Value: 1000, Usage: "buyers per second in all regions together", Validator: experiment.AtLeast(1.0)},
			&cli.DurationFlag{Name: "cut", Value: time.Minute, Usage: "how long eu is cut off", Validator: experiment.AtLeast(time.Second)},
			&cli.IntFlag{Name: "turns", Value: 20, Usage: "how often takes and increments are timed, for two seconds each", Validator: experiment.AtLeast(1)},
		},
		ShortRunFlags:     map[string]string{"pieces": "1500", "handles": "60", "rate": "100", "cut": "8s", "turns": "2"},
		EstimatedDuration: 10 * time.Minute, EstimatedShortDuration: 2 * time.Minute,
		Run: run,
	}
}

// The regions, in descending order of demand.
const highDemandRegion, partitionedRegion, lowDemandRegion = "us", "eu", "ap"

func regions() []string { return []string{highDemandRegion, partitionedRegion, lowDemandRegion} }

// experimentResults holds the measurements of one run.
type experimentResults struct {
	Latencies            latencyComparison `json:"turns"`
	SaleWithoutPartition *saleResult       `json:"stock_without_a_cut"`
	SaleUsingStock       *saleResult       `json:"stock"`
	SaleUsingCounter     *saleResult       `json:"counter"`
	SaleUsingUniqueNames *saleResult       `json:"handles"`
	UnitsLeft            int64             `json:"left"` // the units left in the stock after the sale
	StateDifference      string            `json:"difference"`
}

func run(ctx context.Context, l *experiment.Lab) error {
	for _, name := range regions() {
		if _, err := l.BaseTopology().Region(name); err != nil {
			return err
		}
	}
	p := salePlan{units: l.Int("pieces"), buyersPerSecond: l.Float("rate"), partitionDuration: l.Duration("cut")}
	if p.partitionStart() <= 0 {
		return errors.New("the cut is longer than the sale: give a shorter -cut, more -pieces or a lower -rate")
	}
	f := &experimentResults{}
	if err := l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error { return f.measure(ctx, w, p) }); err != nil {
		return err
	}
	return l.SaveRecord(f.buildRecord(p))
}

func (f *experimentResults) measure(ctx context.Context, w *experiment.World, p salePlan) (err error) {
	if err = f.Latencies.measure(ctx, w, p.buyersPerSecond); err != nil {
		return err
	}
	calm := stockStrategy("calm")
	calm.name += " without a cut"
	if f.SaleWithoutPartition, err = (salePlan{units: p.units, buyersPerSecond: p.buyersPerSecond}).runSale(ctx, w, calm); err != nil {
		return err
	}
	if f.SaleUsingStock, err = p.runSale(ctx, w, stockStrategy("sale")); err != nil {
		return err
	}
	if f.UnitsLeft, err = unitsLeft(w, "sale"); err != nil {
		return err
	}
	if f.SaleUsingCounter, err = p.runSale(ctx, w, counterStrategy("sale")); err != nil {
		return err
	}
	if f.SaleUsingUniqueNames, err = p.scaledToUnits(w.Int("handles")).runSale(ctx, w, uniqueNamePerUnitStrategy("sale")); err != nil {
		return err
	}
	f.StateDifference = w.StateDifference(ctx)
	return nil
}
