package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// updateDerived recomputes all state that is derived from positions, and wakes the waiters.
func (t *Tracker) updateDerived() {
	v := t.lockedView()
	t.updateAllReady(v)
	t.updateHandover(v)
	t.updateStability(v)
	t.updateRates(v)
	t.updateInitialSync(v)
	t.broadcast()
}

// updateAllReady records since when all regions have been reachable and ready.
func (t *Tracker) updateAllReady(v View) {
	switch {
	case !v.allReady():
		t.allReadySince = time.Time{}
	case t.allReadySince.IsZero():
		t.allReadySince = v.at
	}
}

// updateHandover checks, after a change of topology.yaml, whether the region has applied all earlier claims and
// releases of handles. Each of those was stored by two regions, so it suffices to catch up with the peers that are in
// contact.
func (t *Tracker) updateHandover(v View) {
	a := &t.membership
	if !a.mayLackDecisions || t.local == nil {
		return
	}
	if len(v.peersWithUnknownDecisions()) > 0 {
		a.target = nil
		return
	}
	if a.target == nil {
		a.target = t.local.Stored.Clone()
		for _, p := range t.peersWhere(v.inContact) {
			a.target.Join(p.report.Stored)
		}
	}
	if t.local.Applied.Covers(a.target) {
		a.mayLackDecisions, a.target = false, nil
	}
}

// updateStability marks the positions in a peer's status report as causally stable, once this region has applied
// everything that the peer had written before that report.
func (t *Tracker) updateStability(v View) {
	if t.local == nil || !v.reportsConclusive() {
		return
	}
	for _, p := range t.peers {
		if s := &p.stable; s.pending != nil && t.local.Applied[s.pendingHead.Origin] >= s.pendingHead.Seq {
			s.settled, s.settledBegun, s.settledUntil, s.pending = s.pending, s.pendingBegun, s.pendingUntil, nil
		}
	}
}

// updateRates updates the measured rates of all remote logs.
func (t *Tracker) updateRates(v View) {
	for o, head := range v.remoteHeads() {
		f := t.rates[o]
		f.observe(head.Ordinal, t.local.Ordinals[o], v.at)
		if applied := t.local.Applied[o]; head.Seq <= applied {
			f.missing = headHistory{}
		} else {
			f.missing = f.missing.after(o, applied)
			f.missing.add(o, head.Seq, v.at)
		}
		t.rates[o] = f
	}
}

// updateInitialSync records whether this region has caught up with its peers since the database was opened. It must
// reach either one peer that has caught up itself, or all peers. The second way is needed when all regions start
// together, because none has caught up then.
func (t *Tracker) updateInitialSync(v View) {
	m := &t.initialSync
	if m.withReady.done && m.withSynced.done || t.local == nil {
		return
	}
	acknowledging, all := t.peersWhere(func(p *peer) bool { return v.isReporting(p) && v.acknowledgedBy(p) }), crdt.Vector{}
	for _, p := range acknowledging {
		if all.Join(p.report.Applied); p.report.Ready {
			m.withReady.update(p.name, p.report.Applied, t.local.Applied)
		}
		if p.report.Ready && !p.report.MayLackDeletions {
			m.withSynced.update(p.name, p.report.Applied, t.local.Applied)
		}
	}
	if len(acknowledging) == len(t.peers) {
		m.withSynced.update("", all, t.local.Applied)
	}
}
