package handles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
)

// SettleRequest is the body of POST /settle, by which an owner asks a coordinator to commit or abort a reservation.
type Question struct {
	Name string          `json:"name"`
	At   region.Position `json:"at"`           // log position of the reservation
	By   region.BatchID  `json:"by,omitempty"` // the batch that is waiting for the handle; "" for a single request
}

// SettleResponse is the response to a SettleRequest.
type Settled struct {
	At region.Position `json:"at,omitzero"` // the entry that committed or aborted the reservation, or a later entry for the handle
}

const (
	// commitGrace is how long a running batch may take to commit before a reservation that blocks another request is
	// aborted.
	finishing = time.Second
	// settleTimeout bounds how long a request waits at the owner for reservations to be committed or aborted.
	settling = 2500 * time.Millisecond
)

// retryWhileReserved calls op, and whenever op finds a reservation, resolves the reservation and calls op again. It
// returns the reservation as the error if it cannot be resolved, and region.ErrContended if reservations keep appearing
// for settleTimeout.
func (h *Handles) unreserved(ctx context.Context, by region.BatchID, ask func(rule) (region.Result, error)) (region.Result, error) {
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

// resolveReservation returns nil once this region has applied the commit or abort of r. Only the coordinator may abort
// a reservation, and there is no timeout, because an unreachable coordinator may already have committed the batch. The
// exception is a removed coordinator whose surviving entries are all applied here: no commit can arrive any more, so
// the owner aborts.
func (h *Handles) end(ctx context.Context, r *region.Reservation, by region.BatchID) (err error) {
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

// Settle aborts a reservation that this region coordinates, unless it is already committed or aborted. A running batch
// first gets commitGrace to commit, except when an older batch is waiting. The older batch may hold a handle that the
// running batch needs, so waiting could deadlock (wound-wait).
func (h *Handles) Settle(ctx context.Context, q Question) (Settled, error) {
	ctx, cancel := context.WithTimeout(ctx, settling)
	defer cancel()
	if err := h.parts.Positions.WaitApplied(ctx, q.At.Vector()); err != nil {
		return Settled{}, fmt.Errorf("%w: the reservation has not arrived: %w", region.ErrUnavailable, err)
	}
	held, err := h.parts.Reader.Handle(ctx, q.Name)
	if err != nil || held.At != q.At || held.ReservedFor.Region() != h.cfg.Region {
		return Settled{held.At}, err
	}
	if q.By == "" || q.By > held.ReservedFor {
		h.running.wait(ctx, held.ReservedFor, finishing)
	}
	result, err := h.parts.Writer.Do(ctx, unreserving(q.Name, q.At))
	return Settled{result.Position}, err
}

func unreserving(name string, reservation region.Position) region.Write {
	return region.Write{Op: region.UnreserveHandle, Key: name, Handle: region.HandleArgs{Reservation: reservation}}
}

// AbortAbandoned aborts the reservations of this region's batches that are no longer running, for example after a
// crash, and reservations that removed regions have left on handles owned here. Otherwise the next request for such a
// handle would need the coordinator as well as the owner.
func (h *Handles) Sweep(ctx context.Context) error {
	found, err := h.parts.Reader.Reservations(ctx, region.MaxBatchLines)
	var writes []region.Write
	for _, r := range found {
		if of := r.For.Region(); of == h.cfg.Region && h.running.find(r.For) == nil || h.Owns(r.Name) && h.parts.Positions.Departed(of) {
			writes = append(writes, unreserving(r.Name, r.At))
		}
	}
	ctx, cancel := context.WithTimeout(ctx, settling)
	defer cancel()
	h.parts.Writer.DoAll(ctx, writes) // the next call retries any abort that fails
	return err
}
