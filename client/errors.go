package client

import (
	"strings"

	"github.com/pangea-db/pangea/internal/request"
)

// Reasons why a call fails, for errors.Is. Any other error response of a server is a *Problem.
//
// Test for ErrUnknown first: the other errors imply that nothing was written only if ErrUnknown does not match too.
// Both match if an attempt got no response and its retry was refused, because the first attempt may still succeed.
const (
	// ErrNotFound means that the requested record or erasure does not exist, or that a handle (a unique name) is
	// unclaimed.
	ErrNotFound = request.Reason("absent")
	// ErrTaken means that another claimant holds the handle (a unique name). Problem.Claimant names the holder.
	ErrTaken = request.Reason("taken")
	// ErrSoldOut means that a stock has fewer units left than were requested. Problem.Left is the number that is left.
	ErrSoldOut = request.SoldOut
	// ErrHasSales means that SetStock did not raise a stock, because some of its units were sold.
	ErrHasSales = request.Reason("has-sales")
	// ErrEscrowUnavailable means that a stock has enough units left, but the reachable regions cannot sell them. The
	// missing units are allocated to the region Problem.Region, or are frozen until an operator releases them
	// (Problem.Frozen). In the HTTP API this error is called "rights-away".
	ErrEscrowUnavailable = request.EscrowUnavailable
	// ErrPinned means that the key is pinned to a region for which the client has no address.
	ErrPinned = request.Reason("pinned")
	// ErrOutdated means that the text has changed, and the version on which the edit is based has been
	// garbage-collected. Rebase the edit on the current version, which Splice returns with this error.
	ErrOutdated = request.Reason("outdated")
	// ErrGone means that a write with IfExists or IfMatch was refused: the record was deleted, has expired, or never existed.
	ErrGone = request.Reason("gone")
	// ErrExists means that a write with IfAbsent was refused, because the record exists.
	ErrExists = request.Reason("exists")
	// ErrChanged means that a write with IfMatch was refused, because the record has another entity tag now.
	ErrChanged = request.Reason("changed")
	// ErrNotModified means that the record still has the entity tag that was passed to Session.Get.
	ErrNotModified = request.NotModified
	// ErrErased means that a write was refused because its key, name or claimant is being erased (see Client.Erase).
	// Writes are accepted again when every region has deleted the data.
	ErrErased = request.Reason("erased")
	// ErrNoIndex means that no reachable region has an index of that name.
	ErrNoIndex = request.Reason("no-index")
	// ErrIndexBuilding means that no reachable region has finished building the index.
	ErrIndexBuilding = request.Reason("index-building")
	// ErrOlderBuild means that the request had no effect, because the region or router named in the error runs a build
	// that does not support it.
	ErrOlderBuild = request.Reason("older-build")
	// ErrBehind means that no reachable region has caught up with the session. Wait until an up-to-date region is
	// reachable, or set Config.OnBehind to read older data.
	ErrBehind = request.Reason("not-caught-up")
	// ErrUnauthorized means that the request lacked https, or a valid token or certificate. Nothing was written.
	ErrUnauthorized = request.Reason("unauthorized")
	// ErrForbidden means that the role of the token or certificate does not allow the call. Nothing was written.
	ErrForbidden = request.Reason("forbidden")
	// ErrNotAcknowledged means that the responding region committed the write, but too few other regions stored it in
	// time. A Claim or Release may still be undone, so repeat it.
	ErrNotAcknowledged = request.Reason("not-acknowledged")
	// ErrUnknown means that a write may have happened, or may still happen. Repeating the write is safe if both calls
	// use the option Once with the same key. The error may also match the reason why an automatic retry was refused.
	ErrUnknown = request.Reason("unknown-outcome")
)

// Problem is an error response from a region or a router, in the format of RFC 9457.
type Problem = request.Problem

// unknownOutcomeError is the error of a write that may have happened.
type unknownOutcomeError struct{ err error }

func (e *unknownOutcomeError) Error() string {
	cause, _, _ := strings.Cut(e.err.Error(), ": Nothing was ") // that promise, and the advice after it, hold only for the last attempt
	return "the write may have happened: " + cause
}
func (e *unknownOutcomeError) Unwrap() error        { return e.err }
func (e *unknownOutcomeError) Is(target error) bool { return target == error(ErrUnknown) }
