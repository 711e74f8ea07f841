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

// Claim adds a claim of a handle to the batch, which must then be sent with Atomic. Unlike Session.Claim, it fails with
// ErrTaken even if the same claimant already holds the handle.
func (b *Batch) Claim(name, claimant string) { b.writeHandle(claimOp, name, claimant) }

// Release adds the release of a handle that claimant holds to the batch, which must then be sent with Atomic.
func (b *Batch) Release(name, claimant string) { b.writeHandle(releaseOp, name, claimant) }

func (b *Batch) writeHandle(op, name, claimant string) {
	b.recordError(checkNames(claimant))
	if b.nextOptions.hasRecordOptions() {
		b.recordError(errors.New("the options Until, Forever and IfExists are not for handles"))
	}
	b.handles = append(b.handles, handleLine{index: b.Len(), op: op, name: name, claimant: claimant})
	b.appendLine(batchLine{Op: op, Key: name, Claimant: claimant})
}

// handleLine is a claim or a release in a batch.
type handleLine struct {
	index              int // the position in the batch, starting at 0
	op, name, claimant string
}

// keyAt returns the key, or the handle name, of the write at index.
func (b *Batch) keyAt(index int) string {
	if i := slices.IndexFunc(b.handles, func(h handleLine) bool { return h.index == index }); i >= 0 {
		return b.handles[i].name
	}
	return b.keys[index]
}

// guardingClaims returns the claims that prevent b from committing twice: those whose handle no other line of b writes.
// A non-ASCII name has several equivalent spellings, which only regions can compare. So a claim is also left out if a
// release by the same claimant might be a different spelling of its name.
func (b *Batch) guardingClaims() []handleLine {
	// lines counts the writes of each name. releases records, for each claimant with a release, whether a released name
	// is non-ASCII.
	lines, releases := map[string]int{}, map[string]bool{}
	for _, h := range b.handles {
		if lines[h.name]++; h.op == releaseOp {
			releases[h.claimant] = releases[h.claimant] || hasNonASCII(h.name)
		}
	}
	return slices.DeleteFunc(slices.Clone(b.handles), func(h handleLine) bool {
		beyond, released := releases[h.claimant]
		return h.op != claimOp || lines[h.name] > 1 || released && (beyond || hasNonASCII(h.name))
	})
}

func hasNonASCII(name string) bool {
	return strings.ContainsFunc(name, func(c rune) bool { return c > unicode.MaxASCII })
}

// initialClaimTimeout is the timeout for the first attempt of a batch with a claim. The timeout doubles each time it
// expires, so that a slow deployment eventually gets enough time.
const initialClaimTimeout = 3 * time.Second

// attemptAnywhere makes one attempt of a write that any region may perform: a batch with a claim, or an erasure. It
// records whether the write may have taken effect.
func (t *call) attemptAnywhere(ctx context.Context, e *endpoint) (request.Response, outcome, error) {
	t.attemptTimeout = cmp.Or(t.attemptTimeout, initialClaimTimeout)
	attemptCtx, cancel := context.WithTimeout(ctx, t.attemptTimeout)
	defer cancel()
	response, o, err := t.client.attempt(attemptCtx, e, t.request)
	if attemptCtx.Err() != nil {
		t.attemptTimeout *= 2
	}
	if errors.Is(err, ErrNotAcknowledged) && !t.isErasure() { // a claim is final only once a quorum has stored it
		o = outcomeUnknown
	}
	if t.unknownOutcome == nil && (o == outcomeUnknown || errors.As(err, new(routerRetryError))) {
		t.unknownOutcome = hideReason(err)
	}
	if t.namedWrite != nil && t.unknownOutcome != nil {
		t.namedWrite.sentTo = destination{e, response.Region}
	}
	return response, o, err
}

// routerRetryError wraps the error of a request that a router retried after its own first attempt got no response.
type routerRetryError struct{ error }

func (e routerRetryError) Unwrap() error { return e.error }

// hideReason returns an error with the text of err that no longer matches a *Problem. Callers would take the problem to
// mean that nothing was written, which is not known.
func hideReason(err error) error {
	if errors.As(err, new(*Problem)) {
		return errors.New(err.Error())
	}
	return err
}

// resolveRefusedRetry interprets the refusal of a retried batch whose earlier attempt may have committed. If the handle
// is held by the batch's own claimant, the earlier attempt committed. Any other refusal leaves the outcome unknown: the
// earlier attempt may still reach a region where its conditions hold, or arrive after another claimant has released the
// handle.
func (s *Session) resolveRefusedRetry(t *call, claims []handleLine, count int, err error) ([]Result, error) {
	claim, p := takenClaim(claims, err)
	if p == nil {
		return nil, &unknownOutcomeError{fmt.Errorf("its repeat was refused: %w", hideReason(err))}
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

// takenClaim returns the claim that was refused with ErrTaken, and the problem. The problem is nil for any other error.
func takenClaim(claims []handleLine, err error) (handleLine, *Problem) {
	refusal, p := (*LineError)(nil), (*Problem)(nil)
	if errors.Is(err, ErrTaken) && errors.As(err, &refusal) && errors.As(err, &p) {
		for _, claim := range claims {
			if claim.index == refusal.Line-1 {
				return claim, p
			}
		}
	}
	return handleLine{}, nil
}
