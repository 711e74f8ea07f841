package region

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// MaxLines is how many writes an atomic batch may have.
const MaxLines = 2000

// Each yields the lines of an atomic batch, or else w itself.
func (w *Write) Each() iter.Seq[*Write] {
	return func(yield func(*Write) bool) {
		if w.Op != Atomic {
			yield(w)
			return
		}
		for i := range w.Lines {
			if !yield(&w.Lines[i]) {
				return
			}
		}
	}
}

// HasHandles reports whether w, or a line of it, is of a handle.
func (w *Write) HasHandles() bool {
	return w.Class() == Handle || slices.ContainsFunc(w.Lines, func(line Write) bool { return line.Class() == Handle })
}

// ReeditedTexts returns the keys of the texts that a line of w edits and a later one needs; nil if there are none.
func (w *Write) ReeditedTexts() (keys map[string]bool) {
	edited := map[string]bool{}
	for i := range w.Lines {
		line := &w.Lines[i]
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

// JoinValues is the Value of an atomic batch's Result: those of its lines that are counters or stock, and "" for the others.
func JoinValues(values []string) string { return strings.Join(values, ",") }

// Values splits what JoinValues returned.
func (r *Result) Values() []string { return strings.Split(r.Value, ",") }

// Refusal is the error of an atomic batch of which a line was refused. Nothing was written.
type Refusal struct {
	Line int // from 0
	Err  error
}

func (e *Refusal) Error() string { return fmt.Sprintf("line %d: %v", e.Line+1, e.Err) }
func (e *Refusal) Unwrap() error { return e.Err }

// ErrContradicts is the error of a line about a handle that cannot succeed after the lines before it.
var ErrContradicts = errors.New("the line contradicts an earlier one about the handle")

// Denied is the error of a line that claims a handle which is not free, or releases one that its claimant does not hold.
type Denied struct {
	Name   string
	Result Result // Taken or Free
}

func (e *Denied) Error() string {
	return fmt.Sprintf("handle %q has the claimant %q", e.Name, e.Result.Value)
}
