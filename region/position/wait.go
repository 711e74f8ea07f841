package position

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// WaitApplied waits until the region has applied the version vector v. It returns ctx's error if ctx ends first. It
// does not wait for entries that were lost with the region that wrote them.
func (t *Tracker) WaitApplied(ctx context.Context, v crdt.Vector) error {
	return t.waitApplied(ctx, v, neverGiveUp)
}

func neverGiveUp(View) bool    { return false }
func anyPeer(View, *peer) bool { return true }

// waitApplied also returns nil once giveUp, which is called with t locked, returns true. So does waitStored.
func (t *Tracker) waitApplied(ctx context.Context, v crdt.Vector, giveUp func(View) bool) error {
	since, wait := time.Now(), t.wait
	if t.View().mayReferToUnreportedEpoch(v, since) {
		wait = t.probePeersUntil
	}
	return wait(ctx, func() bool {
		if t.local == nil || t.local.Applied.Covers(v) {
			return t.local != nil
		}
		t.recordVectorWait()
		view := t.lockedView()
		return t.local.Applied.Covers(view.WithoutLostEntries(v)) && !view.mayReferToUnreportedEpoch(v, since) || giveUp(view)
	})
}

// vectorWaitTTL is how long after a wait for a version vector the region asks its peers to ship without delay.
const vectorWaitTTL = time.Minute

func (t *Tracker) awaitsEntries() bool { return time.Since(t.lastVectorWait) < vectorWaitTTL }

// recordVectorWait records that a caller waits for entries of a peer. The first such wait is reported at once.
func (t *Tracker) recordVectorWait() {
	if !t.awaitsEntries() {
		t.sharedState.Store(nil) // Views hold the channel that signalChange replaces.
		t.reportNow = true
		t.signalChange()
	}
	t.lastVectorWait = time.Now()
}

// PeerAwaitsEntries reports whether clients of a reachable peer have recently waited for a version vector.
func (v View) PeerAwaitsEntries() bool {
	return slices.ContainsFunc(v.peers, func(p *peer) bool { return p.lastReport.AwaitsEntries && v.reachable(p) })
}

// WaitLogEnded waits until the region has started a new epoch, and so no longer appends to the given log. It returns
// ctx's error if ctx ends first.
func (t *Tracker) WaitLogEnded(ctx context.Context, log crdt.Origin) error {
	return t.waitOn(ctx, &t.statusChanged, func() bool { return t.local != nil && t.local.Origin != log })
}

// WaitStored waits until one registered peer stores the entries up to the vector v. If all is true, it waits for every
// registered peer. If all peers are de-registered, it keeps waiting until one is registered again. It returns ctx's
// error if ctx ends first.
func (t *Tracker) WaitStored(ctx context.Context, v crdt.Vector, all bool) error {
	return t.waitStored(ctx, v, all, anyPeer, neverGiveUp)
}

// WaitStoredWithSameTopology is like WaitStored, but does not count peers with a different topology.yaml. It is used for claims and
// releases of handles, because such peers may disagree about a handle's owner.
func (t *Tracker) WaitStoredWithSameTopology(ctx context.Context, v crdt.Vector, all bool) error {
	return t.waitStored(ctx, v, all, View.sameTopology, neverGiveUp)
}

func (t *Tracker) waitStored(ctx context.Context, v crdt.Vector, all bool, peerQualifies func(View, *peer) bool, giveUp func(View) bool) error {
	wait := t.probePeersUntil
	if t.View().peersAckImmediately(v) {
		wait = t.wait
	}
	return wait(ctx, func() bool {
		view, have, registered := t.lockedView(), 0, 0
		for _, p := range t.peers {
			if p.registeredForRetention {
				registered++
				if peerQualifies(view, p) && view.peerStores(p, v) {
					have++
				}
			}
		}
		return len(t.peers) == 0 || have > 0 && (!all || have == registered) || giveUp(view)
	})
}

// WaitStoredByQuorum waits until the regions that store the entries up to v satisfy isQuorum. A peer counts only if its
// last report satisfies peerQualifies. It returns ctx's error if ctx ends first.
func (t *Tracker) WaitStoredByQuorum(ctx context.Context, v crdt.Vector, peerQualifies func(*region.Report) bool, isQuorum func(func(name string) bool) bool) error {
	return t.wait(ctx, func() bool {
		return t.local != nil && isQuorum(func(name string) bool {
			if name == t.self {
				return t.local.Stored.Covers(v)
			}
			p := t.peer(name)
			return p != nil && peerQualifies(&p.lastReport) && t.lockedView().peerStores(p, v)
		})
	})
}

// WaitAppliedBy waits until each peer among regions has applied v, or has not reported for FailoverTimeout. It returns
// ctx's error if ctx ends first.
func (t *Tracker) WaitAppliedBy(ctx context.Context, v crdt.Vector, regions []string) error {
	return t.wait(ctx, func() bool {
		return !slices.ContainsFunc(t.peers, func(p *peer) bool {
			return slices.Contains(regions, p.name) && !p.applied.Covers(v) && t.lockedView().sinceReport(p) < FailoverTimeout
		})
	})
}

// WaitOwnLogsReplicated waits until each peer that could take this region's clients has applied what the region has
// applied. It also waits until some peer stores the region's own writes, unless none is reachable. It returns
// ctx's error if ctx ends first.
func (t *Tracker) WaitOwnLogsReplicated(ctx context.Context) error {
	applied := t.Vector()
	own := applied.Clone()
	maps.DeleteFunc(own, func(log crdt.Origin, _ uint64) bool { return log.Region != t.self })
	return t.probePeersUntil(ctx, func() bool {
		v := t.lockedView()
		stores := func(p *peer) bool { return v.peerStores(p, own) }
		servesWithout := func(p *peer) bool {
			return p.lastReport.Ready && !p.lastReport.ApplyStalled && v.sinceReport(p) < FailoverTimeout && !p.applied.Covers(applied)
		}
		return !slices.ContainsFunc(t.peers, v.isReporting) || slices.ContainsFunc(t.peers, stores) && !slices.ContainsFunc(t.peers, servesWithout)
	})
}

// probePeersUntil blocks until done returns true. It polls the peers, whose regular reports come only once a second.
func (t *Tracker) probePeersUntil(ctx context.Context, done func() bool) error {
	for every := time.Duration(0); ; every = minProbeInterval {
		soon, stop := context.WithTimeout(ctx, every)
		err := t.wait(soon, done)
		stop()
		if err == nil || ctx.Err() != nil {
			return err
		}
		t.RequestReports()
	}
}

// wait blocks until done, which is called with t locked, returns true.
func (t *Tracker) wait(ctx context.Context, done func() bool) error {
	return t.waitOn(ctx, &t.changed, done)
}

// waitOn blocks until done returns true. It calls done with t locked, and again whenever *signal is closed. signal is
// &t.changed or &t.statusChanged.
func (t *Tracker) waitOn(ctx context.Context, signal *chan struct{}, done func() bool) error {
	for {
		t.mu.Lock()
		ok := done()
		changed := *signal
		t.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}
