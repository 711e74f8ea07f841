package handles

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/region"
)

// Wishes is the body of POST /reserve: what a batch wants of one owner.
type Wishes struct {
	For   region.Batch `json:"for"`
	Names []Wish       `json:"names"`
}

// Wish is the first line of a batch about a handle.
type Wish struct {
	Name     string `json:"name"`
	Claimant string `json:"claimant"`
	Release  bool   `json:"release,omitempty"`
}

// Answers has one Answer for each Wish.
type Answers struct {
	Names []Answer `json:"names"`
}

// Answer is that of an owner to a Wish.
type Answer struct {
	Outcome Outcome         `json:"outcome"`
	At      region.Position `json:"at,omitzero"`      // the entry that the answer depends on
	Holder  string          `json:"holder,omitempty"` // the claimant if the handle is Taken, the other batch if it is Blocked
}

// Outcome is what became of a Wish.
type Outcome string

const (
	Reserved Outcome = "reserved" // and most regions store that
	Taken    Outcome = "taken"
	Free     Outcome = "free"    // so it cannot be released
	Blocked  Outcome = "blocked" // it is reserved for a batch whose region cannot be asked
	Erased   Outcome = "erased"  // the name or the claimant is being erased
	Away     Outcome = "away"    // the region cannot decide about it now. It may be reserved, but not to be relied on
)

// askOwners asks the owners of handles, all at once, to reserve them.
func (h *Handles) askOwners(ctx context.Context, id region.Batch, names []*name, wait time.Duration) {
	rule, owned := h.rule(), map[string][]*name{}
	for _, n := range names {
		n.owner = rule.owner(n.Name)
		owned[n.owner] = append(owned[n.owner], n)
	}
	var asking sync.WaitGroup
	for owner, names := range owned {
		asking.Go(func() {
			wishes := Wishes{For: id}
			for _, n := range names {
				wishes.Names = append(wishes.Names, n.Wish)
			}
			answers, err := h.askOwner(ctx, owner, wishes, wait)
			for i, n := range names {
				if n.err = err; err == nil {
					n.take(answers.Names[i])
				}
			}
		})
	}
	asking.Wait()
}

func (n *name) take(a Answer) {
	switch n.Answer = a; a.Outcome {
	case Reserved, Taken, Free:
	case Erased:
		n.err = region.ErrErased
	case Blocked:
		n.err = &region.Reservation{Name: n.Name, For: region.Batch(a.Holder), At: a.At}
	default:
		n.err = fmt.Errorf("%w: %s does not decide about %q now", ErrOwnerAway, n.owner, n.Name)
	}
}

// askOwner sends the wishes to one owner. Whatever becomes of them, an error has no effect that clients see.
func (h *Handles) askOwner(ctx context.Context, owner string, wishes Wishes, wait time.Duration) (answers Answers, err error) {
	if why := h.rule().disagreement(); why != "" {
		return answers, &Undecided{why}
	}
	if owner == h.cfg.Region {
		return h.Reserve(ctx, wishes, wait), nil
	}
	ctx, cancel := h.untilMoved(ctx, wishes.Names[0].Name, owner, wait)
	defer cancel()
	if err := h.Call(ctx, owner, "/reserve", wait, wishes, &answers); err != nil || len(answers.Names) != len(wishes.Names) {
		return answers, fmt.Errorf("%w: ask %s: %d answers, %w", ErrOwnerAway, owner, len(answers.Names), err)
	}
	return answers, nil
}

// reserveAtOnce bounds how many handles of one batch are being reserved at a time.
const reserveAtOnce = 512

// Reserve reserves handles that this region owns. wait is how long it may wait until most regions store that.
func (h *Handles) Reserve(ctx context.Context, wishes Wishes, wait time.Duration) Answers {
	answers := Answers{Names: make([]Answer, len(wishes.Names))}
	var all errgroup.Group
	all.SetLimit(reserveAtOnce)
	for i, wish := range wishes.Names {
		all.Go(func() error {
			answers.Names[i] = h.reserve(ctx, wishes.For, wish, wait)
			return nil
		})
	}
	_ = all.Wait()
	return answers
}

func (h *Handles) reserve(ctx context.Context, id region.Batch, wish Wish, wait time.Duration) Answer {
	_, unknown := h.cfg.Topology().Region(id.Region()) // it could not be asked
	if row, err := h.Row(ctx, wish.Name); err != nil || row != wish.Name || unknown != nil {
		return Answer{Outcome: Away}
	}
	w := region.Write{Op: region.ClaimHandle, Key: wish.Name, Value: wish.Claimant, Handle: region.HandleArgs{ReserveFor: id}}
	if wish.Release {
		w.Op = region.ReleaseHandle
	}
	result, err := h.Decide(ctx, w, Peers{Wait: wait})
	other, blocked := errors.AsType[*region.Reservation](err)
	switch {
	case blocked:
		return Answer{Outcome: Blocked, At: other.At, Holder: string(other.For)}
	case errors.Is(err, region.ErrErased):
		return Answer{Outcome: Erased}
	case err != nil:
		return Answer{Outcome: Away}
	case result.Outcome == region.Taken:
		return Answer{Outcome: Taken, At: result.Position, Holder: result.Value}
	case result.Outcome == region.Free:
		return Answer{Outcome: Free, At: result.Position}
	}
	return Answer{Outcome: Reserved, At: result.Position}
}
