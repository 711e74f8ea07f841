package fakeregion

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Vector is what r has applied.
func (r *Region) Vector() crdt.Vector {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.vector
}

// Shorten is v: r has one log.
func (r *Region) Shorten(v crdt.Vector) crdt.Vector { return v }

// WaitApplied waits until r has applied v.
func (r *Region) WaitApplied(ctx context.Context, v crdt.Vector) error {
	return r.wait(ctx, func() bool { return r.vector.Covers(v) })
}

// WaitStored waits until a registered peer, or each, stores v.
func (r *Region) WaitStored(ctx context.Context, v crdt.Vector, all bool) error {
	return r.wait(ctx, func() bool {
		peers := r.trouble.Registered
		if !all {
			peers = min(peers, 1)
		}
		return peers == 0 || r.storing >= peers && v[r.self] <= r.stored
	})
}

// WaitConfirmed is WaitStored.
func (r *Region) WaitConfirmed(ctx context.Context, v crdt.Vector, all bool) error {
	return r.WaitStored(ctx, v, all)
}

// WaitAppliedBy does not wait: no peer reports to r.
func (*Region) WaitAppliedBy(context.Context, crdt.Vector, []string) error { return nil }

// CanSettle is always.
func (*Region) CanSettle() bool { return true }

// Departed is never.
func (*Region) Departed(string) bool { return false }

// Waits is how many waits have begun.
func (r *Region) Waits() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waits
}

func (r *Region) wait(ctx context.Context, until func() bool) error {
	r.mu.Lock()
	r.waits++
	r.mu.Unlock()
	for {
		r.mu.Lock()
		done := until()
		r.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Millisecond):
		}
	}
}

// PeersWithout lists ap if a peer is older.
func (r *Region) PeersWithout(region.Feature) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.trouble.Older {
		return []string{"ap"}
	}
	return nil
}

// WhyUndecided is never: nothing was lost, and nobody disagrees.
func (r *Region) WhyUndecided() string { return "" }

// Alone is never.
func (r *Region) Alone() bool { return false }

// Disagreement is never.
func (r *Region) Disagreement() string { return "" }

// NumRegistered is the number of peers.
func (r *Region) NumRegistered() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.trouble.Registered
}

// RoutesTo lists the region itself, if it is heard of, and those between.
func (r *Region) RoutesTo(name string) (ways []string) {
	if r.Reachable(name) {
		ways = []string{name}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return append(ways, r.trouble.Between...)
}

// Reachable reports whether the region is heard of.
func (r *Region) Reachable(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.Contains(r.trouble.Unreachable, name)
}

// RegionExists reports whether a region is one of the usual three, or r has heard of it.
func (r *Region) RegionExists(name string) bool {
	return slices.Contains([]string{"us", "eu", "ap"}, name) || r.Vector()[crdt.Origin{Region: name, Epoch: 1}] > 0
}

// Replacements is 0: r has the same state for ever.
func (r *Region) Replacements() uint64 { return 0 }

// Ready reports whether r serves clients.
func (r *Region) Ready() (bool, string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.trouble.NotReady == "", r.trouble.NotReady
}

// WorldClock is the clock of this machine.
func (*Region) WorldClock() time.Time { return time.Now() }
