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

// turnLasts is how long one kind of write is sent at a time.
const turnLasts = 2 * time.Second

// turns are the times of increments, and of takes for which each region has the rights.
type turns struct {
	Increments []tally `json:"increments"`
	Takes      []tally `json:"takes"`
	Waited     uint64  `json:"waited"` // takes that waited for another region all the same
}

// take sends both to one key each, with the demand of a sale. Which kind begins a turn alternates.
func (t *turns) take(ctx context.Context, w *experiment.World, rate float64) (err error) {
	w.Say("timing takes and increments by turns")
	ways := []way{{buy: increment}, fromStock("turns")}
	if err := ways[1].fill(ctx, w, math.MaxInt32); err != nil {
		return err
	}
	for i := -2; i < 2*w.Int("turns"); i++ { // the first turn of each makes connections, and does not count
		kind, c := (i+i>>1)&1, &crowd{begun: time.Now()}
		c.come(ctx, w, ways[kind], rate, int(rate*turnLasts.Seconds()))
		if _, err := w.Settle(ctx); err != nil {
			return err
		}
		if of := []*[]tally{&t.Increments, &t.Takes}[kind]; i >= 0 {
			*of = append(*of, sum(c.visits, math.MaxInt32, everyone))
		}
	}
	t.Waited, err = waits(w)
	return err
}

func increment(at *client.Client, _ int) outcome {
	_, err := at.Ask(request.Add("turns", 1))
	return outcomeOf(err)
}

func p50(turns []tally) trend.Summary {
	return trend.Of(turns, func(t tally) float64 { return t.Took.Median })
}

func p99(turns []tally) trend.Summary {
	return trend.Of(turns, func(t tally) float64 { return t.Took.P99 })
}

// acknowledged is how many of the writes were acknowledged, and how many were not.
func acknowledged(turns []tally) (yes, no int) {
	for _, t := range turns {
		yes, no = yes+t.Sold, no+t.Buyers-t.Sold
	}
	return yes, no
}
