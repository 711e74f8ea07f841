package measure

// CounterSums sums the writes to one counter.
type CounterSums struct {
	AckedIncrements          int64 `json:"incr,omitempty"`            // sum of acknowledged increments
	AckedDecrements          int64 `json:"decr,omitempty"`            // sum of acknowledged decrements
	UnknownOutcomeIncrements int64 `json:"unanswered_incr,omitempty"` // sum of increments with an unknown outcome
	UnknownOutcomeDecrements int64 `json:"unanswered_decr,omitempty"` // sum of decrements with an unknown outcome
}

// ExpectedRange returns the range in which the counter's value must lie. Every acknowledged write counts, and any subset of
// the writes with an unknown outcome may count.
func (c CounterSums) ExpectedRange() (low, high int64) {
	acknowledged := c.AckedIncrements - c.AckedDecrements
	return acknowledged - c.UnknownOutcomeDecrements, acknowledged + c.UnknownOutcomeIncrements
}

func (c CounterSums) plus(d CounterSums) CounterSums {
	c.AckedIncrements += d.AckedIncrements
	c.AckedDecrements += d.AckedDecrements
	c.UnknownOutcomeIncrements += d.UnknownOutcomeIncrements
	c.UnknownOutcomeDecrements += d.UnknownOutcomeDecrements
	return c
}

// CounterTally sums the counter writes of one or more runs. The zero value is not usable; call NewCounterTally.
type CounterTally struct {
	AcknowledgedWrites   uint64                 `json:"acknowledged"` // number of acknowledged counter writes
	UnknownOutcomeWrites uint64                 `json:"unanswered"`
	Counters             map[string]CounterSums `json:"counters"`
}

// NewCounterTally returns an empty tally.
func NewCounterTally() *CounterTally { return &CounterTally{Counters: map[string]CounterSums{}} }

// AddAcknowledged records an acknowledged write to the counter with the given key. The amount is negative for a
// decrement.
func (t *CounterTally) AddAcknowledged(key string, by int64) {
	t.AcknowledgedWrites++
	t.add(key, CounterSums{AckedIncrements: max(by, 0), AckedDecrements: max(-by, 0)})
}

// AddUnknownOutcome records a counter write that may or may not have taken effect. The amount is negative for a decrement.
func (t *CounterTally) AddUnknownOutcome(key string, by int64) {
	t.UnknownOutcomeWrites++
	t.add(key, CounterSums{UnknownOutcomeIncrements: max(by, 0), UnknownOutcomeDecrements: max(-by, 0)})
}

// Merge adds the counter sums of another run to this tally. Sums for the same key are added together.
func (t *CounterTally) Merge(other *CounterTally) {
	t.AcknowledgedWrites += other.AcknowledgedWrites
	t.UnknownOutcomeWrites += other.UnknownOutcomeWrites
	for key, c := range other.Counters {
		t.add(key, c)
	}
}

// Sum adds up all counters.
func (t *CounterTally) Sum() CounterSums {
	var sum CounterSums
	for _, c := range t.Counters {
		sum = sum.plus(c)
	}
	return sum
}

func (t *CounterTally) add(key string, c CounterSums) { t.Counters[key] = t.Counters[key].plus(c) }
