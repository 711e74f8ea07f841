package shrink_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/internal/shrink"
)

// Whatever few steps a failure needs, those are left, in their order.
func TestSteps_KeepsWhatTheFailureNeeds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		steps := make([]int, rapid.IntRange(1, 200).Draw(t, "steps"))
		for i := range steps {
			steps[i] = i
		}
		needed := rapid.SliceOfNDistinct(rapid.SampledFrom(steps), 0, min(4, len(steps)), rapid.ID).Draw(t, "needed")
		slices.Sort(needed)
		trials := 0
		left := shrink.MinimizeSteps(steps, func(some []int) bool {
			trials++
			return !slices.ContainsFunc(needed, func(n int) bool { return !slices.Contains(some, n) })
		})
		if !slices.Equal(left, needed) {
			t.Fatalf("left %v, want %v", left, needed)
		}
		if trials > 150 {
			t.Errorf("%d trials for %d of %d steps", trials, len(needed), len(steps))
		}
	})
}
