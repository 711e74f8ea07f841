package schedule

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MinRows and MaxRows bound the rows of a slice.
	MinRows, MaxRows = 16, 8000
	// initialRowCost is assumed until a slice has been measured.
	initialRowCost = 25 * time.Microsecond
)

// RowCost estimates the time that one row of some work takes. The zero value is ready for use.
type RowCost struct{ perRow time.Duration }

// Observe records that rows took the given time beyond the fixed cost of a commit. One stalled transaction changes the
// estimate by half at most.
func (c *RowCost) Observe(rows int, took time.Duration) {
	if rows >= MinRows {
		old := cmp.Or(c.perRow, initialRowCost)
		c.perRow = max(time.Microsecond, (3*old+min(took/time.Duration(rows), 3*old))/4)
	}
}

// Rows returns how many rows fit into a slice of the given length.
func (c RowCost) Rows(slice time.Duration) int {
	return min(max(int(slice/cmp.Or(c.perRow, initialRowCost)), MinRows), MaxRows)
}

// fixedCost estimates the part of a transaction's time that does not depend on its rows: the round trips, the flush,
// and the wait for a standby. It is a low quantile of the latest transactions that had very few rows, because many of
// them also wait for a processor.
type fixedCost struct {
	samples [24]time.Duration
	count   int
}

func (c *fixedCost) observe(rows int, took time.Duration) {
	if rows <= MinRows {
		c.samples[c.count%len(c.samples)] = took
		c.count++
	}
}

func (c fixedCost) estimate() time.Duration {
	n := min(c.count, len(c.samples))
	slices.Sort(c.samples[:n])
	return c.samples[n/6]
}
