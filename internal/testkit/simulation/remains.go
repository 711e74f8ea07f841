package simulation

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/testkit/memrows"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// uncertainty is by how much the time at which a record ends may have been wrong. A region may be wrong about its own clock, and
// about two that it has compared. One that was de-registered or given up is not waited for, so its extension may be late by any time.
func (w *World) uncertainty() time.Duration {
	if len(w.given) > 0 || slices.ContainsFunc(w.regions(), w.dropped) {
		return audit.AnySkew
	}
	if w.skewed+w.slowest == 0 {
		return time.Millisecond // each region uses its own clock, which is exact
	}
	return audit.UsualSkew + 3*w.skewed + w.slowest
}

// distant is how far away a stamp or an end is for which nobody waits.
const distant = 90 * time.Second

// decay waits until no region has anything left of a record that was deleted or has ended. A region that is lost for good keeps the
// others from forgetting.
func (w *World) decay() error {
	if len(w.regions()) < len(topologyOf(w.last).Regions) {
		return nil
	}
	before := time.Now().Add(distant)
	return eventually(distant+whole, func() error { return w.remains(before) })
}

// remains names a tombstone of a record, or an end before a time, that a region has; "" if there is none. The rows of a deleted
// record go before its tombstone does, or they are shown.
func (w *World) remains(before time.Time) error {
	for _, name := range w.regions() {
		t := w.machines[name].database.now()
		if t == nil {
			continue
		}
		parts := t.rows.Parts()
		for _, part := range parts {
			ahead := func(p state.Row) bool {
				return p.Class == part.Class && p.Key == part.Key && state.TombstoneOf(p.Part, p.Register).Stamp > crdt.StampAt(before)
			}
			lasts := memrows.IsEnd(part) && !region.Expiry(part.Register.Value).Passed(before)
			if !lasts && !slices.ContainsFunc(parts, ahead) {
				return audit.Brokenf("garbage collection", "long after all faults have ended, %s still has of %s %s: %s %+v", name, part.Class, part.Key, part.Part, part.Register)
			}
		}
	}
	return nil
}
