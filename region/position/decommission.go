package position

import (
	"math"
	"slices"
)

// A region that is removed from topology.yaml may continue to run, and its peers read its log until they close their
// connections to it. Until then it may still commit an atomic batch, so its reservations of handles must not be aborted
// (I15).

// linkStillOpenSentinel marks a removed region whose connection has not been closed yet.
const linkStillOpenSentinel = math.MaxUint64

// MarkLinkClosed records that the log of the named removed region is no longer read.
func (t *Tracker) MarkLinkClosed(name string) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if _, parts := t.deliveryCountAtLinkClose[name]; parts {
		t.deliveryCountAtLinkClose[name] = t.deliveries.numBegun
	}
}

// decommissioningRegions returns the regions that were removed from topology.yaml, but whose connection is still open
// or whose received entries are still being stored.
func (v View) decommissioningRegions() (names []string) {
	for name, received := range v.deliveryCountAtLinkClose {
		if received == linkStillOpenSentinel || !v.deliveries.allEndedUpTo(received) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// removedRegionLogStillBeingRead reports whether this region or a reporting peer may yet store more entries of the named removed region.
func (v View) removedRegionLogStillBeingRead(name string) bool {
	reads := func(p *peer) bool { return v.isReporting(p) && slices.Contains(p.lastReport.Decommissioning, name) }
	return slices.Contains(v.decommissioningRegions(), name) || slices.ContainsFunc(v.peers, reads)
}

// FullyRemoved reports whether the named region's removal is complete. No region lists it or reads its log any more,
// and all of its surviving entries are applied here.
func (v View) FullyRemoved(name string) bool {
	if v.local == nil || name == v.self || v.peer(name) != nil || v.removedRegionLogStillBeingRead(name) || v.registeredPeerMissing() {
		return false
	}
	stored := v.storedByPeers()
	stored.Join(v.local.Stored)
	for log, seq := range stored {
		if log.Region == name && v.local.Applied[log] < seq {
			return false
		}
	}
	return v.allAcknowledgedEachOther(v.peersWhere(v.isReporting))
}
