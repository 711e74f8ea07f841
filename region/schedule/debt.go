package schedule

import "time"

const (
	// mergeRowsPerRequestRow is twice what two peers under the same load write for each row that this region writes.
	mergeRowsPerRequestRow = 4
	// maxMergeDebt bounds the debt, and maxDelayByDebt the time since the last commit of requests in which a further
	// slice may begin.
	maxMergeDebt, maxDelayByDebt = 3 * MaxRows, 2 * time.Second
)

// mergeDebt is the number of rows that merges may apply in return for the requests that were committed while they
// waited. It is counted in rows, because times say little on a saturated machine: there, a transaction mostly waits for
// processors, whatever its size.
type mergeDebt int

// after returns the debt after t. pressure is that of merges.
func (d mergeDebt) after(t Transaction, pressure float64) mergeDebt {
	switch {
	case t.Kind == Merges && t.MergeWasFull:
		return max(0, d-mergeDebt(t.Rows))
	case t.Kind == Merges: // It has applied all that was ready, but a part of another log may be about to arrive.
		return max(0, d-mergeDebt(t.Rows)) / 2
	case t.Kind != Requests:
		return d
	case t.WithMerge || !t.MergeIsPending: // Merges keep up, or wait for something other than the writer.
		return 0
	}
	return min(d+mergeDebt(float64(mergeRowsPerRequestRow*t.Rows)*(1+pressure)), maxMergeDebt)
}

// rows returns the size of a slice that repays as much of the debt as one slice may.
func (d mergeDebt) rows(cost RowCost) int { return min(int(d), cost.Rows(maxSliceForBacklog)) }

// delaysRequests reports whether requests must wait for a further slice, because the debt is too large for one.
func (d mergeDebt) delaysRequests(sinceLastCommit time.Duration) bool {
	return d > MaxRows && sinceLastCommit < maxDelayByDebt
}
