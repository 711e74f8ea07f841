package handles

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// batchHandle is the coordinator's state for one handle in a batch.
type batchHandle struct {
	Intent
	firstLine, lastLine int    // indexes of the first and the last line that name the handle
	finalClaimant       string // the handle's claimant after the last line; "" if the batch releases it
	owner               string // region that was last asked to reserve the handle
	ReserveResult
	err error // why the last attempt neither reserved nor denied the handle
}

// collectHandles returns the distinct handles in lines, and replaces each line's key with the handle's row name. It
// refuses a line that conflicts with an earlier line for the same handle.
func (h *Handles) collectHandles(ctx context.Context, lines []region.Write) (names []*batchHandle, err error) {
	byRow := map[string]*batchHandle{}
	for i := range lines {
		w := &lines[i]
		if w.Class() != region.Handle {
			continue
		}
		if w.Key, err = h.RowName(ctx, w.Key); err != nil {
			return nil, fmt.Errorf("%w: %w", region.ErrUnavailable, err)
		}
		before, after := claimants(w)
		if n := byRow[w.Key]; n == nil {
			byRow[w.Key] = &batchHandle{Intent: Intent{Name: w.Key, Claimant: w.Value, Release: after == ""}, firstLine: i}
			names = append(names, byRow[w.Key])
		} else if n.finalClaimant != before {
			return nil, &region.BatchLineError{Line: i, Err: region.ErrInconsistentLines}
		}
		w.Handle.Reservation, byRow[w.Key].lastLine, byRow[w.Key].finalClaimant = region.Position{}, i, after
	}
	return names, nil
}

// claimants returns the claimant that the handle must have before w, and the claimant after w. "" means that the handle
// is free.
func claimants(w *region.Write) (before, after string) {
	if w.Op == region.ReleaseHandle {
		return w.Value, ""
	}
	return "", w.Value
}

func (n *batchHandle) reserved() bool { return n.err == nil && n.Outcome == Reserved }
func (n *batchHandle) denied() bool   { return n.err == nil && (n.Outcome == Taken || n.Outcome == Free) }

// alreadyTransferred reports whether the batch was denied because the handle already belongs to the claimant that the
// batch would transfer it to.
func (n *batchHandle) alreadyTransferred() bool {
	return n.denied() && n.Release && n.finalClaimant != "" && n.Holder == n.finalClaimant
}

// refusedLine returns the index of the batch line to which a refusal of this handle is attributed.
func (n *batchHandle) refusedLine() int {
	if n.alreadyTransferred() {
		return n.lastLine
	}
	return n.firstLine
}

// errorRank selects which failed handle is reported to the client: the lowest rank wins. Claims come first, even those
// without a response, and then transfers. A client that retries a committed batch recognizes its success by the
// claimant in such an error, whereas a refused release would reveal nothing.
func (n *batchHandle) errorRank() int {
	switch {
	case !n.Release && n.denied():
		return 0
	case !n.Release:
		return 1
	case n.alreadyTransferred():
		return 2
	case n.denied():
		return 3
	}
	return 4
}

// attachReservations stores in each handle line the position of its reservation. The writer commits the batch only if
// every row still holds exactly that reservation.
func attachReservations(lines []region.Write, names []*batchHandle) {
	at := make(map[string]region.Position, len(names))
	for _, n := range names {
		at[n.Name] = n.At
	}
	for i := range lines {
		if lines[i].Class() == region.Handle {
			lines[i].Handle.Reservation = at[lines[i].Key]
		}
	}
}

// reservationVector returns a vector that covers the log entries of all granted reservations.
func reservationVector(names []*batchHandle) crdt.Vector {
	v := crdt.Vector{}
	for _, n := range names {
		if n.reserved() {
			v.Join(n.At.Vector())
		}
	}
	return v
}
