package handles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Question is the body of POST /settle: an owner asks what has become of a reservation.
type Question struct {
	Name string          `json:"name"`
	At   region.Position `json:"at"`           // of the reservation
	By   region.Batch    `json:"by,omitempty"` // the batch that wants the handle, if it is one
}

// Settled answers a Question.
type Settled struct {
	At region.Position `json:"at,omitzero"` // the entry that has ended the reservation, or a later one about the handle
}

const (
	// finishing is how long a batch under way may take until a reservation that somebody waits for is given up.
	finishing = time.Second
	// settling bounds how long a request to an owner waits for reservations to end.
	settling = 2500 * time.Millisecond
)

// unreserved calls ask until that meets no reservation. One that cannot be ended is the error.
func (h *Handles) unreserved(ctx context.Context, by region.Batch, ask func(rule) (region.Result, error)) (region.Result, error) {
	for until, again := time.Now().Add(settling), false; ; again = true {
		rule, begun := h.rule(), time.Now()
		result, err := ask(rule)
		met, reserved := errors.AsType[*region.Reservation](err)
		if !reserved {
			return result, cmp.Or(err, h.outdated(rule, begun))
		}
		waiting, cancel := context.WithDeadline(ctx, until)
		err = h.end(waiting, met, by)
		cancel()
		switch {
		case time.Now().After(until) && (err == nil || again):
			return region.Result{}, region.ErrContended
		case err != nil:
			return region.Result{}, met
		}
	}
}

// end returns nil once this region has applied the end of a reservation. Only the batch's region can end it, as it may have committed
// the batch: no clock does. If that region has left the world, nothing more of it can come, and the owner acts in its place.
func (h *Handles) end(ctx context.Context, r *region.Reservation, by region.Batch) (err error) {
	var settled Settled
	switch q, from := (Question{r.Name, r.At, by}), r.For.Region(); {
	case from == h.cfg.Region:
		settled, err = h.Settle(ctx, q)
	case h.parts.Positions.Departed(from):
		_, err = h.parts.Writer.Do(ctx, unreserving(r.Name, r.At))
	default:
		err = h.Call(ctx, from, "/settle", 0, q, &settled)
	}
	if err != nil {
		return err
	}
	return h.parts.Positions.WaitApplied(ctx, settled.At.Vector())
}

// Settle ends a reservation for a batch of this region, unless it has ended. A batch under way gets some time to commit, except
// if a lower one wants the handle: that one may hold another handle which this one waits for.
func (h *Handles) Settle(ctx context.Context, q Question) (Settled, error) {
	ctx, cancel := context.WithTimeout(ctx, settling)
	defer cancel()
	if err := h.parts.Positions.WaitApplied(ctx, q.At.Vector()); err != nil {
		return Settled{}, fmt.Errorf("%w: the reservation has not arrived: %w", region.ErrUnavailable, err)
	}
	held, err := h.parts.Reader.Handle(ctx, q.Name)
	if err != nil || held.At != q.At || held.Reserved.Region() != h.cfg.Region {
		return Settled{held.At}, err
	}
	if q.By == "" || q.By > held.Reserved {
		h.running.wait(ctx, held.Reserved, finishing)
	}
	result, err := h.parts.Writer.Do(ctx, unreserving(q.Name, q.At))
	return Settled{result.Position}, err
}

func unreserving(name string, reservation region.Position) region.Write {
	return region.Write{Op: region.UnreserveHandle, Key: name, Handle: region.HandleArgs{Reservation: reservation}}
}

// Sweep gives up reservations that are left behind: by batches of this region, as when it was killed, and by regions that have left
// the world. Otherwise their handles would depend on other regions than their owner until somebody asks for them.
func (h *Handles) Sweep(ctx context.Context) error {
	found, err := h.parts.Reader.Reservations(ctx, region.MaxLines)
	var writes []region.Write
	for _, r := range found {
		if of := r.For.Region(); of == h.cfg.Region && h.running.find(r.For) == nil || h.Owns(r.Name) && h.parts.Positions.Departed(of) {
			writes = append(writes, unreserving(r.Name, r.At))
		}
	}
	ctx, cancel := context.WithTimeout(ctx, settling)
	defer cancel()
	h.parts.Writer.DoAll(ctx, writes) // what is refused is found again
	return err
}
