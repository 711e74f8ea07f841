package position

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// WaitAppliedOrUnreachable is like WaitApplied, but returns a *region.UnreachableError as soon as v needs entries that
// only unreachable regions have. It checks that once even if ctx has ended.
func (t *Tracker) WaitAppliedOrUnreachable(ctx context.Context, v crdt.Vector) error {
	var missing []*peer
	err := t.waitApplied(ctx, v, func(view View) bool {
		unreachable := view.unreachableByAll()
		for _, p := range unreachable {
			if !p.liveness.relayEarly { // Even an entry of another region may depend on the last entries of p.
				t.sharedState.Store(nil)
				p.liveness.relayEarly = true
			}
		}
		missing = slices.DeleteFunc(unreachable, func(p *peer) bool { return !view.lacksEntriesOf(p, v) })
		return len(missing) > 0
	})
	return unreachableOr(missing, err)
}

// lacksEntriesOf reports whether vec has an entry of origin that is stored neither here nor by a peer that still reports.
func (v View) lacksEntriesOf(origin *peer, vec crdt.Vector) bool {
	for log, seq := range v.WithoutLostEntries(vec) {
		stores := func(p *peer) bool { return !p.liveness.silent && p.stored[log] >= seq }
		if log.Region == origin.name && v.local.Stored[log] < seq && !slices.ContainsFunc(v.peers, stores) {
			return true
		}
	}
	return false
}

// WaitStoredOrUnreachable is like WaitStored, but returns a *region.UnreachableError as soon as it waits only for
// unreachable peers. It checks that once even if ctx has ended.
func (t *Tracker) WaitStoredOrUnreachable(ctx context.Context, v crdt.Vector, all bool) error {
	var missing []*peer
	err := t.waitStored(ctx, v, all, anyPeer, func(view View) bool {
		unreachable := view.unreachableByAll()
		if len(unreachable) == 0 {
			return false
		}
		noneRegistered := view.NumRegisteredPeers() == 0
		awaited := view.peersWhere(func(p *peer) bool { return noneRegistered || p.registeredForRetention && !view.peerStores(p, v) })
		if !slices.ContainsFunc(awaited, func(p *peer) bool { return !slices.Contains(unreachable, p) }) {
			missing = awaited
		}
		return len(missing) > 0
	})
	return unreachableOr(missing, err)
}

func unreachableOr(peers []*peer, err error) error {
	if len(peers) > 0 {
		return &region.UnreachableError{Regions: peerNames(peers)}
	}
	return err
}
