package audit

import (
	"encoding/json"
	"fmt"
	"sort"

	"github.com/pangea-db/pangea/gen/workload"
)

// counterTotals holds the separate totals of a counter's increments and decrements.
type counterTotals struct{ up, down int64 }

func (s counterTotals) plus(by int64) counterTotals {
	return counterTotals{s.up + max(by, 0), s.down + max(-by, 0)}
}

func splitIncrement(all *cells, o *operation) {
	by := o.arg.By
	if o.Kind == workload.Decr {
		by = -by
	}
	all.cellFor(o, "").append(&write{operation: o, sets: true, delta: by})
}

func counterViews(a *responseBody) (map[string]cellView, error) {
	var n int64
	if err := json.Unmarshal(a.Value, &n); err != nil && a.Value != nil { // a response without a value means that the counter is 0
		return nil, fmt.Errorf("shows %s, which is no number", a.Value)
	}
	return map[string]cellView{"": {count: n}}, nil
}

// checkCounter checks the observed value of a counter. Every acknowledged write that the response's version vector
// covers must count exactly once. Any other write that had been sent may count.
func (c *cell) checkCounter(v cellView) *mismatch {
	var must counterTotals
	for origin, log := range c.logs {
		if n := countUpTo(log, v.vector[origin]); n > 0 {
			must.up += log[n-1].runningTotal.up
			must.down += log[n-1].runningTotal.down
		}
	}
	sent := c.sums[sort.Search(len(c.writes), func(i int) bool { return c.writes[i].StartNanos >= v.sentBefore })]
	low := must.up - max(sent.down, must.down)
	high := max(sent.up, must.up) - must.down
	switch {
	case v.count < low:
		return &mismatch{text: fmt.Sprintf("shows %d, %d less than it must: an increment is lost, or a decrement counted twice", v.count, low-v.count)}
	case v.count > high:
		return &mismatch{text: fmt.Sprintf("shows %d, %d more than it may: an increment counted twice, or nobody made it", v.count, v.count-high)}
	}
	return nil
}
