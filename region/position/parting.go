package position

import (
	"math"
	"slices"
)

// A region that is removed from topology.yaml may run on, and its log is read until its link is down. Until then it may
// still commit a batch for which handles are reserved (I15).

// stillRead is in facts.parting while the link to a removed region is open.
const stillRead = math.MaxUint64

// Parted records that the log of a removed region is no longer read.
func (t *Tracker) Parted(name string) {
	t.lock()
	defer t.mu.Unlock()
	if _, parts := t.parting[name]; parts {
		t.parting[name] = t.receipts.begun
	}
}

// partingFrom lists the removed regions of which this one may still store entries that it has not got from a peer.
func (v View) partingFrom() (names []string) {
	for name, received := range v.parting {
		if received == stillRead || !v.receipts.ended(received) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// stillRead reports whether this region, or a peer that it hears, may store more entries of a removed region.
func (v View) stillRead(name string) bool {
	reads := func(p *peer) bool { return v.hears(p) && slices.Contains(p.report.Parting, name) }
	return slices.Contains(v.partingFrom(), name) || slices.ContainsFunc(v.peers, reads)
}

// Departed reports whether no region has one of that name in its topology.yaml or reads its log, and all is applied here that
// any of them stores of its logs.
func (v View) Departed(name string) bool {
	if v.local == nil || name == v.self || v.peer(name) != nil || v.stillRead(name) || v.missesPeer() {
		return false
	}
	stored := v.known()
	stored.Join(v.local.Stored)
	for log, seq := range stored {
		if log.Region == name && v.local.Applied[log] < seq {
			return false
		}
	}
	return v.united(v.which(v.hears))
}
