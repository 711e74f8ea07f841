package gc

import (
	"cmp"
	"maps"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// expiryCursor is a job's position in the time-ordered index of record expiries. Several jobs share the index. The
// cursor only moves forward, so that a job does not repeatedly scan the entries of the other jobs.
//
// An expiry can appear behind the cursor, as when a client sets one in the past. Its range is then rescanned in the
// next round.
type expiryCursor struct {
	mu                       sync.Mutex
	pinsDigest               string        // a hash of the data residency rules; the scan restarts when they change
	scannedUpTo              region.Expiry // all expiries up to this time have been scanned or are in pendingRanges
	pendingRanges            []expiryRange // the ranges that the current round has yet to scan
	rescanRange              expiryRange   // a range that covers all expiries to rescan; zero if there are none
	stableVectorAtLastRescan crdt.Vector   // rescans wait until the version vector applied by all regions differs from this one; nil means no wait
	needsRestart             bool          // true if the next step must restart from the first expiry
}

// expiryRange is a range in the time-ordered index of record expiries. Its start is exclusive, and its end is
// inclusive.
type expiryRange struct {
	after store.LifecycleRow
	until region.Expiry
}

// expiryIndexPositionBefore returns the position in the expiry index just before all records that expire at the given time.
func expiryIndexPositionBefore(at region.Expiry) store.LifecycleRow {
	return store.LifecycleRow{Register: crdt.Register{Value: string(at)}}
}

// reset makes the job rescan all expiries.
func (c *expiryCursor) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.needsRestart = true
}

// nextRange returns the next range of the expiry index to scan. If none is pending, it begins a new round that scans up
// to the given time.
func (c *expiryCursor) nextRange(pinsDigest string, until time.Time, stable crdt.Vector) expiryRange {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.needsRestart || c.pinsDigest != pinsDigest {
		c.needsRestart, c.pinsDigest, c.scannedUpTo, c.pendingRanges, c.rescanRange = false, pinsDigest, "", nil, expiryRange{}
	}
	end := region.ExpiryAt(until)
	c.scannedUpTo = min(c.scannedUpTo, end) // the clock may have been set back
	if len(c.pendingRanges) > 0 {
		return c.pendingRanges[0]
	}
	if c.rescanRange.until != "" && (c.stableVectorAtLastRescan == nil || !maps.Equal(stable, c.stableVectorAtLastRescan)) {
		c.pendingRanges, c.rescanRange, c.stableVectorAtLastRescan = []expiryRange{c.rescanRange}, expiryRange{}, stable
	}
	ahead := expiryRange{until: end}
	if reached, ok := c.scannedUpTo.Time(); ok {
		ahead.after = expiryIndexPositionBefore(region.ExpiryAt(reached.Add(time.Millisecond)))
	}
	c.pendingRanges, c.scannedUpTo = append(c.pendingRanges, ahead), end
	return c.pendingRanges[0]
}

// advance moves the cursor past the expiries that the job has just read. finished is true if they end the current
// range. It reports whether the round has more to scan.
func (c *expiryCursor) advance(read []store.LifecycleRow, finished bool) (more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if finished {
		c.pendingRanges = c.pendingRanges[1:]
	} else {
		c.pendingRanges[0].after = read[len(read)-1]
	}
	return len(c.pendingRanges) > 0
}

// hasPassed reports whether the cursor may have passed the time of an expiry.
func (c *expiryCursor) hasPassed(expiry store.LifecycleRow) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return region.Expiry(expiry.Value) <= c.scannedUpTo
}

// rescanWhenStableVectorChanges schedules an expiry to be scanned again after replication to all regions has advanced.
func (c *expiryCursor) rescanWhenStableVectorChanges(expiry store.LifecycleRow) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := region.Expiry(expiry.Value)
	c.rescanRange = expiryRange{expiryIndexPositionBefore(min(at, cmp.Or(region.Expiry(c.rescanRange.after.Value), at))), max(at, c.rescanRange.until)}
}

// rescanNextRound schedules expiry to be scanned again in the next round.
func (c *expiryCursor) rescanNextRound(expiry store.LifecycleRow) {
	c.rescanWhenStableVectorChanges(expiry)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stableVectorAtLastRescan = nil
}
