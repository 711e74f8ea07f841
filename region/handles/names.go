package handles

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// batchHandle is the coordinator's state for one handle in a batch.
type name struct {
	Wish
	first, last int    // indexes of the first and the last line that name the handle
	after       string // the handle's claimant after the last line; "" if the batch releases it
	owner       string // region that was last asked to reserve the handle
	Answer
	err error // why the last attempt neither reserved nor denied the handle
}

// collectHandles returns the distinct handles in lines, and replaces each line's key with the handle's row name. It
// refuses a line that conflicts with an earlier line for the same handle.
func (h *Handles) namesOf(ctx context.Context, lines []region.Write) (names []*name, err error) {
	byRow := map[string]*name{}
	for i := range lines {
		w := &lines[i]
		if w.Class() != region.Handle {
			continue
		}
		if w.Key, err = h.Row(ctx, w.Key); err != nil {
			return nil, fmt.Errorf("%w: %w", region.ErrUnavailable, err)
		}
		before, after := holders(w)
		if n := byRow[w.Key]; n == nil {
			byRow[w.Key] = &name{Wish: Wish{Name: w.Key, Claimant: w.Value, Release: after == ""}, first: i}
			names = append(names, byRow[w.Key])
		} else if n.after != before {
			return nil, &region.BatchLineError{Line: i, Err: region.ErrContradicts}
		}
		w.Handle.Reservation, byRow[w.Key].last, byRow[w.Key].after = region.Position{}, i, after
	}
	return names, nil
}

// claimants returns the claimant that the handle must have before w, and the claimant after w. "" means that the handle
// is free.
func holders(w *region.Write) (before, after string) {
	if w.Op == region.ReleaseHandle {
		return w.Value, ""
	}
	return "", w.Value
}

func (n *name) reserved() bool { return n.err == nil && n.Outcome == Reserved }
func (n *name) denied() bool   { return n.err == nil && (n.Outcome == Taken || n.Outcome == Free) }

// alreadyTransferred reports whether the batch was denied because the handle already belongs to the claimant that the
// batch would transfer it to.
func (n *name) handedOver() bool {
	return n.denied() && n.Release && n.after != "" && n.Holder == n.after
}

// refusedLine returns the index of the batch line to which a refusal of this handle is attributed.
func (n *name) line() int {
	if n.handedOver() {
		return n.last
	}
	return n.first
}

// errorRank selects which failed handle is reported to the client: the lowest rank wins. Claims come first, even those
// without a response, and then transfers. A client that retries a committed batch recognizes its success by the
// claimant in such an error, whereas a refused release would reveal nothing.
func (n *name) rank() int {
	switch {
	case !n.Release && n.denied():
		return 0
	case !n.Release:
		return 1
	case n.handedOver():
		return 2
	case n.denied():
		return 3
	}
	return 4
}

// attachReservations stores in each handle line the position of its reservation. The writer commits the batch only if
// every row still holds exactly that reservation.
func lend(lines []region.Write, names []*name) {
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
func reservations(names []*name) crdt.Vector {
	v := crdt.Vector{}
	for _, n := range names {
		if n.reserved() {
			v.Join(n.At.Vector())
		}
	}
	return v
}
