package region

import (
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// BatchID identifies an atomic batch that includes handles. It consists of a number that increases with time, "@", and
// the coordinating region. If two batches wait for each other's handles, the lower ID wins.
type BatchID string

// Region returns the region that coordinates and writes the batch.
func (b BatchID) Region() string {
	_, name, _ := strings.Cut(string(b), "@")
	return name
}

// HandleState is the decoded row of a handle. A reservation is the prepared state of a two-phase commit: the owner
// accepts no claim or release of the handle until the batch's region has committed the batch or aborted the reservation
// (I15).
type HandleState struct {
	Claimant    string   // the current holder; "" if the handle is free
	ReservedFor BatchID  // the batch for which the handle is reserved; "" if it is not reserved
	At          Position // the log entry that wrote the row; zero if there is no row
}

// ParseHandleState decodes the register of a handle.
func ParseHandleState(r crdt.Register) HandleState {
	claimant, batch, _ := strings.Cut(r.Value, "\t") // claimants never contain control characters
	return HandleState{claimant, BatchID(batch), Position{r.Origin, r.Seq}}
}

// Value encodes h as the value of the handle's register. It returns "" for a free, unreserved handle.
func (h HandleState) Value() string {
	if h.ReservedFor == "" {
		return h.Claimant
	}
	return h.Claimant + "\t" + string(h.ReservedFor)
}

// Reservation describes a handle that is reserved for an atomic batch. As an error it wraps ErrUnavailable, and means
// that the reservation prevented a claim or release.
type Reservation struct {
	Name string
	For  BatchID
	At   Position // the log entry that made the reservation
}

func (r *Reservation) Error() string {
	return fmt.Sprintf("handle %q is reserved for a batch of %s", r.Name, r.For.Region())
}

func (r *Reservation) Unwrap() error { return ErrUnavailable }

// Reservation returns the reservation of the handle, whose name the caller supplies, or nil if the handle is not
// reserved.
func (h HandleState) Reservation(name string) *Reservation {
	if h.ReservedFor == "" {
		return nil
	}
	return &Reservation{name, h.ReservedFor, h.At}
}

// ErrContended reports that a batch lost one of its reservations, or that a request repeatedly found its handle
// reserved. It wraps ErrUnavailable.
var ErrContended = fmt.Errorf("%w: too many concurrent requests for the handle", ErrUnavailable)
