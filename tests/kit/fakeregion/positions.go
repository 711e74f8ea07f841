package fakeregion

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
)

// Vector returns the version vector that the region has applied.
func (r *Region) Vector() crdt.Vector {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.vector
}

// ShortenVector returns the version vector unchanged, because the fake region has no old logs to omit.
func (r *Region) ShortenVector(v crdt.Vector) crdt.Vector { return v }

// WaitApplied waits until the region has applied the version vector v.
func (r *Region) WaitApplied(ctx context.Context, v crdt.Vector) error {
	return r.wait(ctx, func() bool { return r.vector.Covers(v) })
}

// WaitStored waits until one registered peer has stored the entries that the version vector v covers. If all is true,
// it waits for every registered peer.
func (r *Region) WaitStored(ctx context.Context, v crdt.Vector, all bool) error {
	return r.wait(ctx, func() bool {
		peers := r.faults.NumRegisteredPeers
		if !all {
			peers = min(peers, 1)
		}
		return peers == 0 || r.numPeersStoringLog >= peers && v[r.self] <= r.seqStoredByPeers
	})
}

// WaitAppliedOrUnreachable is equivalent to WaitApplied.
func (r *Region) WaitAppliedOrUnreachable(ctx context.Context, v crdt.Vector) error {
	return r.WaitApplied(ctx, v)
}

// WaitStoredOrUnreachable is equivalent to WaitStored.
func (r *Region) WaitStoredOrUnreachable(ctx context.Context, v crdt.Vector, all bool) error {
	return r.WaitStored(ctx, v, all)
}

// WaitStoredWithSameTopology is equivalent to WaitStored.
func (r *Region) WaitStoredWithSameTopology(ctx context.Context, v crdt.Vector, all bool) error {
	return r.WaitStored(ctx, v, all)
}

// WaitAppliedBy returns at once, because the fake region does not track what peers have applied.
func (*Region) WaitAppliedBy(context.Context, crdt.Vector, []string) error { return nil }

// CanResolveReservations returns true: the fake region can always commit or abort a batch's reservations.
func (*Region) CanResolveReservations() bool { return true }

// FullyRemoved returns false: the fake region's peers are never removed.
func (*Region) FullyRemoved(string) bool { return false }

// NumWaitCalls returns how many calls so far have begun to wait for a version vector to be applied or stored.
func (r *Region) NumWaitCalls() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.numWaitCalls
}

func (r *Region) wait(ctx context.Context, until func() bool) error {
	r.mu.Lock()
	r.numWaitCalls++
	r.mu.Unlock()
	return poll.Until(ctx, time.Millisecond, func() (bool, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		return until(), nil
	})
}

// PeersWithoutFeature returns the peers that lack a feature: the region "ap" if Faults.PeerRunsOlderBuild is set, and none
// otherwise.
func (r *Region) PeersWithoutFeature(region.FeatureCheck) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.faults.PeerRunsOlderBuild {
		return []string{"ap"}
	}
	return nil
}

// WhyCannotOwnHandles always returns "", because the fake region is always the leader for its handles (unique names).
func (r *Region) WhyCannotOwnHandles() string { return "" }

// Isolated returns false: the fake region never considers itself cut off from its peers.
func (r *Region) Isolated() bool { return false }

// TopologyMismatch returns "": the fake region always agrees with its peers about the topology.
func (r *Region) TopologyMismatch() string { return "" }

// NumRegisteredPeers returns Faults.NumRegisteredPeers.
func (r *Region) NumRegisteredPeers() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.NumRegisteredPeers
}

// RoutesTo returns the named region itself if it is reachable, followed by Faults.RelayRegions.
func (r *Region) RoutesTo(name string) (routes []string) {
	if r.Reachable(name) {
		routes = []string{name}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return append(routes, r.faults.RelayRegions...)
}

// Reachable reports whether name is absent from Faults.UnreachablePeers.
func (r *Region) Reachable(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.Contains(r.faults.UnreachablePeers, name)
}

// RegionExists reports whether name is us, eu or ap, or a region whose entries r has applied.
func (r *Region) RegionExists(name string) bool {
	return slices.Contains([]string{"us", "eu", "ap"}, name) || r.Vector()[crdt.Origin{Region: name, Epoch: 1}] > 0
}

// DatabaseRollbackCount always returns 0, because the fake region's state is never replaced.
func (r *Region) DatabaseRollbackCount() uint64 { return 0 }

// Ready reports whether the region serves clients, and returns the reason if it does not.
func (r *Region) Ready() (bool, string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.NotReadyReason == "", r.faults.NotReadyReason
}

// WorldClock returns the local time.
func (*Region) WorldClock() time.Time { return time.Now() }

// BeginSet never waits.
func (*Region) BeginSet(context.Context) string { return "" }

// EndSet does nothing.
func (*Region) EndSet(bool) {}
