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

// repeats is how often a schedule is tried: the order of what happens at one instant is not the seed's.
const repeats = 3

// Shrink returns few steps that break the same promise as all of them, and how. It tries for at most a time.
func Shrink(t *testing.T, seed uint64, steps []Step, first error, within time.Duration) ([]Step, error) {
	t.Helper()
	last, begun := first, time.Now()
	start := 0 // the regions begin as they did
	for start < len(steps) && steps[start].Words[0] == "configure" {
		start++
	}
	rest := shrink.Steps(steps[start:], func(some []Step) bool {
		some = slices.Concat(steps[:start], some)
		for range repeats {
			if time.Since(begun) > within {
				return false
			}
			if err := Run(t, seed, some, slog.New(slog.DiscardHandler)); promise(err) == promise(first) {
				last = err
				return true
			}
		}
		return false
	})
	return slices.Concat(steps[:start], rest), last
}

// promise is the one that an error says is broken.
func promise(err error) string {
	if b := (*audit.BrokenPromise)(nil); errors.As(err, &b) {
		return b.Promise
	}
	return ""
}
