package region

import (
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// BatchID identifies an atomic batch that writes handles (unique names). It consists of a number that increases with
// time, "@", and the coordinating region. If two batches deadlock on each other's handles, the lower ID wins.
type BatchID string

// Region returns the region that coordinates and writes the batch.
func (b BatchID) Region() string {
	_, name, _ := strings.Cut(string(b), "@")
	return name
}

// HandleState is the decoded database row of a handle (unique name): its holder, and any reservation.
//
// A reservation is the prepared state of an atomic batch's two-phase commit. The handle cannot be claimed or released
// until the coordinating region has committed or aborted the batch (I15).
type HandleState struct {
	Claimant    string   // the current holder; "" if the handle is free
	ReservedFor BatchID  // the batch for which the handle is reserved; "" if it is not reserved
	WrittenAt   Position // the log entry that wrote the row; zero if there is no row
}

// ParseHandleState decodes the holder and the reservation of a handle (unique name) from its stored register.
func ParseHandleState(r crdt.Register) HandleState {
	claimant, batch, _ := strings.Cut(r.Value, "\t") // the tab is a safe separator, because a claimant's ID cannot contain one
	return HandleState{claimant, BatchID(batch), Position{r.Origin, r.Seq}}
}

// Encode encodes h as the value of the handle's register. It returns "" for a free, unreserved handle.
func (h HandleState) Encode() string {
	if h.ReservedFor == "" {
		return h.Claimant
	}
	return h.Claimant + "\t" + string(h.ReservedFor)
}

// Reservation describes a handle (unique name) that an atomic batch has locked for its two-phase commit. It is also the
// error for a claim or release that the lock prevented, and wraps ErrUnavailable.
type Reservation struct {
	Name       string
	Batch      BatchID
	ReservedAt Position // the log entry that made the reservation
}

func (r *Reservation) Error() string {
	return fmt.Sprintf("handle %q is reserved for a batch of %s", r.Name, r.Batch.Region())
}

func (r *Reservation) Unwrap() error { return ErrUnavailable }

// Reservation returns the reservation of the handle with the given name, or nil if there is none.
func (h HandleState) Reservation(name string) *Reservation {
	if h.ReservedFor == "" {
		return nil
	}
	return &Reservation{name, h.ReservedFor, h.WrittenAt}
}

// ErrHandleContended reports contention on a handle (unique name). Either an atomic batch lost its reservation before it
// could commit, or a request repeatedly found the handle reserved. It wraps ErrUnavailable.
var ErrHandleContended = fmt.Errorf("%w: too many concurrent requests for the handle", ErrUnavailable)
