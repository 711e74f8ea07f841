package linear

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// Kind is what a client asks for.
type Kind int

const (
	Read Kind = iota
	Claim
	Release
)

// Question is what a client asks about a handle.
type Question struct {
	Kind     Kind
	Claimant string
}

// Answer is what it was told. Status is 0 if it was told nothing, or an answer that nobody could tell from another.
type Answer struct {
	Status int
	Holder string // as the answer says
}

// Never is when a question returns that got no answer: it may take effect at any time.
const Never = math.MaxInt64 / 2

// Model is that of one handle. Its state is who holds it, "" if nobody does.
var Model = porcupine.Model{
	Init:              func() any { return "" },
	Step:              func(state, in, out any) (bool, any) { return step(state.(string), in.(Question), out.(Answer)) },
	DescribeOperation: func(in, out any) string { return fmt.Sprintf("%+v -> %+v", in, out) },
}

// step reports whether a handle held by holder explains an answer, and who holds it afterwards. Without an answer
// the question takes effect, which may be so late that nobody sees it.
func step(holder string, q Question, a Answer) (bool, string) {
	after, status := holder, 409
	switch {
	case holder == "" && q.Kind == Claim:
		after, status = q.Claimant, 201
	case holder == "":
		status = 404
	case q.Kind == Release && holder == q.Claimant:
		after, status = "", 200
	case q.Kind == Read, holder == q.Claimant:
		status = 200
	}
	return a.Status == 0 || a.Status == status && a.Holder == after, after
}
