package fakeregion

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
)

// Vector returns the version vector that r has applied.
func (r *Region) Vector() crdt.Vector {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.vector
}

// Shorten returns v unchanged, because r has only one log.
func (r *Region) Shorten(v crdt.Vector) crdt.Vector { return v }

// WaitApplied waits until r has applied v.
func (r *Region) WaitApplied(ctx context.Context, v crdt.Vector) error {
	return r.wait(ctx, func() bool { return r.vector.Covers(v) })
}

// WaitStored waits until one registered peer stores v, or every registered peer if all is true.
func (r *Region) WaitStored(ctx context.Context, v crdt.Vector, all bool) error {
	return r.wait(ctx, func() bool {
		peers := r.faults.Registered
		if !all {
			peers = min(peers, 1)
		}
		return peers == 0 || r.storingPeers >= peers && v[r.self] <= r.stored
	})
}

// WaitConfirmed is equivalent to WaitStored.
func (r *Region) WaitConfirmed(ctx context.Context, v crdt.Vector, all bool) error {
	return r.WaitStored(ctx, v, all)
}

// WaitAppliedBy does not wait: no peer reports to r.
func (*Region) WaitAppliedBy(context.Context, crdt.Vector, []string) error { return nil }

// CanSettle always returns true.
func (*Region) CanSettle() bool { return true }

// FullyRemoved always returns false.
func (*Region) FullyRemoved(string) bool { return false }

// Waits returns the number of calls that have begun to wait.
func (r *Region) Waits() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waits
}

func (r *Region) wait(ctx context.Context, until func() bool) error {
	r.mu.Lock()
	r.waits++
	r.mu.Unlock()
	return poll.Until(ctx, time.Millisecond, func() (bool, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		return until(), nil
	})
}

// PeersWithout returns the region ap if Faults.OlderPeer is set, and nil otherwise.
func (r *Region) PeersWithout(region.Feature) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.faults.OlderPeer {
		return []string{"ap"}
	}
	return nil
}

// WhyNotLeading always returns "": the fake region can always lead its handles.
func (r *Region) WhyNotLeading() string { return "" }

// Isolated always returns false.
func (r *Region) Isolated() bool { return false }

// TopologyMismatch always returns "".
func (r *Region) TopologyMismatch() string { return "" }

// NumRegistered returns Faults.Registered.
func (r *Region) NumRegistered() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Registered
}

// RoutesTo returns the named region itself if it is reachable, followed by Faults.Relays.
func (r *Region) RoutesTo(name string) (ways []string) {
	if r.Reachable(name) {
		ways = []string{name}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return append(ways, r.faults.Relays...)
}

// Reachable reports whether name is absent from Faults.Unreachable.
func (r *Region) Reachable(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.Contains(r.faults.Unreachable, name)
}

// RegionExists reports whether name is us, eu or ap, or a region whose entries r has applied.
func (r *Region) RegionExists(name string) bool {
	return slices.Contains([]string{"us", "eu", "ap"}, name) || r.Vector()[crdt.Origin{Region: name, Epoch: 1}] > 0
}

// Replacements always returns 0, because r's state is never replaced.
func (r *Region) Replacements() uint64 { return 0 }

// Ready reports whether r serves clients.
func (r *Region) Ready() (bool, string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.NotReady == "", r.faults.NotReady
}

// WorldClock returns the local time.
func (*Region) WorldClock() time.Time { return time.Now() }
