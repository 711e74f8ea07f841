package region

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// MaxBatchWrites is the maximum number of writes in an atomic batch.
const MaxBatchWrites = 2000

// SingleWrites yields each write in w if w is an atomic batch, and otherwise w itself.
func (w *Write) SingleWrites() iter.Seq[*Write] {
	return func(yield func(*Write) bool) {
		if w.Op != AtomicBatch {
			yield(w)
			return
		}
		for i := range w.BatchWrites {
			if !yield(&w.BatchWrites[i]) {
				return
			}
		}
	}
}

// ChangesHandles reports whether the write changes a handle (unique name), either directly or as part of an atomic batch.
func (w *Write) ChangesHandles() bool {
	return w.Class() == Handle || slices.ContainsFunc(w.BatchWrites, func(line Write) bool { return line.Class() == Handle })
}

// TextKeysWrittenAgainInBatch returns the keys of the text records that an atomic batch first edits and then writes again. It
// returns nil if there are none.
func (w *Write) TextKeysWrittenAgainInBatch() (keys map[string]bool) {
	edited := map[string]bool{}
	for i := range w.BatchWrites {
		line := &w.BatchWrites[i]
		if line.Class() != Text {
			continue
		}
		if edited[line.Key] && keys == nil {
			keys = map[string]bool{}
		}
		if edited[line.Key] {
			keys[line.Key] = true
		}
		edited[line.Key] = edited[line.Key] || line.Op == SpliceText
	}
	return keys
}

// JoinBatchValues encodes the Result.PackValue of each write in a batch as one comma-separated Result.Value.
func JoinBatchValues(values []string) string { return strings.Join(values, ",") }

// BatchResults returns the Value, ETag, Changed and Replayed of each write in an atomic batch.
func (r *Result) BatchResults() []Result {
	values := strings.Split(r.Value, ",")
	lines := make([]Result, len(values))
	for i, value := range values {
		lines[i].Replayed = r.Replayed
		lines[i].UnpackValue(value)
	}
	return lines
}

// BatchLineError reports that one write of an atomic batch was rejected. Nothing was written.
type BatchLineError struct {
	Line int // the zero-based index of the rejected write
	Err  error
}

func (e *BatchLineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line+1, e.Err) }
func (e *BatchLineError) Unwrap() error { return e.Err }

// ErrBatchHandleConflict rejects an atomic batch whose writes to one handle (unique name) contradict each other.
var ErrBatchHandleConflict = errors.New("the line conflicts with an earlier line for the same handle")

// HandleDeniedError reports that a batch claims a handle (unique name) that is not free, or releases a handle that the
// claimant does not hold.
type HandleDeniedError struct {
	Name   string
	Result Result // the result of the denied write; its Outcome is HandleTaken or HandleFree
}

func (e *HandleDeniedError) Error() string {
	return fmt.Sprintf("handle %q has the claimant %q", e.Name, e.Result.Value)
}
