package client

import (
	"fmt"

	"github.com/pangea-db/pangea/internal/request"
)

// Reasons why a call fails, for errors.Is. Other refusals are a *Problem with another name.
//
// A refusal means that nothing was written only if the error is not also ErrUnknown, so test for ErrUnknown first. An error is
// both if an attempt got no response and its repeat was refused: the first attempt may still arrive, and succeed.
const (
	// ErrNotFound says that nothing is stored under the key, that nobody holds the handle, or that no region knows the erasure.
	ErrNotFound = request.Reason("absent")
	// ErrTaken says that another claimant holds the handle. The *Problem names it.
	ErrTaken = request.Reason("taken")
	// ErrSoldOut says that fewer pieces of a stock are left than a take wants. The *Problem has Left.
	ErrSoldOut = request.SoldOut
	// ErrRightsAway says that enough pieces are left, but that no region in reach can sell them: the Region of the *Problem has
	// the rest, or they are Frozen.
	ErrRightsAway = request.RightsAway
	// ErrPinned says that the key stays in a region of which the client has no address.
	ErrPinned = request.Reason("pinned")
	// ErrOutdated: others have changed the text, and the version that the edit is for is forgotten. Make the edit of the
	// present one, which Splice returns with this error.
	ErrOutdated = request.Reason("outdated")
	// ErrGone says that a write with IfExists was refused: the record was deleted, has expired, or never existed.
	ErrGone = request.Reason("gone")
	// ErrErased says that an erasure takes the key, or the name or claimant of a handle. Writes are accepted
	// again when every region has deleted the subject.
	ErrErased = request.Reason("erased")
	// ErrOlderBuild says that an erasure, an atomic batch, a deletion, or a write with Until, Forever or IfExists, was not made: the
	// region or router at the address in the error runs a build that does not know them.
	ErrOlderBuild = request.Reason("older-build")
	// ErrBehind says that no reachable region has all that the session has seen. Wait until the
	// region that has it is back, or call Session.Forget to read older data.
	ErrBehind = request.Reason("not-caught-up")
	// ErrUnauthorized says that the world wants https and a token or certificate, and got none that is valid. Nothing was written.
	ErrUnauthorized = request.Reason("unauthorized")
	// ErrForbidden says that the role of the token or certificate does not allow the call. Nothing was written.
	ErrForbidden = request.Reason("forbidden")
	// ErrNotAcknowledged says that the write stands in the region that answered, and that too few
	// others have stored it in time. A Claim or Release may still be undone: repeat it.
	ErrNotAcknowledged = request.Reason("not-acknowledged")
	// ErrUnknown says that a write may have happened, or may still happen. The error may also match the reason for
	// which a repeat was refused. To repeat a write safely, name it with Once in the first call.
	ErrUnknown = request.Reason("unknown-outcome")
)

// Problem is the error of a region or a router.
type Problem = request.Problem

// unknownError is the error of a write that may have happened.
type unknownError struct{ err error }

func (e *unknownError) Error() string {
	return fmt.Sprintf("the write may have happened: %v", e.err)
}
func (e *unknownError) Unwrap() error        { return e.err }
func (e *unknownError) Is(target error) bool { return target == error(ErrUnknown) }
