package region

import (
	"errors"
	"fmt"
)

// Sentinel errors. For a write, ErrUnavailable guarantees that nothing was written, whereas after ErrUnknownOutcome the
// write may have taken effect.
var (
	ErrUnavailable          = errors.New("the region's database is not available")
	ErrOverloaded           = fmt.Errorf("%w: too many writes are waiting", ErrUnavailable)
	ErrUnknownOutcome       = errors.New("the outcome of the write is unknown")
	ErrOverflow             = errors.New("the counter would pass 2^60")
	ErrEditTooLarge         = errors.New("the edit is too large")
	ErrBatchTooLarge        = errors.New("the batch does not fit into one entry")
	ErrNotFound             = errors.New("the record does not exist")
	ErrIdempotencyKeyReused = errors.New("the idempotency key was used for another request")
	ErrRejected             = errors.New("the database refused the write")
	ErrTrimmed              = errors.New("the log no longer goes back that far")
	ErrFork                 = errors.New("the log has forked")
	ErrFenced               = errors.New("another process writes this region's database")
)

// RetryLaterError explains why an otherwise healthy region rejects one write temporarily. For example, the region may
// not yet have applied the version on which a text edit is based. It wraps ErrUnavailable.
type RetryLaterError struct{ Reason string }

func (e *RetryLaterError) Error() string { return e.Reason }

func (e *RetryLaterError) Unwrap() error { return ErrUnavailable }

// StaleTermError rejects a deposed leader's write to a handle (unique name): the handle was already written in the
// later term Term. It wraps ErrUnavailable, and nothing was written.
type StaleTermError struct {
	Name string
	Term uint64
}

func (e *StaleTermError) Error() string {
	return fmt.Sprintf("handle %q was last written in a later term than this region's", e.Name)
}

func (e *StaleTermError) Unwrap() error { return ErrUnavailable }

// RefusalAfter returns the error for the rest of a batch after a write that failed with err, or nil if err
// concerns only that write.
func RefusalAfter(err error) error {
	isOwn := errors.As(err, new(*RetryLaterError)) || errors.As(err, new(*PinnedError))
	switch {
	case errors.Is(err, ErrUnknownOutcome):
		return ErrUnavailable
	case errors.Is(err, ErrUnavailable) && !isOwn:
		return err
	}
	return nil
}

// UnreachableError ends a wait for the entries or acknowledgements of Regions, which neither this region nor its other
// peers can reach.
type UnreachableError struct{ Regions []string }

func (e *UnreachableError) Error() string {
	return fmt.Sprintf("the regions %v are unreachable", e.Regions)
}
