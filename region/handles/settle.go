package handles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
)

// SettleRequest is the body of POST /settle. The owner of a reserved handle sends it to the region that coordinates the
// atomic batch, to have the reservation committed or aborted.
type SettleRequest struct {
	Name                string          `json:"name"`
	ReservationPosition region.Position `json:"at"`           // log position of the reservation
	WaitingBatch        region.BatchID  `json:"by,omitempty"` // the batch that is waiting for the handle; "" if the waiting request is not a batch
}

// SettleResponse is the response to a SettleRequest.
type SettleResponse struct {
	OutcomePosition region.Position `json:"at,omitzero"` // the entry that committed or aborted the reservation, or a later entry for the handle
}

const (
	// batchCommitGrace is how long a batch may block another request before its reservation is aborted.
	batchCommitGrace = time.Second
	// reservationSettleTimeout bounds how long a request waits at the owner for reservations to be committed or aborted.
	reservationSettleTimeout = 2500 * time.Millisecond
)

// retryWhileReserved calls op until no batch's reservation blocks it, and resolves each reservation that does. An
// unresolvable reservation is returned as the error. After reservationSettleTimeout it returns region.ErrHandleContended.
func (h *Handles) retryWhileReserved(ctx context.Context, by region.BatchID, op func(ownershipPolicy) (region.Result, error)) (region.Result, error) {
	for until, again := time.Now().Add(reservationSettleTimeout), false; ; again = true {
		policy, begun := h.policy(), time.Now()
		result, err := op(policy)
		reservation, reserved := errors.AsType[*region.Reservation](err)
		if !reserved {
			return result, cmp.Or(err, h.checkOwnershipPolicyUnchanged(policy, begun))
		}
		waiting, cancel := context.WithDeadline(ctx, until)
		err = h.resolveReservation(waiting, reservation, by)
		cancel()
		switch {
		case time.Now().After(until) && (err == nil || again):
			return region.Result{}, region.ErrHandleContended
		case err != nil:
			return region.Result{}, reservation
		}
	}
}

// resolveReservation returns nil once this region has applied the commit or abort of the reservation r. Only the
// batch's coordinator may abort a reservation. Reservations never time out, because an unreachable coordinator may
// already have committed the batch.
//
// If the coordinator was removed and all its surviving entries are applied here, no commit can arrive any more. Only
// then does this region abort the reservation itself.
func (h *Handles) resolveReservation(ctx context.Context, r *region.Reservation, by region.BatchID) (err error) {
	var settled SettleResponse
	switch q, from := (SettleRequest{r.Name, r.ReservedAt, by}), r.Batch.Region(); {
	case from == h.cfg.Region:
		settled, err = h.SettleReservation(ctx, q)
	case h.deps.Positions.FullyRemoved(from):
		_, err = h.deps.Writer.Do(ctx, newAbortWrite(r.Name, r.ReservedAt))
	default:
		err = h.CallRegion(ctx, from, "/settle", 0, q, &settled)
	}
	if err != nil {
		return err
	}
	return h.deps.Positions.WaitApplied(ctx, settled.OutcomePosition.Vector())
}

// SettleReservation aborts a reservation that this region coordinates, unless it is already committed or aborted. A running batch
// first gets batchCommitGrace to commit, except when an older batch is waiting. The older batch may hold a handle that the
// running batch needs, so waiting could deadlock (wound-wait).
func (h *Handles) SettleReservation(ctx context.Context, q SettleRequest) (SettleResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, reservationSettleTimeout)
	defer cancel()
	if err := h.deps.Positions.WaitApplied(ctx, q.ReservationPosition.Vector()); err != nil {
		return SettleResponse{}, fmt.Errorf("%w: the reservation has not arrived: %w", region.ErrUnavailable, err)
	}
	held, err := h.deps.Reader.Handle(ctx, q.Name)
	if err != nil || held.WrittenAt != q.ReservationPosition || held.ReservedFor.Region() != h.cfg.Region {
		return SettleResponse{held.WrittenAt}, err
	}
	if q.WaitingBatch == "" || q.WaitingBatch > held.ReservedFor {
		h.batches.wait(ctx, held.ReservedFor, batchCommitGrace)
	}
	result, err := h.deps.Writer.Do(ctx, newAbortWrite(q.Name, q.ReservationPosition))
	return SettleResponse{result.Position}, err
}

func newAbortWrite(name string, reservation region.Position) region.Write {
	return region.Write{Op: region.UnreserveHandle, Key: name, Handle: region.HandleArgs{Reservation: reservation}}
}

// AbortAbandonedReservations aborts handle reservations that will never be committed:
//
//   - those of this region's batches that are no longer running, for example after a crash
//   - those that removed regions have left on handles owned here
//
// Without this cleanup, the next request for such a handle could succeed only if the batch's coordinator is reachable.
func (h *Handles) AbortAbandonedReservations(ctx context.Context) error {
	found, err := h.deps.Reader.Reservations(ctx, region.MaxBatchWrites)
	var writes []region.Write
	for _, r := range found {
		if of := r.Batch.Region(); of == h.cfg.Region && h.batches.doneChan(r.Batch) == nil || h.Owns(r.Name) && h.deps.Positions.FullyRemoved(of) {
			writes = append(writes, newAbortWrite(r.Name, r.ReservedAt))
		}
	}
	ctx, cancel := context.WithTimeout(ctx, reservationSettleTimeout)
	defer cancel()
	h.deps.Writer.DoAll(ctx, writes) // the next call retries any abort that fails
	return err
}
