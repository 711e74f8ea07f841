package position

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Believe sets the world of this region's topology.yaml. Its other regions are the peers.
func (t *Tracker) Believe(w region.World) {
	t.lock()
	defer t.mu.Unlock()
	for _, gone := range names(t.which(func(p *peer) bool { return !slices.Contains(w.Regions, p.name) })) {
		t.remove(gone)
	}
	for _, name := range w.Regions {
		if name != t.self && t.peer(name) == nil {
			t.add(name)
		}
	}
	switch {
	case !w.Witness || t.self == region.Witness:
		t.witness = nil
	case t.witness == nil:
		t.witness = &peer{name: region.Witness, added: time.Now(), stored: crdt.Vector{}, applied: crdt.Vector{}}
	}
	former := region.World{}
	if t.local != nil {
		former = t.view().reportedWorld()
	}
	t.agreement = agreement{world: w, since: time.Now(), former: former, behind: t.local != nil && w.Digest != t.agreement.world.Digest}
	t.setPins(t.pins.known)
	t.update()
	t.stir()
}

// add adds a peer. Its progress holds back retention from now on.
func (t *Tracker) add(name string) {
	now := time.Now()
	last := t.removed[name].Clone() // a region of that name must not use it again
	t.peers = append(t.peers, &peer{
		name: name, registered: true, added: now, reported: now, former: lastEpoch(name, last), stored: last, applied: crdt.Vector{},
	})
	slices.SortFunc(t.peers, func(a, b *peer) int { return cmp.Compare(a.name, b.name) })
	delete(t.removed, name)
	delete(t.parting, name)
}

// remove forgets a peer but for its last log, which vectors may name. The others are asked again: what they have said may
// lack what they are storing of that peer's writes.
func (t *Tracker) remove(name string) {
	t.removed[name], t.parting[name] = lastLog(name, t.peer(name).stored), stillRead
	t.peers = slices.DeleteFunc(t.peers, func(p *peer) bool { return p.name == name })
	t.stepRecovery(recovery.DataInput{Event: recovery.PeerRemoved})
	for _, p := range t.peers {
		p.stable = stability{}
	}
}

// RestorePeer adds what the database has recorded of a peer. Of a region that is no longer in
// topology.yaml only the last log is kept.
func (t *Tracker) RestorePeer(name string, registered bool, reported time.Time, stored, applied crdt.Vector) {
	t.lock()
	defer t.mu.Unlock()
	p := t.peer(name)
	if p == nil {
		t.removed[name] = lastLog(name, stored)
		return
	}
	p.registered = registered || t.distrusted
	p.stored = joined(p.stored, lastLog(name, stored))
	p.former = max(p.former, lastEpoch(name, stored))
	if p.lastSeen.IsZero() { // otherwise its own report is newer
		p.reported = reported
		p.stored, p.applied = joined(p.stored, stored), joined(p.applied, applied)
	}
	t.broadcast()
}

// RegisterAll registers every peer again, whatever the database says: it is an older copy, and a
// de-registered peer may have been registered again since (I10).
func (t *Tracker) RegisterAll() {
	t.lock()
	defer t.mu.Unlock()
	t.distrusted = true
	for _, p := range t.peers {
		p.registered = true
	}
	t.broadcast()
}

// SetRegistered changes whether a peer's progress holds back retention (I4). Its silence is
// counted from now on.
func (t *Tracker) SetRegistered(name string, registered bool) {
	t.lock()
	defer t.mu.Unlock()
	if p := t.peer(name); p != nil {
		p.registered, p.reported = registered, time.Now()
	}
	t.broadcast()
}

// WhyUndecided says why this region must not decide about handles now; "" if it may.
func (t *Tracker) WhyUndecided() string {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	t.inherit(v) // a peer may have become silent since
	return v.undecided()
}

// Leave has the region accept no more writes, since topology.yaml does not have it any more. Its database records the world that
// goes on without it, and so the region knows, if it is added again, that others have decided meanwhile.
func (t *Tracker) Leave(without region.World) {
	t.lock()
	defer t.mu.Unlock()
	t.leaving, t.without = time.Now(), without
	t.broadcast()
}

// WaitLeft seals the region, and returns when the peers that stay, but for de-registered ones, store all that it does, or
// with ctx's error. That includes its former logs, and entries of others that it may have alone. After an error the region is
// not sealed: a change of members may need it to store more before it tries again.
func (t *Tracker) WaitLeft(ctx context.Context, stay []string) error {
	err := t.waitPeers(ctx, func() bool {
		t.copied.Store(nil) // unlike other waits, this one changes facts
		switch {
		case t.local == nil:
			return false
		case t.local.Log.StreamUnchecked() || t.local.Log.RollbackDetected() || t.view().salvaging(): // it may have written more than its database has
			t.sealed = time.Time{}
			return false
		case t.sealed.IsZero():
			t.sealed = time.Now()
		}
		if !t.heartbeat.After(t.sealed) || t.local.World.Digest != t.without.Digest { // the writer may not know yet
			return false
		}
		heirs := t.which(func(p *peer) bool { return p.registered && slices.Contains(stay, p.name) })
		return len(heirs) > 0 && !slices.ContainsFunc(heirs, func(p *peer) bool { return p.lastSeen.IsZero() || !t.view().stores(p, t.local.Stored) })
	})
	if err != nil {
		t.lock()
		defer t.mu.Unlock()
		t.sealed = time.Time{}
		t.broadcast()
	}
	return err
}
