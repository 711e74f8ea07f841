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
	// ErrNotFound means that nothing is stored under the key, that the handle is free, or that no region knows the
	// erasure.
	ErrNotFound = request.Reason("absent")
	// ErrTaken means that another claimant holds the handle. Problem.Claimant names the holder.
	ErrTaken = request.Reason("taken")
	// ErrSoldOut means that a stock has fewer units left than were requested. Problem.Left is the number that is left.
	ErrSoldOut = request.SoldOut
	// ErrEscrowUnavailable means that a stock has enough units left, but the reachable regions cannot sell them. The
	// missing units are in the share of Problem.Region, or are counted in Problem.Frozen. The problem type is
	// "rights-away".
	ErrEscrowUnavailable = request.EscrowUnavailable
	// ErrPinned means that the key is pinned to a region for which the client has no address.
	ErrPinned = request.Reason("pinned")
	// ErrOutdated means that the text has changed, and the version on which the edit is based has been
	// garbage-collected. Rebase the edit on the current version, which Splice returns with this error.
	ErrOutdated = request.Reason("outdated")
	// ErrGone means that a write with IfExists was refused: the record was deleted, has expired, or never existed.
	ErrGone = request.Reason("gone")
	// ErrErased means that an erasure in progress covers the key, or the name or claimant of the handle. Writes are
	// accepted again when every region has deleted the subject.
	ErrErased = request.Reason("erased")
	// ErrOlderBuild means that the request had no effect, because the region or router named in the error runs a build
	// that does not support it. It applies to erasures, atomic batches, deletions, and writes with Until, Forever or
	// IfExists.
	ErrOlderBuild = request.Reason("older-build")
	// ErrBehind means that no reachable region has caught up with the session. Wait until an up-to-date region is
	// reachable, or call Session.Reset to read older data.
	ErrBehind = request.Reason("not-caught-up")
	// ErrUnauthorized means that the request lacked https, or a valid token or certificate. Nothing was written.
	ErrUnauthorized = request.Reason("unauthorized")
	// ErrForbidden means that the role of the token or certificate does not allow the call. Nothing was written.
	ErrForbidden = request.Reason("forbidden")
	// ErrNotAcknowledged means that the responding region committed the write, but too few other regions stored it in
	// time. A Claim or Release may still be undone, so repeat it.
	ErrNotAcknowledged = request.Reason("not-acknowledged")
	// ErrUnknown means that a write may have happened, or may still happen. The error may also match the reason for
	// which a repeat was refused. To repeat a write safely, name it with Once in the first call.
	ErrUnknown = request.Reason("unknown-outcome")
)

// Problem is the error of a region or a router.
type Problem = request.Problem

// unknownOutcomeError is the error of a write that may have happened.
type unknownOutcomeError struct{ err error }

func (e *unknownOutcomeError) Error() string {
	return fmt.Sprintf("the write may have happened: %v", e.err)
}
func (e *unknownOutcomeError) Unwrap() error        { return e.err }
func (e *unknownOutcomeError) Is(target error) bool { return target == error(ErrUnknown) }
