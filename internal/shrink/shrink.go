// Package shrink minimizes a failing test case: it finds a short subsequence of the steps that still fails.
package shrink

import "slices"

// MinimizeSteps shortens a failing sequence of steps until removing any one step makes it pass. It uses delta debugging
// (Zeller and Hildebrandt, 2002). For a flaky failure, stillFails can run the steps several times.
func MinimizeSteps[T any](steps []T, stillFails func([]T) bool) []T {
	for size := (len(steps) + 1) / 2; size > 0; {
		smaller, found := removeChunk(steps, size, stillFails)
		switch {
		case found:
			steps, size = smaller, min(size, len(smaller))
		case size == 1:
			return steps
		default:
			size = (size + 1) / 2
		}
	}
	return steps
}

// removeChunk tries to remove size consecutive steps so that the sequence still fails. It tries the last steps first,
// because steps after a failure cannot have caused it.
func removeChunk[T any](steps []T, size int, stillFails func([]T) bool) (rest []T, found bool) {
	for end := len(steps); end > 0; end -= size {
		rest := slices.Concat(steps[:max(0, end-size)], steps[end:])
		if stillFails(rest) {
			return rest, true
		}
	}
	return nil, false
}
