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

// maxWaiting limits the requests in flight. Further buyers queue, and the time in the queue counts as latency.
const maxWaiting = 2000

// purchase is the result of one buyer's request. Its times are relative to the scheduled arrival of the first buyer.
type visit struct {
	region        string
	due, answered time.Duration
	outcome       outcome
}

// buyerLoad is an open-loop load: buyers arrive at a constant rate, however long earlier buyers wait.
type crowd struct {
	begun time.Time

	mu     sync.Mutex
	visits []visit       // in the order of their responses
	open   time.Duration // the time of the last response other than "sold out"
}

// run sends n buyers, or fewer if ctx ends, and waits for their responses.
func (c *crowd) come(ctx context.Context, w *experiment.World, by way, rate float64, n int) {
	var buyers sync.WaitGroup
	r, waiting := rand.New(rand.NewPCG(w.Seed(), 0)), make(chan struct{}, maxWaiting)
	gen.Pace(ctx, c.begun, rate, uint64(n), func(i uint64, due time.Time) {
		v := visit{region: regionOf(r.IntN(100)), due: due.Sub(c.begun)}
		waiting <- struct{}{}
		buyers.Go(func() {
			v.outcome = by.buy(w.Regions[v.region], int(i))
			<-waiting
			c.note(v)
		})
	})
	buyers.Wait()
}

// regionOf maps a number from 0 to 99 to a region, in the ratio 90:9:1.
func regionOf(percent int) string {
	switch {
	case percent < 90:
		return busy
	case percent < 99:
		return cutOff
	}
	return quiet
}

func (c *crowd) note(v visit) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.answered = time.Since(c.begun); v.outcome != soldOut {
		c.open = v.answered
	}
	c.visits = append(c.visits, v)
}

// soldOutFor returns how long every response has been "sold out".
func (c *crowd) soldOutFor() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.begun) - c.open
}

// tally summarizes a set of purchases.
type tally struct {
	Buyers     int           `json:"buyers"`
	Sold       int           `json:"sold"`
	Needlessly int           `json:"refused_though_left"` // buyers refused while a unit was certainly unsold
	Unanswered int           `json:"unanswered"`
	Took       trend.Summary `json:"took_ms"` // the latency of successful purchases, from each buyer's scheduled arrival
}

// summarize returns the tally of the purchases for which picked is true, in a sale of the given number of units.
func sum(visits []visit, pieces int, picked func(visit) bool) (t tally) {
	var took []float64
	for _, v := range visits {
		if v.outcome == sold || v.outcome == unanswered {
			pieces--
		}
		if !picked(v) {
			continue
		}
		switch t.Buyers++; {
		case v.outcome == sold:
			t.Sold, took = t.Sold+1, append(took, 1000*(v.answered-v.due).Seconds())
		case v.outcome == unanswered:
			t.Unanswered++
		case pieces > 0:
			t.Needlessly++
		}
	}
	t.Took = trend.Summarise(took)
	return t
}

func everyone(visit) bool { return true }
