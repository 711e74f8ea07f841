package region

import (
	"errors"
	"fmt"
)

// Errors that callers tell apart. Of a write, ErrUnavailable promises that nothing
// happened; ErrUnknown promises nothing: it may stand.
var (
	ErrUnavailable = errors.New("the region's database is not available")
	ErrUnknown     = errors.New("the outcome of the write is unknown")
	ErrOverflow    = errors.New("the counter would pass 2^60")
	ErrTooLong     = errors.New("the edit is too large")
	ErrLargeBatch  = errors.New("the batch does not fit into one entry")
	ErrGone        = errors.New("the record does not exist")
	ErrReused      = errors.New("the idempotency key was used for another request")
	ErrRejected    = errors.New("the database refused the write")
	ErrTrimmed     = errors.New("the log no longer goes back that far")
	ErrFork        = errors.New("two histories have one name")
	ErrFenced      = errors.New("another process writes this region's database")
)

// NotYet says why a region that serves does not make a write now: an edit of a text, a deletion, or a write to a key that is not pinned yet.
// It wraps ErrUnavailable.
type NotYet struct{ Why string }

func (e *NotYet) Error() string { return e.Why }

func (e *NotYet) Unwrap() error { return ErrUnavailable }

// LaterTerm refuses a decision about a handle whose last one is of a later term. It wraps ErrUnavailable: nothing was written.
type LaterTerm struct {
	Name string
	Term uint64
}

func (e *LaterTerm) Error() string {
	return fmt.Sprintf("the last decision about handle %q is of a later term than this region's", e.Name)
}

func (e *LaterTerm) Unwrap() error { return ErrUnavailable }
