package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A reservation is the prepare phase of a two-phase commit (I15). With it, the handle's owner delegates exactly one
// write to the batch's region, which either commits or aborts. Both require that the row still holds that reservation,
// so only one of them can happen. The write uses the reservation's stamp plus one. No owner can use that stamp, because
// owners never write a reserved handle, and the leader of every later term starts from the reservation.

// checkReserved returns region.ErrContended unless every handle in batch still holds the reservation that its write
// names.
func (p *Plan) checkReserved(batch *region.Write) error {
	for line := range batch.Each() {
		if line.Class() == region.Handle && !p.isReserved(line) {
			return region.ErrContended
		}
	}
	return nil
}

func (p *Plan) isReserved(w *region.Write) bool {
	held := region.ParseHandleState(p.Rows.Handle[w.Key].New)
	return held.ReservedFor != "" && held.At == w.Handle.Reservation
}

// commitReservation claims or releases a reserved handle for a write in a batch. The owner validated the write when it
// made the reservation.
func (p *Plan) commitReservation(w *region.Write) region.Result {
	if w.Op == region.ReleaseHandle {
		return p.resolveReservation(w.Key, "")
	}
	return p.resolveReservation(w.Key, w.Value)
}

// abortReservation restores the handle's state from before the reservation, unless the reservation is already resolved.
// In both cases the result carries the log position of the resulting row.
func (p *Plan) abortReservation(w *region.Write) region.Result {
	held := region.ParseHandleState(p.Rows.Handle[w.Key].New)
	if !p.isReserved(w) {
		return region.Result{Outcome: region.Done, Position: held.At}
	}
	return p.resolveReservation(w.Key, held.Claimant)
}

func (p *Plan) resolveReservation(name, claimant string) region.Result {
	return p.emit(region.Event{Kind: region.HandleSet, Key: name, Value: claimant, Null: claimant == "", Stamp: p.Rows.Handle[name].New.Stamp + 1})
}

// stripReservations removes reservation data from a loss on a handle. A reservation that loses is not a conflict,
// because it was never acknowledged to a client.
func stripReservations(loss crdt.Loss) crdt.Loss {
	if region.ParseHandleState(loss.Loser).ReservedFor != "" {
		loss.Verdict = crdt.Superseded
	}
	loss.Winner.Value = region.ParseHandleState(loss.Winner).Claimant
	loss.Winner.Null = loss.Winner.Value == ""
	return loss
}
