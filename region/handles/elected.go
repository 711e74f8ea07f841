package handles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/election"
)

// electedOwnerPolicy is the ownership policy under which the elected leader owns a handle.
type electedOwnerPolicy struct{ *Handles }

func (l electedOwnerPolicy) owner(name string) string { return l.deps.Election.Leader(name) }

func (l electedOwnerPolicy) whyOwnerUnknown() string {
	if l.deps.Election.Assignment() == nil {
		return l.deps.Election.WhyUnavailable()
	}
	return ""
}

func (l electedOwnerPolicy) claimOrRelease(ctx context.Context, w region.Write, peers AckOptions) (region.Result, error) {
	return l.withLease(ctx, w.Key, peers, func(guard *election.LeaseGuard) (region.Result, error) {
		w.Handle.Term, w.Handle.RewriteInCurrentTerm = guard.Term, guard.MustRewriteOldClaims
		return l.deps.Writer.Do(ctx, w)
	})
}

func (l electedOwnerPolicy) get(ctx context.Context, name string, peers AckOptions) (region.Result, error) {
	return l.withLease(ctx, name, peers, func(guard *election.LeaseGuard) (region.Result, error) {
		held, err := l.readAsOwner(ctx, name)
		// Write the claim again in this term, so that an unacknowledged write of an earlier leader cannot override it
		// later.
		if err == nil && guard.MustRewriteOldClaims && held.Value != "" {
			held, err = l.deps.Writer.Do(ctx, region.Write{Op: region.ClaimHandle, Key: name, Value: held.Value, Handle: region.HandleArgs{Term: guard.Term, OnlyIfHeld: true, RewriteInCurrentTerm: true}})
			held.Outcome = region.HandleAlreadyHeld
		}
		return held, err
	})
}

// leaseAcquireTimeout is how long a request waits for this region to be elected and to catch up as the handle's leader.
const leaseAcquireTimeout = time.Second

// withLease runs op as the leader for the named handle. It confirms the leadership afterwards, before it returns
// success, because this region may have been deposed without knowing it.
func (l electedOwnerPolicy) withLease(ctx context.Context, name string, peers AckOptions, op func(*election.LeaseGuard) (region.Result, error)) (region.Result, error) {
	waiting, cancel := context.WithTimeout(ctx, leaseAcquireTimeout)
	defer cancel()
	guard, err := l.deps.Election.Acquire(waiting, name)
	switch {
	case errors.Is(err, election.ErrNotLeader):
		return region.Result{}, ErrNotOwner
	case err != nil:
		return region.Result{}, &UnavailableError{cmp.Or(l.deps.Election.WhyUnavailable(), err.Error())}
	}
	defer guard.Release()
	result, err := op(guard)
	if later, ok := errors.AsType[*region.StaleTermError](err); ok {
		guard.ReportLaterTerm(later.Term)
		return region.Result{}, &UnavailableError{later.Error()}
	}
	if err != nil {
		return region.Result{}, err
	}
	ctx, cancel = context.WithTimeout(ctx, peers.Timeout)
	defer cancel()
	if err = guard.Confirm(ctx, result.Position); err == nil {
		err = l.waitStoredByAllPeers(ctx, result.Position, peers)
	}
	switch {
	case err == nil:
		return result, nil
	case result.Outcome == region.HandleClaimed || result.Outcome == region.Done:
		return result, fmt.Errorf("%w: %w", ErrNotAcknowledged, err)
	default: // the operation wrote nothing, so return an error that allows a retry
		return region.Result{}, fmt.Errorf("%w: %w", ErrOwnerUnavailable, err)
	}
}

func (l electedOwnerPolicy) waitDurable(ctx context.Context, p region.Position, peers AckOptions) error {
	ctx, cancel := context.WithTimeout(ctx, peers.Timeout)
	defer cancel()
	if err := cmp.Or(l.deps.Election.WaitDurable(ctx, p), l.waitStoredByAllPeers(ctx, p, peers)); err != nil {
		return fmt.Errorf("%w: %w", ErrNotAcknowledged, err)
	}
	return nil
}

// waitStoredByAllPeers waits until all peers store an entry, if the client has asked for that.
func (l electedOwnerPolicy) waitStoredByAllPeers(ctx context.Context, p region.Position, peers AckOptions) error {
	if !peers.AllPeers || p.Seq == 0 || peers.WaitsForUnreachable && l.deps.Positions.WaitStored(ctx, p.Vector(), true) == nil {
		return nil
	}
	return l.deps.Positions.WaitStoredOrUnreachable(ctx, p.Vector(), true)
}
