package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A reservation of a handle (unique name) is the prepare phase of an atomic batch's two-phase commit (I15). The region
// that owns the handle thereby allows the batch's coordinator exactly one write: a commit or an abort. Both require
// that the row still holds the reservation, so only one of them can happen.
//
// That write uses the reservation's timestamp plus one. No other write can have this timestamp, because an owner never
// writes a reserved handle, and every later leader knows the reservation.

// checkHandlesStillReserved verifies that every handle (unique name) in an atomic batch is still reserved for that batch. Otherwise
// it returns region.ErrHandleContended.
func (p *Plan) checkHandlesStillReserved(batch *region.Write) error {
	for line := range batch.SingleWrites() {
		if line.Class() == region.Handle && !p.isReserved(line) {
			return region.ErrHandleContended
		}
	}
	return nil
}

func (p *Plan) isReserved(w *region.Write) bool {
	current := region.ParseHandleState(p.Rows.Handle[w.Key].New)
	return current.ReservedFor != "" && current.WrittenAt == w.Handle.Reservation
}

// commitReservation claims or releases a handle (unique name) that an atomic batch has reserved. It checks nothing,
// because the region that owns the handle validated the write when it granted the reservation.
func (p *Plan) commitReservation(w *region.Write) region.Result {
	if w.Op == region.ReleaseHandle {
		return p.resolveReservation(w.Key, "")
	}
	return p.resolveReservation(w.Key, w.Value)
}

// abortReservation restores the handle's state from before the reservation, unless the reservation is already resolved.
// In both cases the result carries the log position of the resulting row.
func (p *Plan) abortReservation(w *region.Write) region.Result {
	current := region.ParseHandleState(p.Rows.Handle[w.Key].New)
	if !p.isReserved(w) {
		return region.Result{Outcome: region.Done, Position: current.WrittenAt}
	}
	return p.resolveReservation(w.Key, current.Claimant)
}

func (p *Plan) resolveReservation(name, claimant string) region.Result {
	return p.emit(region.Event{Kind: region.HandleSet, Key: name, Value: claimant, Null: claimant == "", Stamp: p.Rows.Handle[name].New.Stamp + 1})
}

// stripReservations prepares a lost write to a handle (unique name) for the conflict list, by removing the internal
// two-phase commit state. A reservation that loses does not count as a conflict, because it was never acknowledged to a
// client.
func stripReservations(loss crdt.Loss) crdt.Loss {
	if region.ParseHandleState(loss.Loser).ReservedFor != "" {
		loss.Verdict = crdt.Superseded
	}
	loss.Winner.Value = region.ParseHandleState(loss.Winner).Claimant
	loss.Winner.Null = loss.Winner.Value == ""
	return loss
}
