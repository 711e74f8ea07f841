package simulation

import (
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/shrink"
)

// shrinkAttempts is how often Shrink runs each candidate, because the seed does not determine the order of simultaneous
// events.
const shrinkAttempts = 3

// Shrink minimizes a failing schedule within timeLimit. It returns a subset of steps that violates the same guarantee
// as originalErr, and the subset's error.
func Shrink(t *testing.T, seed uint64, steps []Step, originalErr error, timeLimit time.Duration) ([]Step, error) {
	t.Helper()
	last, begun := originalErr, time.Now()
	start := 0 // the initial "configure" steps are always kept
	for start < len(steps) && steps[start].Words[0] == "configure" {
		start++
	}
	rest := shrink.MinimizeSteps(steps[start:], func(some []Step) bool {
		some = slices.Concat(steps[:start], some)
		for range shrinkAttempts {
			if time.Since(begun) > timeLimit {
				return false
			}
			if _, err := Run(t, seed, some, slog.New(slog.DiscardHandler)); violatedGuarantee(err) == violatedGuarantee(originalErr) {
				last = err
				return true
			}
		}
		return false
	})
	return slices.Concat(steps[:start], rest), last
}

// violatedGuarantee returns the name of the guarantee that err reports as violated, or "".
func violatedGuarantee(err error) string {
	if b := (*audit.GuaranteeViolation)(nil); errors.As(err, &b) {
		return b.Promise
	}
	return ""
}
