package handles

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// name is a handle of a batch.
type name struct {
	Wish
	first, last int    // lines that have it
	after       string // its claimant after the last one
	owner       string // who was asked last
	Answer
	err error // why there is no answer
}

// namesOf returns the handles of a batch by the names of their rows, which it puts into the lines.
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
			return nil, &region.Refusal{Line: i, Err: region.ErrContradicts}
		}
		w.Handle.Reservation, byRow[w.Key].last, byRow[w.Key].after = region.Position{}, i, after
	}
	return names, nil
}

// holders returns the claimant that a line needs, and the one that it leaves; "" is none.
func holders(w *region.Write) (before, after string) {
	if w.Op == region.ReleaseHandle {
		return w.Value, ""
	}
	return "", w.Value
}

func (n *name) reserved() bool { return n.err == nil && n.Outcome == Reserved }
func (n *name) denied() bool   { return n.err == nil && (n.Outcome == Taken || n.Outcome == Free) }

// handedOver reports whether the claimant holds the handle to whom the batch would hand it over.
func (n *name) handedOver() bool {
	return n.denied() && n.Release && n.after != "" && n.Holder == n.after
}

// line is the one to which a refusal is attributed.
func (n *name) line() int {
	if n.handedOver() {
		return n.last
	}
	return n.first
}

// rank orders the reasons why a batch fails. Claims come first, even without an answer, and then hand-overs: by the claimant of
// one a client knows that a repeated batch has happened, and by then its releases are refused.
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

// lend tells each line of a handle its reservation.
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

// reservations covers the entries that have reserved handles.
func reservations(names []*name) crdt.Vector {
	v := crdt.Vector{}
	for _, n := range names {
		if n.reserved() {
			v.Join(n.At.Vector())
		}
	}
	return v
}
