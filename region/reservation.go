package region

import (
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// A Batch names an atomic batch with handles: a number that grows with time, "@", and the region that writes it. Of two batches
// that want each other's handles, the lower one goes on.
type Batch string

// Region is the one that writes the batch.
func (b Batch) Region() string {
	_, name, _ := strings.Cut(string(b), "@")
	return name
}

// Holding is what the row of a handle says. While a handle is reserved, its owner decides nothing about it: the next decision
// is that of the batch's region, which commits the batch or gives the reservation up (I15).
type Holding struct {
	Claimant string   // "" if the handle is free
	Reserved Batch    // "" if it is not
	At       Position // of the entry that wrote the row; zero if there is none
}

// HoldingOf decodes the register of a handle.
func HoldingOf(r crdt.Register) Holding {
	claimant, batch, _ := strings.Cut(r.Value, "\t") // no claimant has a control character
	return Holding{claimant, Batch(batch), Position{r.Origin, r.Seq}}
}

// Value is that of the handle's register; "" if that is null.
func (h Holding) Value() string {
	if h.Reserved == "" {
		return h.Claimant
	}
	return h.Claimant + "\t" + string(h.Reserved)
}

// Reservation is a handle that is reserved. As an error it says that nothing was decided about the handle, and wraps ErrUnavailable.
type Reservation struct {
	Name string
	For  Batch
	At   Position // of the entry that has reserved it
}

func (r *Reservation) Error() string {
	return fmt.Sprintf("handle %q is reserved for a batch of %s", r.Name, r.For.Region())
}

func (r *Reservation) Unwrap() error { return ErrUnavailable }

// Reservation returns that of the handle with this name; nil if there is none.
func (h Holding) Reservation(name string) *Reservation {
	if h.Reserved == "" {
		return nil
	}
	return &Reservation{name, h.Reserved, h.At}
}

// ErrContended is the error of a batch that has lost a reservation, and of a request that meets one reservation after the other. It wraps ErrUnavailable.
var ErrContended = fmt.Errorf("%w: too many want the handle at once", ErrUnavailable)
