package sale

import (
	"context"
	"math"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/trend"
)

// workloadSwitchInterval is how long the latency comparison sends counter increments before it switches to stock purchases, and
// vice versa.
const workloadSwitchInterval = 2 * time.Second

// latencyComparison compares the latency of counter increments with that of stock purchases that a region can serve
// from its own units. The two are measured in alternating periods.
type latencyComparison struct {
	CounterIncrements []purchaseStats `json:"increments"`
	StockPurchases    []purchaseStats `json:"takes"`
	CrossRegionWaits  uint64          `json:"waited"` // purchases that had to wait for units from another region; expected to be 0
}

// measure sends counter increments and stock purchases in alternating periods, each kind to a single key at the given
// rate. The kind that goes first alternates too.
func (t *latencyComparison) measure(ctx context.Context, w *experiment.World, rate float64) (err error) {
	w.Logf("timing takes and increments by turns")
	ways := []saleStrategy{{buy: incrementCounter}, stockStrategy("turns")}
	if err := ways[1].addInventory(ctx, w, math.MaxInt32); err != nil {
		return err
	}
	for i := -2; i < 2*w.Int("turns"); i++ { // the first turn of each kind is a warm-up that opens connections
		kind, c := (i+i>>1)&1, &buyerLoad{startedAt: time.Now()}
		c.run(ctx, w, ways[kind], rate, int(rate*workloadSwitchInterval.Seconds()))
		if _, err := w.AwaitReplication(ctx); err != nil {
			return err
		}
		if of := []*[]purchaseStats{&t.CounterIncrements, &t.StockPurchases}[kind]; i >= 0 {
			*of = append(*of, summarize(c.purchases, math.MaxInt32, matchAnyPurchase))
		}
	}
	t.CrossRegionWaits, err = countCrossRegionWaits(w)
	return err
}

func incrementCounter(at *client.Client, _ int) purchaseOutcome {
	_, err := at.Call(request.AddToCounter("turns", 1))
	return outcomeOf(err)
}

func summarizeP50(periods []purchaseStats) trend.Summary {
	return trend.SummariseBy(periods, func(t purchaseStats) float64 { return t.Latency.Median })
}

func summarizeP99(periods []purchaseStats) trend.Summary {
	return trend.SummariseBy(periods, func(t purchaseStats) float64 { return t.Latency.P99 })
}

// countAcknowledged returns how many writes were acknowledged and how many were not, summed over the given measurement
// periods.
func countAcknowledged(periods []purchaseStats) (yes, no int) {
	for _, t := range periods {
		yes, no = yes+t.Sold, no+t.Buyers-t.Sold
	}
	return yes, no
}
