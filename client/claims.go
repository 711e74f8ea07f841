package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/pangea-db/pangea/internal/request"
)

const claimOp, releaseOp = "handle.put", "handle.delete"

// Claim adds a write that assigns a handle (a unique name) to claimant. With Do it behaves as Session.Claim does.
// With Atomic, the write fails with ErrTaken even if the same claimant already holds the handle.
func (b *Batch) Claim(name, claimant string) { b.appendClaimOrRelease(claimOp, name, claimant) }

// Release adds a write that frees a handle (a unique name) held by claimant.
func (b *Batch) Release(name, claimant string) { b.appendClaimOrRelease(releaseOp, name, claimant) }

func (b *Batch) appendClaimOrRelease(op, name, claimant string) {
	b.recordError(checkUTF8(claimant))
	if b.nextWriteOptions.requiredFormat() != 0 {
		b.recordError(errors.New("expiries, conditions and Report are not for handles"))
	}
	b.claimsAndReleases = append(b.claimsAndReleases, claimOrRelease{batchIndex: b.Len(), op: op, name: name, claimant: claimant})
	b.appendLine(batchLine{Op: op, Key: name, Claimant: claimant})
}

// claimOrRelease is a write in a batch that claims or releases a handle (a unique name).
type claimOrRelease struct {
	batchIndex         int // the position in the batch, starting at 0
	op, name, claimant string
}

// keyAt returns the key of the write at index, or the unique name that the write claims or releases.
func (b *Batch) keyAt(index int) string {
	if i := slices.IndexFunc(b.claimsAndReleases, func(h claimOrRelease) bool { return h.batchIndex == index }); i >= 0 {
		return b.claimsAndReleases[i].name
	}
	return b.keys[index]
}

// claimsThatPreventDuplicates returns the batch's claims of unique names that no other write of the batch touches. A
// second execution of the batch would find these names taken, and fail.
//
// Unicode names have several equivalent spellings, so a non-ASCII name may equal any name of the same claimant.
func (b *Batch) claimsThatPreventDuplicates() []claimOrRelease {
	writesByName, releasesNonASCII := map[string]int{}, map[string]bool{}
	for _, h := range b.claimsAndReleases {
		if writesByName[h.name]++; h.op == releaseOp {
			releasesNonASCII[h.claimant] = releasesNonASCII[h.claimant] || hasNonASCII(h.name)
		}
	}
	return slices.DeleteFunc(slices.Clone(b.claimsAndReleases), func(h claimOrRelease) bool {
		releasedNonASCII, released := releasesNonASCII[h.claimant]
		return h.op != claimOp || writesByName[h.name] > 1 || released && (releasedNonASCII || hasNonASCII(h.name))
	})
}

func hasNonASCII(name string) bool {
	return strings.ContainsFunc(name, func(c rune) bool { return c > unicode.MaxASCII })
}

// firstClaimAttemptTimeout is the timeout for the first attempt of a batch that claims a unique name. The timeout doubles
// each time it expires, so that a slow deployment eventually gets enough time.
const firstClaimAttemptTimeout = 3 * time.Second

// attemptInAnyRegion makes one attempt of a write that is safe to repeat in any region: a data erasure, or a batch that
// claims a unique name. It records whether the write may have taken effect.
func (t *call) attemptInAnyRegion(ctx context.Context, e *endpoint) (request.Response, attemptOutcome, error) {
	t.attemptTimeout = cmp.Or(t.attemptTimeout, firstClaimAttemptTimeout)
	attemptCtx, cancel := context.WithTimeout(ctx, t.attemptTimeout)
	defer cancel()
	response, o, err := t.client.attempt(attemptCtx, e, t.request)
	if attemptCtx.Err() != nil {
		t.attemptTimeout *= 2
	}
	if errors.Is(err, ErrNotAcknowledged) && !t.isErasure() { // the claim of a unique name is final only once a quorum has stored it
		o = outcomeUnknown
	}
	if t.unknownOutcomeErr == nil && (o == outcomeUnknown || errors.As(err, new(routerRetryError))) {
		t.unknownOutcomeErr = toPlainError(err)
	}
	if t.idempotentWrite != nil && t.unknownOutcomeErr != nil {
		t.idempotentWrite.sentTo = destination{e, response.Region}
	}
	return response, o, err
}

// routerRetryError wraps the error of a request that a router retried after its own first attempt got no response.
type routerRetryError struct{ error }

func (e routerRetryError) Unwrap() error { return e.error }

// toPlainError returns an error that has only the text of err. An unknown outcome must not wrap a *Problem, because
// callers take a *Problem to mean that nothing was written.
func toPlainError(err error) error {
	if errors.As(err, new(*Problem)) {
		return errors.New(err.Error())
	}
	return err
}

// resolveRefusedRetry determines the result of an atomic batch after a lost response and a refused retry. If the
// batch's own claimant already holds the claimed name, the first attempt committed. Otherwise the outcome is unknown.
func (s *Session) resolveRefusedRetry(t *call, claims []claimOrRelease, count int, err error) ([]Result, error) {
	claim, p := findRejectedClaim(claims, err)
	if p == nil {
		return nil, &unknownOutcomeError{fmt.Errorf("its repeat was refused: %w", toPlainError(err))}
	}
	if p.Claimant != claim.claimant {
		return nil, &unknownOutcomeError{fmt.Errorf("its repeat was refused: %w", err)}
	}
	s.mergeVector(p.Vector)
	if Ack(t.request.Ack) == All {
		return nil, fmt.Errorf("%w: the batch was committed, but its response was lost, so it is unknown whether all regions have stored it", ErrNotAcknowledged)
	}
	return slices.Repeat([]Result{{Repeated: true}}, count), nil
}

// findRejectedClaim returns the claim that failed with ErrTaken, and the server's error response. If err is any other
// error, the response is nil.
func findRejectedClaim(claims []claimOrRelease, err error) (claimOrRelease, *Problem) {
	refusal, p := (*LineError)(nil), (*Problem)(nil)
	if errors.Is(err, ErrTaken) && errors.As(err, &refusal) && errors.As(err, &p) {
		for _, claim := range claims {
			if claim.batchIndex == refusal.Line-1 {
				return claim, p
			}
		}
	}
	return claimOrRelease{}, nil
}
