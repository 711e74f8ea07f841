package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// updateDerivedState recomputes all state that is derived from positions, and wakes the waiters.
func (t *Tracker) updateDerivedState() {
	v := t.lockedView()
	t.derivedStateUpdatedAt = v.monotonicNow
	t.updateAllReadySince(v)
	t.updateOwnershipHandover(v)
	t.updateStability(v)
	t.updateRates(v)
	t.updateInitialSync(v)
	t.wakeWaiters()
}

// updateAllReadySince records since when all regions have been reachable and ready.
func (t *Tracker) updateAllReadySince(v View) {
	switch {
	case !v.allRegionsReady():
		t.allReadySince = time.Time{}
	case t.allReadySince.IsZero():
		t.allReadySince = v.monotonicNow
	}
}

// updateOwnershipHandover checks whether the region has applied all handle claims and releases from before a topology
// change. Each has two copies, so one unreachable peer need not be waited for.
func (t *Tracker) updateOwnershipHandover(v View) {
	a := &t.membership
	if !a.mayLackClaimsOrReleases || t.local == nil {
		return
	}
	if len(v.peersWithUnseenClaims()) > 0 {
		a.handoverCatchUpTarget = nil
		return
	}
	if a.handoverCatchUpTarget == nil {
		a.handoverCatchUpTarget = t.local.Stored.Clone()
		for _, p := range t.peersWhere(v.inContactWithSameTopology) {
			a.handoverCatchUpTarget.Join(p.lastReport.Stored)
		}
	}
	if t.local.Applied.Covers(a.handoverCatchUpTarget) {
		a.mayLackClaimsOrReleases, a.handoverCatchUpTarget = false, nil
	}
}

// updateStability marks the positions in a peer's status report as causally stable, once this region has applied
// everything that the peer had written before that report.
func (t *Tracker) updateStability(v View) {
	if t.local == nil || !v.reportsCoverAllEntries() {
		return
	}
	for _, p := range t.peers {
		if s := &p.stability; s.pendingApplied != nil && t.local.Applied[s.pendingLogHead.Origin] >= s.pendingLogHead.Seq {
			s.stableApplied, s.stableWriteStartWatermark, s.stableTimestampWatermark, s.pendingApplied = s.pendingApplied, s.pendingWriteStartWatermark, s.pendingTimestampWatermark, nil
		}
	}
}

// updateRates updates the measured rates of all remote logs.
func (t *Tracker) updateRates(v View) {
	for o, head := range v.remoteLogHeads() {
		f := t.rates[o]
		f.observe(head.Ordinal, t.local.AppliedEventCounts[o], v.monotonicNow)
		if applied := t.local.Applied[o]; head.Seq <= applied {
			f.unappliedHeads = logHeadHistory{}
		} else {
			f.unappliedHeads = f.unappliedHeads.samplesAfter(o, applied)
			f.unappliedHeads.add(o, head.Seq, v.monotonicNow)
		}
		t.rates[o] = f
	}
}

// updateInitialSync records whether this region has caught up with its peers since the database was opened. It must
// reach either one peer that has caught up itself, or all peers. The second way is needed when all regions start
// together, because none has caught up then.
func (t *Tracker) updateInitialSync(v View) {
	m := &t.initialSync
	if m.catchUpWithReadyPeer.done && m.catchUpWithSyncedPeer.done || t.local == nil {
		return
	}
	acknowledging, all := t.peersWhere(func(p *peer) bool { return v.isReporting(p) && v.acknowledgedBy(p) }), crdt.Vector{}
	for _, p := range acknowledging {
		if all.Join(p.lastReport.Applied); p.lastReport.Ready {
			m.catchUpWithReadyPeer.update(p.name, p.lastReport.Applied, t.local.Applied)
		}
		if p.lastReport.Ready && !p.lastReport.MayLackDeletions {
			m.catchUpWithSyncedPeer.update(p.name, p.lastReport.Applied, t.local.Applied)
		}
	}
	if len(acknowledging) == len(t.peers) {
		m.catchUpWithSyncedPeer.update("", all, t.local.Applied)
	}
}
