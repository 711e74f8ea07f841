package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A reserved handle (I15) has one next decision, which its owner has lent to the batch's region: give or unreserve. Both need the
// row to be that very reservation, so only one of them happens. Their stamp is the next one: no owner uses it, as none decides
// about a reserved handle, and all later terms begin with the reservation.

// checkReserved returns region.ErrContended unless each handle of a batch is reserved as its line says.
func (p *Plan) checkReserved(batch *region.Write) error {
	for line := range batch.Each() {
		if line.Class() == region.Handle && !p.isReserved(line) {
			return region.ErrContended
		}
	}
	return nil
}

func (p *Plan) isReserved(w *region.Write) bool {
	held := region.HoldingOf(p.Rows.Handle[w.Key].Now)
	return held.Reserved != "" && held.At == w.Handle.Reservation
}

// give claims or releases a handle for a line of a batch. Its owner has checked that the line may.
func (p *Plan) give(w *region.Write) region.Result {
	if w.Op == region.ReleaseHandle {
		return p.settle(w.Key, "")
	}
	return p.settle(w.Key, w.Value)
}

// unreserve gives a reservation up, unless it is settled. Either way the result's position is that of the row afterwards.
func (p *Plan) unreserve(w *region.Write) region.Result {
	held := region.HoldingOf(p.Rows.Handle[w.Key].Now)
	if !p.isReserved(w) {
		return region.Result{Outcome: region.Done, Position: held.At}
	}
	return p.settle(w.Key, held.Claimant)
}

func (p *Plan) settle(name, claimant string) region.Result {
	return p.emit(region.Event{Kind: region.HandleSet, Key: name, Value: claimant, Null: claimant == "", Stamp: p.Rows.Handle[name].Now.Stamp + 1})
}

// lostClaim leaves reservations out of a loss. One that loses is no conflict: no client was told of it.
func lostClaim(loss crdt.Loss) crdt.Loss {
	if region.HoldingOf(loss.Loser).Reserved != "" {
		loss.Verdict = crdt.Superseded
	}
	loss.Winner.Value = region.HoldingOf(loss.Winner).Claimant
	loss.Winner.Null = loss.Winner.Value == ""
	return loss
}
