package handles

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// fixed decides where topology.yaml says who owns a handle.
type fixed struct{ *Handles }

func (f fixed) owner(name string) string { return f.cfg.Topology().Handles.Owner(name) }

func (f fixed) disagreement() string { return f.parts.Positions.Disagreement() }

func (f fixed) decide(ctx context.Context, w region.Write, peers Peers) (region.Result, error) {
	w.Handle.WorldDigest = f.cfg.Topology().World().Digest // before the owner is looked up: the file may change meanwhile
	if c := f.parts.Election; c != nil && c.Assignment() != nil {
		w.Handle.Term = c.Assignment().Version // after all terms of leaders that there were
	}
	if err := f.mayDecide(w.Key); err != nil {
		return region.Result{}, err
	}
	if err := f.confirmable(ctx, w); err != nil {
		return region.Result{}, err
	}
	result, err := f.parts.Writer.Do(ctx, w)
	if later, ok := errors.AsType[*region.LaterTerm](err); ok && !f.parts.Election.Leads() { // all votes were lost since that term
		w.Handle.Term = later.Term
		result, err = f.parts.Writer.Do(ctx, w)
	}
	if err != nil {
		return region.Result{}, err
	}
	return result, f.waitDurable(ctx, result.Position, peers)
}

// confirmable refuses a decision that no peer could confirm now: the loss of this region would undo
// it (I10). What is decided already is answered.
func (f fixed) confirmable(ctx context.Context, w region.Write) error {
	if !f.parts.Positions.Alone() {
		return nil
	}
	held, err := f.Peek(ctx, w.Key)
	if err != nil {
		return err
	}
	if w.Op == region.ClaimHandle && held.Value == "" || w.Op == region.ReleaseHandle && held.Value == w.Value {
		return &Undecided{"no other region is in reach to confirm a decision"}
	}
	return nil
}

// mayDecide returns an error if this region must not decide about the handle now (I10).
func (f fixed) mayDecide(name string) error {
	if why := f.parts.Positions.WhyUndecided(); why != "" {
		return &Undecided{why}
	}
	if f.owner(name) != f.cfg.Region {
		return ErrNotOwner
	}
	return nil
}

// get checks before and after it reads that this region may decide: its database may have been replaced by an
// older copy.
func (f fixed) get(ctx context.Context, name string, peers Peers) (region.Result, error) {
	if err := f.mayDecide(name); err != nil {
		return region.Result{}, err
	}
	held, err := f.read(ctx, name)
	if err == nil {
		err = f.mayDecide(name)
	}
	if err != nil {
		return region.Result{}, err
	}
	return held, f.waitDurable(ctx, held.Position, peers)
}

// waitDurable waits until peers store the entry at p, so that the loss of this region cannot undo
// it. If no peer is registered, there is none to wait for.
func (f fixed) waitDurable(ctx context.Context, p region.Position, peers Peers) error {
	if p == (region.Position{}) || f.parts.Positions.NumRegistered() == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peers.Wait)
	defer cancel()
	if err := f.parts.Positions.WaitConfirmed(ctx, p.Vector(), peers.All); err != nil {
		return fmt.Errorf("%w: %w", ErrNotAcknowledged, err)
	}
	return nil
}
