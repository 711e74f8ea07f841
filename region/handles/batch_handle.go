package handles

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// handleInBatch is the coordinator's state for one handle in a batch.
type handleInBatch struct {
	ReserveIntent
	firstLineIndex, lastLineIndex int    // indexes of the batch's first and last write to this handle
	finalClaimant                 string // who holds the handle after the whole batch; "" if the batch releases it
	ownerRegion                   string // region that was last asked to reserve the handle
	ReserveResult
	err error // the error of the last reservation attempt; nil if the owner granted or denied the reservation
}

// collectHandles returns the distinct handles that a batch's writes (lines) claim or release. It replaces the key of
// each such write with the spelling under which the handle is stored. It refuses a write that contradicts an earlier
// write to the same handle.
func (h *Handles) collectHandles(ctx context.Context, lines []region.Write) (names []*handleInBatch, err error) {
	byRow := map[string]*handleInBatch{}
	for i := range lines {
		w := &lines[i]
		if w.Class() != region.Handle {
			continue
		}
		if w.Key, err = h.StoredSpelling(ctx, w.Key); err != nil {
			return nil, fmt.Errorf("%w: %w", region.ErrUnavailable, err)
		}
		before, after := claimantsBeforeAndAfter(w)
		if n := byRow[w.Key]; n == nil {
			byRow[w.Key] = &handleInBatch{ReserveIntent: ReserveIntent{Name: w.Key, Claimant: w.Value, Release: after == ""}, firstLineIndex: i}
			names = append(names, byRow[w.Key])
		} else if n.finalClaimant != before {
			return nil, &region.BatchLineError{Line: i, Err: region.ErrBatchHandleConflict}
		}
		w.Handle.Reservation, byRow[w.Key].lastLineIndex, byRow[w.Key].finalClaimant = region.Position{}, i, after
	}
	return names, nil
}

// claimantsBeforeAndAfter returns who must hold the handle before the write w, and who holds it afterwards. "" means that the handle
// is free.
func claimantsBeforeAndAfter(w *region.Write) (before, after string) {
	if w.Op == region.ReleaseHandle {
		return w.Value, ""
	}
	return "", w.Value
}

func (n *handleInBatch) reserved() bool { return n.err == nil && n.Outcome == Reserved }
func (n *handleInBatch) denied() bool {
	return n.err == nil && (n.Outcome == Taken || n.Outcome == Free)
}

// alreadyHeldByNewClaimant reports whether the batch was denied because the handle already belongs to the claimant that the
// batch would transfer it to.
func (n *handleInBatch) alreadyHeldByNewClaimant() bool {
	return n.denied() && n.Release && n.finalClaimant != "" && n.Holder == n.finalClaimant
}

// refusedLineIndex returns the index of the batch's write to blame if this handle cannot be reserved.
func (n *handleInBatch) refusedLineIndex() int {
	if n.alreadyHeldByNewClaimant() {
		return n.lastLineIndex
	}
	return n.firstLineIndex
}

// errorRank selects the error to report when several handles of a batch fail. The lowest rank wins: claims, then
// transfers, then releases. Errors of claims and transfers name the current holder, so a retrying client can see that
// its first attempt succeeded.
func (n *handleInBatch) errorRank() int {
	switch {
	case !n.Release && n.denied():
		return 0
	case !n.Release:
		return 1
	case n.alreadyHeldByNewClaimant():
		return 2
	case n.denied():
		return 3
	}
	return 4
}

// attachReservations adds to each of a batch's handle writes the log position of the handle's reservation. The writer
// commits the batch only if every handle still has exactly that reservation.
func attachReservations(lines []region.Write, names []*handleInBatch) {
	at := make(map[string]region.Position, len(names))
	for _, n := range names {
		at[n.Name] = n.Position
	}
	for i := range lines {
		if lines[i].Class() == region.Handle {
			lines[i].Handle.Reservation = at[lines[i].Key]
		}
	}
}

// reservationVector returns a vector that covers the log entries of all granted reservations.
func reservationVector(names []*handleInBatch) crdt.Vector {
	v := crdt.Vector{}
	for _, n := range names {
		if n.reserved() {
			v.Join(n.Position.Vector())
		}
	}
	return v
}
