package sale

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/trend"
)

// maxRequestsInFlight limits the requests in flight. Further buyers queue, and the time in the queue counts as latency.
const maxRequestsInFlight = 2000

// purchase is the result of one buyer's request. Its times are relative to the scheduled arrival of the first buyer.
type purchase struct {
	region                  string
	scheduledAt, finishedAt time.Duration
	outcome                 purchaseOutcome
}

// buyerLoad is an open-loop load: buyers arrive at a constant rate, however long earlier buyers wait.
type buyerLoad struct {
	startedAt time.Time

	mu                 sync.Mutex
	purchases          []purchase    // in the order of their responses
	soldOutStreakStart time.Duration // the time of the last response other than "sold out"
}

// run sends one purchase request for each of n buyers at the given rate, and waits for the responses. It stops early if
// ctx ends.
func (c *buyerLoad) run(ctx context.Context, w *experiment.World, by saleStrategy, rate float64, n int) {
	var buyers sync.WaitGroup
	r, waiting := rand.New(rand.NewPCG(w.Seed(), 0)), make(chan struct{}, maxRequestsInFlight)
	gen.SendAtRate(ctx, c.startedAt, rate, uint64(n), func(i uint64, due time.Time) {
		v := purchase{region: pickBuyerRegion(r.IntN(100)), scheduledAt: due.Sub(c.startedAt)}
		waiting <- struct{}{}
		buyers.Go(func() {
			v.outcome = by.buy(w.Regions[v.region], int(i))
			<-waiting
			c.record(v)
		})
	})
	buyers.Wait()
}

// pickBuyerRegion maps a number from 0 to 99 to a region, in the ratio 90:9:1.
func pickBuyerRegion(percent int) string {
	switch {
	case percent < 90:
		return highDemandRegion
	case percent < 99:
		return partitionedRegion
	}
	return lowDemandRegion
}

func (c *buyerLoad) record(v purchase) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.finishedAt = time.Since(c.startedAt); v.outcome != soldOut {
		c.soldOutStreakStart = v.finishedAt
	}
	c.purchases = append(c.purchases, v)
}

// soldOutStreakDuration returns how long every response has been "sold out".
func (c *buyerLoad) soldOutStreakDuration() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.startedAt) - c.soldOutStreakStart
}

// purchaseStats summarizes a set of purchases.
type purchaseStats struct {
	Buyers              int           `json:"buyers"`
	Sold                int           `json:"sold"`
	RefusedDespiteStock int           `json:"refused_though_left"` // buyers refused while a unit was certainly unsold
	NoResponse          int           `json:"unanswered"`
	Latency             trend.Summary `json:"took_ms"` // the latency of successful purchases, from each buyer's scheduled arrival
}

// summarize returns the statistics of the purchases for which include returns true.
func summarize(purchases []purchase, unitsOnSale int, include func(purchase) bool) (t purchaseStats) {
	var took []float64
	for _, v := range purchases {
		if v.outcome == sold || v.outcome == noResponse {
			unitsOnSale--
		}
		if !include(v) {
			continue
		}
		switch t.Buyers++; {
		case v.outcome == sold:
			t.Sold, took = t.Sold+1, append(took, 1000*(v.finishedAt-v.scheduledAt).Seconds())
		case v.outcome == noResponse:
			t.NoResponse++
		case unitsOnSale > 0:
			t.RefusedDespiteStock++
		}
	}
	t.Latency = trend.Summarise(took)
	return t
}

func matchAnyPurchase(purchase) bool { return true }
