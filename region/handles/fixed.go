package handles

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// fixedOwnerPolicy is the ownership policy without elections: topology.yaml names the owner of each handle, and there is no
// failover.
type fixedOwnerPolicy struct{ *Handles }

func (f fixedOwnerPolicy) owner(name string) string { return f.cfg.Topology().Handles.Owner(name) }

func (f fixedOwnerPolicy) whyOwnerUnknown() string { return f.deps.Positions.TopologyMismatch() }

func (f fixedOwnerPolicy) claimOrRelease(ctx context.Context, w region.Write, peers AckOptions) (region.Result, error) {
	// Read the topology's digest before checking ownership. If topology.yaml is reloaded after the check, the digest no
	// longer matches and the writer refuses the write.
	w.Handle.WorldDigest = f.cfg.Topology().World().Digest
	if c := f.deps.Election; c != nil && c.Assignment() != nil {
		w.Handle.Term = c.Assignment().Version // use a term above those of all earlier elected leaders, so that this write supersedes theirs
	}
	if err := f.checkOwner(w.Key); err != nil {
		return region.Result{}, err
	}
	if err := f.refuseChangeIfIsolated(ctx, w); err != nil {
		return region.Result{}, err
	}
	result, err := f.deps.Writer.Do(ctx, w)
	// The stored handle has a higher term than this region knows, because election state was lost. Retry with that
	// term.
	if later, ok := errors.AsType[*region.StaleTermError](err); ok && !f.deps.Election.UsesElectedLeaders() {
		w.Handle.Term = later.Term
		result, err = f.deps.Writer.Do(ctx, w)
	}
	if err != nil {
		return region.Result{}, err
	}
	return result, f.waitDurable(ctx, result.Position, peers)
}

// refuseChangeIfIsolated refuses a write that would change a handle while no peer is reachable to store it, because the loss
// of this region would undo the change (I10). A write that leaves the handle unchanged is allowed.
func (f fixedOwnerPolicy) refuseChangeIfIsolated(ctx context.Context, w region.Write) error {
	if !f.deps.Positions.Isolated() {
		return nil
	}
	held, err := f.ReadLocal(ctx, w.Key)
	if err != nil {
		return err
	}
	if w.Op == region.ClaimHandle && held.Value == "" || w.Op == region.ReleaseHandle && held.Value == w.Value {
		return &UnavailableError{"no other region is reachable to confirm a decision"}
	}
	return nil
}

// checkOwner returns an error unless this region owns the named handle and may currently act as its owner (I10).
func (f fixedOwnerPolicy) checkOwner(name string) error {
	if why := f.deps.Positions.WhyCannotOwnHandles(); why != "" {
		return &UnavailableError{why}
	}
	if f.owner(name) != f.cfg.Region {
		return ErrNotOwner
	}
	return nil
}

// get reads the named handle. It calls checkOwner both before and after the read, because the database may be rolled
// back in between.
func (f fixedOwnerPolicy) get(ctx context.Context, name string, peers AckOptions) (region.Result, error) {
	if err := f.checkOwner(name); err != nil {
		return region.Result{}, err
	}
	held, err := f.readAsOwner(ctx, name)
	if err == nil {
		err = f.checkOwner(name)
	}
	if err != nil {
		return region.Result{}, err
	}
	return held, f.waitDurable(ctx, held.Position, peers)
}

// waitDurable waits until peers store the entry at p, so that the loss of this region cannot undo
// it. If no peer is registered, there is none to wait for.
func (f fixedOwnerPolicy) waitDurable(ctx context.Context, p region.Position, peers AckOptions) error {
	if p == (region.Position{}) || f.deps.Positions.NumRegisteredPeers() == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peers.Timeout)
	defer cancel()
	if err := f.deps.Positions.WaitStoredWithSameTopology(ctx, p.Vector(), peers.AllPeers); err != nil {
		return fmt.Errorf("%w: %w", ErrNotAcknowledged, err)
	}
	return nil
}
