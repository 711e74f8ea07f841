package measure

// Counter sums the writes to one counter.
type Counter struct {
	Incr         int64 `json:"incr,omitempty"`            // sum of acknowledged increments
	Decr         int64 `json:"decr,omitempty"`            // sum of acknowledged decrements
	UnknownIncrs int64 `json:"unanswered_incr,omitempty"` // sum of increments with an unknown outcome
	UnknownDecrs int64 `json:"unanswered_decr,omitempty"` // sum of decrements with an unknown outcome
}

// Interval returns the range in which the counter's value must lie. Every acknowledged write counts, and any subset of
// the writes with an unknown outcome may count.
func (c Counter) Interval() (low, high int64) {
	acknowledged := c.Incr - c.Decr
	return acknowledged - c.UnknownDecrs, acknowledged + c.UnknownIncrs
}

func (c Counter) plus(d Counter) Counter {
	c.Incr += d.Incr
	c.Decr += d.Decr
	c.UnknownIncrs += d.UnknownIncrs
	c.UnknownDecrs += d.UnknownDecrs
	return c
}

// Tally sums the counter writes of one or more runs. The zero value is not usable; call NewTally.
type Tally struct {
	Acknowledged   uint64             `json:"acknowledged"` // number of acknowledged counter writes
	UnknownOutcome uint64             `json:"unanswered"`
	Counters       map[string]Counter `json:"counters"`
}

// NewTally returns an empty tally.
func NewTally() *Tally { return &Tally{Counters: map[string]Counter{}} }

// AddAcknowledged records an acknowledged write to the counter with the given key. The amount is negative for a
// decrement.
func (t *Tally) AddAcknowledged(key string, by int64) {
	t.Acknowledged++
	t.add(key, Counter{Incr: max(by, 0), Decr: max(-by, 0)})
}

// AddUnknown records a counter write that may or may not have taken effect. The amount is negative for a decrement.
func (t *Tally) AddUnknown(key string, by int64) {
	t.UnknownOutcome++
	t.add(key, Counter{UnknownIncrs: max(by, 0), UnknownDecrs: max(-by, 0)})
}

// Merge adds the counter sums of another run to this tally. Sums for the same key are added together.
func (t *Tally) Merge(other *Tally) {
	t.Acknowledged += other.Acknowledged
	t.UnknownOutcome += other.UnknownOutcome
	for key, c := range other.Counters {
		t.add(key, c)
	}
}

// Sum adds up all counters.
func (t *Tally) Sum() Counter {
	var sum Counter
	for _, c := range t.Counters {
		sum = sum.plus(c)
	}
	return sum
}

func (t *Tally) add(key string, c Counter) { t.Counters[key] = t.Counters[key].plus(c) }
