package position

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// SetMembership adopts the membership w from this region's topology.yaml, and adds and removes peers to match it.
func (t *Tracker) SetMembership(w region.World) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	for _, gone := range peerNames(t.peersWhere(func(p *peer) bool { return !slices.Contains(w.Regions, p.name) })) {
		t.removePeer(gone)
	}
	for _, name := range w.Regions {
		if name != t.self && t.peer(name) == nil {
			t.addPeer(name)
		}
	}
	switch {
	case !w.HasWitness || t.self == region.Witness:
		t.witness = nil
	case t.witness == nil:
		t.witness = &peer{name: region.Witness, addedAt: time.Now(), stored: crdt.Vector{}, applied: crdt.Vector{}}
	}
	former := region.World{}
	if t.local != nil {
		former = t.lockedView().membershipToReport()
	}
	if w.Digest == t.membership.world.Digest && t.membership.mayLackClaimsOrReleases {
		t.membership.world = w // A reload that changes something else must not end the handover of handles.
	} else {
		t.membership = membershipState{world: w, changedAt: time.Now(), previousWorld: former, mayLackClaimsOrReleases: t.local != nil && w.Digest != t.membership.world.Digest}
	}
	t.setPins(t.pins.enforcedPins)
	t.updateDerivedState()
	t.broadcastStatusChange()
}

// addPeer adds a registered peer. From now on, log entries are retained until that peer has applied them.
func (t *Tracker) addPeer(name string) {
	now := time.Now()
	last := t.removedRegionLogs[name].Clone() // A region that is added again must not reuse its last epoch.
	t.peers = append(t.peers, &peer{
		name: name, registeredForRetention: true, addedAt: now, lastReported: now, epochBeforeRestart: lastEpoch(name, last), stored: last, applied: crdt.Vector{},
	})
	slices.SortFunc(t.peers, func(a, b *peer) int { return cmp.Compare(a.name, b.name) })
	delete(t.removedRegionLogs, name)
	delete(t.deliveryCountAtLinkClose, name)
}

// removePeer discards all state of a peer except its highest epoch, to which version vectors may still refer. It asks
// the remaining peers for fresh status reports, because they may have stored more of the removed peer's entries since
// they last reported.
func (t *Tracker) removePeer(name string) {
	t.removedRegionLogs[name], t.deliveryCountAtLinkClose[name] = lastEpochAsVector(name, t.peer(name).stored), linkStillOpenSentinel
	t.peers = slices.DeleteFunc(t.peers, func(p *peer) bool { return p.name == name })
	t.stepRecovery(recovery.DataInput{Event: recovery.PeerRemoved})
	for _, p := range t.peers {
		p.stability = causalStability{}
	}
}

// RestorePeer loads a peer's saved state from the database into the tracker. If the peer is no longer in topology.yaml,
// only its highest epoch is kept.
func (t *Tracker) RestorePeer(name string, registered bool, reported time.Time, reads format.Version, stored, applied crdt.Vector) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	p := t.peer(name)
	if p == nil {
		t.removedRegionLogs[name] = lastEpochAsVector(name, stored)
		return
	}
	p.registeredForRetention = registered || t.savedPeerListOutdated
	p.stored = vectorMax(p.stored, lastEpochAsVector(name, stored))
	p.epochBeforeRestart = max(p.epochBeforeRestart, lastEpoch(name, stored))
	if p.lastSeen.IsZero() { // Use the saved progress only if the peer has not reported yet, because a report is newer.
		if p.lastReported = reported; !t.savedPeerListOutdated {
			p.format = reads
		}
		p.stored, p.applied = vectorMax(p.stored, stored), vectorMax(p.applied, applied)
	}
	t.wakeWaiters()
}

// RegisterAllPeers makes the region retain log entries for every peer, even for those that the database lists as
// de-registered. It is called after a rollback, because the restored list may be outdated (I10). For that reason
// it also discards the peers' saved formats.
func (t *Tracker) RegisterAllPeers() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.savedPeerListOutdated = true
	for _, p := range t.peers {
		p.registeredForRetention, p.format = true, p.lastReport.Format
	}
	t.wakeWaiters()
}

// SetPeerRegistered sets whether log entries are retained for the named peer (I4), and restarts the timeout after which it
// is de-registered.
func (t *Tracker) SetPeerRegistered(name string, registered bool) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if p := t.peer(name); p != nil {
		p.registeredForRetention, p.lastReported = registered, time.Now()
	}
	t.wakeWaiters()
}

// WhyCannotOwnHandles returns why this region must not grant or release the handles (unique names) that topology.yaml assigns
// to it, or "" if it may. It applies only when leaders are not elected.
func (t *Tracker) WhyCannotOwnHandles() string {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	t.updateOwnershipHandover(v) // A peer may have timed out since the last update.
	return v.whyCannotOwnHandles()
}

// BeginLeaving makes the region refuse writes, because topology.yaml no longer lists it. The remaining membership is
// saved, so that a region that rejoins knows that its handles have had other owners.
func (t *Tracker) BeginLeaving(remaining region.World) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.leavingSince, t.membershipAfterLeaving = time.Now(), remaining
	t.wakeWaiters()
}

// WaitLogsHandedOver waits until a leaving region can exit without losing data. The region stops storing new entries,
// and waits until the registered peers in remainingRegions have all of its entries. If ctx ends first, it resumes
// storing entries, which another membership change may need.
func (t *Tracker) WaitLogsHandedOver(ctx context.Context, remainingRegions []string) error {
	err := t.probePeersUntil(ctx, func() bool {
		t.sharedState.Store(nil) // This callback modifies the tracker's state, so discard the copy cached for Views.
		switch {
		case t.local == nil:
			return false
		case t.local.OwnLogState.StreamUnchecked() || t.local.OwnLogState.RollbackDetected() || t.lockedView().streamReplayPending(): // The region may have writes that its database lacks.
			t.stoppedStoringEntriesAt = time.Time{}
			return false
		case t.stoppedStoringEntriesAt.IsZero():
			t.stoppedStoringEntriesAt = time.Now()
		}
		// Wait until the writer has noticed that it must store no more entries, and has saved the new membership.
		if !t.lastWriterHeartbeat.After(t.stoppedStoringEntriesAt) || t.local.World.Digest != t.membershipAfterLeaving.Digest {
			return false
		}
		successors := t.peersWhere(func(p *peer) bool { return p.registeredForRetention && slices.Contains(remainingRegions, p.name) })
		return len(successors) > 0 && !slices.ContainsFunc(successors, func(p *peer) bool { return p.lastSeen.IsZero() || !t.lockedView().peerStores(p, t.local.Stored) })
	})
	if err != nil {
		t.lockForUpdate()
		defer t.mu.Unlock()
		t.stoppedStoringEntriesAt = time.Time{}
		t.wakeWaiters()
	}
	return err
}
