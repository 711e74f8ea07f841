package simulation

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// maxExpirySkew returns the tolerance for the time at which a record expires. Clock skew counts three times, because a
// region's estimate of the time combines three clock readings.
//
// There is no bound once a region is de-registered or force-removed: peers stop waiting for its TTL extensions.
func (w *World) maxExpirySkew() time.Duration {
	if len(w.forceRemovedRegions) > 0 || slices.ContainsFunc(w.regions(), w.wasDeregistered) {
		return audit.UnboundedClockSkew
	}
	if w.maxSkew+w.maxRTT == 0 {
		return time.Millisecond // no skew or latency was injected, so every region's clock is exact
	}
	return audit.DefaultMaxClockSkew + 3*w.maxSkew + w.maxRTT
}

// farFutureThreshold is the longest that the final checks wait for a future timestamp or expiry to pass. Tombstones and
// expiries that lie further ahead may remain.
const farFutureThreshold = 90 * time.Second

// checkTombstonesCollected waits until no region has rows of deleted or expired records. It is skipped if a region is
// permanently lost, which blocks garbage collection.
func (w *World) checkTombstonesCollected() error {
	if len(w.regions()) < len(parseTopologyArgs(w.latestTopologyArgs).Regions) {
		return nil
	}
	before := time.Now().Add(farFutureThreshold)
	return eventually(farFutureThreshold+recoveryTimeout, func() error { return w.checkNoTombstones(before) })
}

// checkNoTombstones returns an error if a region still has a record's tombstone, or an expiry earlier than the given
// time. Data rows need no check here: if they outlasted their tombstone, reads would show them.
func (w *World) checkNoTombstones(before time.Time) error {
	for _, name := range w.regions() {
		t := w.machines[name].database.currentTables()
		if t == nil {
			continue
		}
		parts := t.rows.LifecycleRows()
		for _, part := range parts {
			ahead := func(p state.Row) bool {
				return p.Class == part.Class && p.Key == part.Key && state.TombstoneMetaOf(p.LifecycleRowName, p.Register).Stamp > crdt.StampAt(before)
			}
			lasts := memrows.IsExpiryRow(part) && !region.Expiry(part.Register.Value).Passed(before)
			if !lasts && !slices.ContainsFunc(parts, ahead) {
				return audit.GuaranteeViolationf("garbage collection", "long after all faults have ended, %s still has of %s %s: %s %+v", name, part.Class, part.Key, part.LifecycleRowName, part.Register)
			}
		}
	}
	return nil
}
