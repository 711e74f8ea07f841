package audit

import (
	"encoding/json"
	"fmt"
	"sort"

	"github.com/pangea-db/pangea/gen/workload"
)

// counterTotals holds the separate totals of a counter's increments and decrements.
type counterTotals struct{ increments, decrements int64 }

func (s counterTotals) plus(by int64) counterTotals {
	return counterTotals{s.increments + max(by, 0), s.decrements + max(-by, 0)}
}

func indexCounterWrite(all *writeIndex, o *operation) {
	by := o.requestBody.By
	if o.Kind == workload.Decr {
		by = -by
	}
	all.historyFor(o, "").append(&valueWrite{operation: o, setsValue: true, delta: by})
}

func observedCounter(a *responseBody) (map[string]observedValue, error) {
	var n int64
	if err := json.Unmarshal(a.Value, &n); err != nil && a.Value != nil { // a response without a value means that the counter is 0
		return nil, fmt.Errorf("shows %s, which is no number", a.Value)
	}
	return map[string]observedValue{"": {counterValue: n}}, nil
}

// checkCounter checks the observed value of a counter. Every acknowledged write that the response's version vector
// covers must count exactly once. Any other write that had been sent may count.
func (c *valueHistory) checkCounter(v observedValue) *mismatch {
	var must counterTotals
	for origin, log := range c.ackedWritesByLog {
		if n := countWritesUpTo(log, v.vector[origin]); n > 0 {
			must.increments += log[n-1].runningTotal.increments
			must.decrements += log[n-1].runningTotal.decrements
		}
	}
	sent := c.prefixSums[sort.Search(len(c.writes), func(i int) bool { return c.writes[i].StartNanos >= v.writesSentBefore })]
	low := must.increments - max(sent.decrements, must.decrements)
	high := max(sent.increments, must.increments) - must.decrements
	switch {
	case v.counterValue < low:
		return &mismatch{text: fmt.Sprintf("shows %d, %d less than it must: an increment is lost, or a decrement counted twice", v.counterValue, low-v.counterValue)}
	case v.counterValue > high:
		return &mismatch{text: fmt.Sprintf("shows %d, %d more than it may: an increment counted twice, or nobody made it", v.counterValue, v.counterValue-high)}
	}
	return nil
}
