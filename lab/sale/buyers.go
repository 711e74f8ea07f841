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

// maxWaiting is how many buyers wait for an answer at a time. Later ones queue, which counts as waiting.
const maxWaiting = 2000

// visit is what came of a buyer. Its times are since the first buyer was due.
type visit struct {
	region        string
	due, answered time.Duration
	outcome       outcome
}

// crowd is buyers who come at a steady rate, however long the earlier ones wait.
type crowd struct {
	begun time.Time

	mu     sync.Mutex
	visits []visit       // in the order of their answers
	open   time.Duration // when a buyer was last told anything but that all is sold
}

// come sends n buyers, or fewer if ctx ends, and waits for their answers.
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

// regionOf is where the buyers of one percent are.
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

// soldOutFor is for how long all buyers have been told that all is sold.
func (c *crowd) soldOutFor() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.begun) - c.open
}

// tally sums up some visits.
type tally struct {
	Buyers     int           `json:"buyers"`
	Sold       int           `json:"sold"`
	Needlessly int           `json:"refused_though_left"` // refused while a piece was neither sold nor in doubt
	Unanswered int           `json:"unanswered"`
	Took       trend.Summary `json:"took_ms"` // of the sales, from when each buyer was due
}

// sum is of the visits that are picked, in a sale of so many pieces.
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
