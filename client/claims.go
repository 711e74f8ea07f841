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

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

const claimOp, releaseOp = "handle.put", "handle.delete"

// Claim gives a handle to a claimant. Unlike Session.Claim, it is refused with ErrTaken also if that claimant holds it already.
// It is for Atomic only.
func (b *Batch) Claim(name, claimant string) { b.writeHandle(claimOp, name, claimant) }

// Release frees a handle that the claimant holds. It is for Atomic only.
func (b *Batch) Release(name, claimant string) { b.writeHandle(releaseOp, name, claimant) }

func (b *Batch) writeHandle(op, name, claimant string) {
	b.check(checkNames(claimant))
	if b.next.aboutRecord() {
		b.check(errors.New("the options Until, Forever and IfExists are not for handles"))
	}
	b.handles = append(b.handles, handleLine{place: b.count, op: op, name: name, claimant: claimant})
	b.write(line{Op: op, Key: name, Claimant: claimant})
}

// handleLine is a claim or a release in a batch.
type handleLine struct {
	place              int // from 0
	op, name, claimant string
}

// key is the key of the write at a place, or the name of its handle.
func (b *Batch) key(place int) string {
	if i := slices.IndexFunc(b.handles, func(h handleLine) bool { return h.place == place }); i >= 0 {
		return b.handles[i].name
	}
	return b.keys[place]
}

// claims returns the claims that are the only write of their handle. With one, the batch cannot be made twice. Names beyond ASCII
// have several spellings, which only regions can compare: so no claim counts that a release by its claimant might undo.
func (b *Batch) claims() []handleLine {
	lines, releases := map[string]int{}, map[string]bool{} // by name; by claimant, whether one of its names is beyond ASCII
	for _, h := range b.handles {
		if lines[h.name]++; h.op == releaseOp {
			releases[h.claimant] = releases[h.claimant] || beyondASCII(h.name)
		}
	}
	return slices.DeleteFunc(slices.Clone(b.handles), func(h handleLine) bool {
		beyond, released := releases[h.claimant]
		return h.op != claimOp || lines[h.name] > 1 || released && (beyond || beyondASCII(h.name))
	})
}

func beyondASCII(name string) bool {
	return strings.ContainsFunc(name, func(c rune) bool { return c > unicode.MaxASCII })
}

// claimPatience is how long the first attempt of a batch with a claim waits for its answer. It doubles whenever it has run
// out, so that a slow world gets the time that it needs.
const claimPatience = 3 * time.Second

// askToClaim sends a batch, or an order to erase, that any region may make, and notes if it may have been made.
func (t *try) askToClaim(ctx context.Context, e *endpoint) (request.Answer, outcome, error) {
	t.patience = cmp.Or(t.patience, claimPatience)
	patient, cancel := context.WithTimeout(ctx, t.patience)
	defer cancel()
	answer, o, err := t.client.attempt(patient, e, t.request)
	if patient.Err() != nil {
		t.patience *= 2
	}
	if errors.Is(err, ErrNotAcknowledged) && !t.erases() { // a claim stands only once a majority has it
		o = uncertain
	}
	if t.unknown == nil && (o == uncertain || errors.As(err, new(routersRepeat))) {
		t.unknown = opaque(err)
	}
	if t.write != nil && t.unknown != nil {
		t.write.at = place{e, answer.Region}
	}
	return answer, o, err
}

// routersRepeat is the error of an attempt that a router has made after one without an answer.
type routersRepeat struct{ error }

func (e routersRepeat) Unwrap() error { return e.error }

// opaque keeps the text of a region's error, and hides its reason: that would say more about a write than is known.
func opaque(err error) error {
	if errors.As(err, new(*Problem)) {
		return errors.New(err.Error())
	}
	return err
}

// afterRepeat interprets the refusal of a batch of which an earlier attempt may stand. Only the batch's own claimant proves
// anything. The earlier attempt may still be on its way to a region where a record exists that is gone here, or arrive after
// another claimant has released the handle.
func (s *Session) afterRepeat(t *try, claims []handleLine, count int, err error) ([]Result, error) {
	claim, p := takenClaim(claims, err)
	if p == nil {
		return nil, &unknownError{fmt.Errorf("its repeat was refused: %w", opaque(err))}
	}
	if p.Claimant != claim.claimant {
		return nil, &unknownError{fmt.Errorf("its repeat was refused: %w", err)}
	}
	if shown, err := crdt.ParseVector(p.Vector); err == nil {
		s.saw(shown)
	}
	if Ack(t.request.Ack) == All {
		return nil, fmt.Errorf("%w: the batch stands, but its answer was lost, and with it whether all regions have stored it", ErrNotAcknowledged)
	}
	return slices.Repeat([]Result{{Repeated: true}}, count), nil
}

// takenClaim returns the claim that err refuses as taken, and the problem; nil if err is another error.
func takenClaim(claims []handleLine, err error) (handleLine, *Problem) {
	refusal, p := (*LineError)(nil), (*Problem)(nil)
	if errors.Is(err, ErrTaken) && errors.As(err, &refusal) && errors.As(err, &p) {
		for _, claim := range claims {
			if claim.place == refusal.Line-1 {
				return claim, p
			}
		}
	}
	return handleLine{}, nil
}
