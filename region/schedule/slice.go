package schedule

import "time"

const (
	minSlice     = 2 * time.Millisecond
	maxIdleSlice = 30 * time.Millisecond
	maxSlice     = 250 * time.Millisecond
	// maxSliceForBacklog limits a slice that repays a mergeDebt, or catches up with garbage. It exceeds maxSlice, because
	// on a saturated machine the rows that must be done in one turn take longer than that.
	maxSliceForBacklog = time.Second
	// idleTimePerSlice is the ratio of the time since the last request to the length of a slice.
	idleTimePerSlice = 100
	// maxSlicePerCommit is how many times as long as a commit of requests a slice may take in order to keep up with it.
	maxSlicePerCommit = 3
	// A slice of garbage or batches has at least one row per client of the last commit of requests, up to maxRowsForClients.
	maxRowsForClients = 200

	// growthPerPressure is the growth of a backlog at which its slices are twice as long.
	growthPerPressure = 5000
	// toleratedPeerLag is the lag of a peer from which batches pause.
	toleratedPeerLag = time.Second
	// peerLagPerPause is the further lag at which the pause is as long as a slice.
	peerLagPerPause = 200 * time.Millisecond
	// maxPausePerSlice leaves batches a tenth of the writer's time in any case.
	maxPausePerSlice = 9
	maxPause         = time.Second
)

// Budget is the size that the next slice of some bulk work may have.
type Budget struct {
	duration time.Duration // beyond the fixed cost of a commit
	// On a busy machine, even the smallest transaction takes longer than duration. The slice therefore has at least
	// minRows, as far as they fit into maxDuration. Without that limit, the requests that arrive during a long slice would
	// make the next one longer still.
	minRows     int
	maxDuration time.Duration
}

// Rows returns how many rows of the given cost the slice should have.
func (b Budget) Rows(cost RowCost) int {
	return max(cost.Rows(b.duration), min(b.minRows, cost.Rows(b.maxDuration)))
}

// Budget returns the size of the next slice of the bulk work k.
func (s *Scheduler) Budget(k Kind, now time.Time) Budget {
	b := Budget{duration: s.sliceDuration(k, now), maxDuration: min(maxSlicePerCommit*s.last[Requests].took(), maxSlice)}
	switch k {
	case Merges:
		b.minRows = s.peerRows()
	case Batches:
		b.minRows = s.rowsForClients()
	case Garbage:
		factor := 1 + s.pressure(k)
		b.minRows, b.maxDuration = int(factor*float64(s.rowsForClients())), min(scale(b.maxDuration, factor), maxSliceForBacklog)
	}
	return b
}

// Rows returns how many rows the next slice of the bulk work k should have, at the cost of its earlier slices.
func (s *Scheduler) Rows(k Kind, now time.Time) int {
	rows := s.Budget(k, now).Rows(s.rowCosts[k])
	if k == Merges {
		return max(rows, s.SmallMergeRows(), s.mergeDebt.rows(s.rowCosts[k]))
	}
	return rows
}

func (s *Scheduler) sliceDuration(k Kind, now time.Time) time.Duration {
	requests, fixed := s.last[Requests], s.fixedCost.estimate()
	beside := min(requests.took()-fixed, time.Duration(requests.Rows)*maxCPUPerRow/4)
	if k == Merges { // Among three regions, the peers write twice as much as this one.
		beside *= 2
	}
	idle := min(now.Sub(requests.End)/idleTimePerSlice, max(maxIdleSlice, 4*fixed))
	return min(scale(max(minSlice, fixed/2+max(0, beside), idle), 1+s.pressure(k)), maxSlice)
}

// SmallMergeRows returns the size up to which a merge may join a commit of requests. Such a merge is never divided.
func (s *Scheduler) SmallMergeRows() int { return min(s.peerRows(), 500) }

// peerRows estimates generously what peers under the same load write during a commit of requests.
func (s *Scheduler) peerRows() int { return 100 + 8*s.last[Requests].ExpectedRequests }

func (s *Scheduler) rowsForClients() int {
	return min(s.last[Requests].ExpectedRequests, maxRowsForClients)
}

// pressure is 0 while the work of kind k keeps up, and rises with the growth of its backlog.
func (s *Scheduler) pressure(k Kind) float64 {
	return float64(s.Backlogs[k].Growth) / growthPerPressure
}

// pauseOfBatches returns the time between the end of a slice of batches and the start of the next.
func (s *Scheduler) pauseOfBatches() time.Duration {
	slices := max(s.pressure(Merges), s.pressure(Garbage), float64(s.PeerLag-toleratedPeerLag)/float64(peerLagPerPause))
	pause := min(scale(s.last[Batches].took(), min(slices, maxPausePerSlice)), maxPause)
	if s.last[Batches].Start.Sub(s.last[Requests].End) < idleTimePerSlice*minSlice {
		// Parsing, shipping and the client need processors too. Without idle time, requests would queue for those.
		return max(pause, minSlice-s.fixedCost.estimate())
	}
	return pause
}

func scale(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }
