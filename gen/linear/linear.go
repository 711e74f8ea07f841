package linear

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// Kind is the type of an operation on a handle.
type Kind int

const (
	Read Kind = iota
	Claim
	Release
)

// Request is the input of an operation on a handle.
type Request struct {
	Kind     Kind
	Claimant string
}

// Response is the output of an operation on a handle. Status is 0 if there was no response, or if the response leaves
// the outcome unknown.
type Response struct {
	Status int
	Holder string // holder of the handle according to the response
}

// NeverReturns is the return time of a pending operation: one that got no response, and may take effect at any later
// time.
const NeverReturns = math.MaxInt64 / 2

// Model is the sequential specification of one handle. Its state is the holder, or "" if the handle is free.
var Model = porcupine.Model{
	Init:              func() any { return "" },
	Step:              func(state, in, out any) (bool, any) { return step(state.(string), in.(Request), out.(Response)) },
	DescribeOperation: func(in, out any) string { return fmt.Sprintf("%+v -> %+v", in, out) },
}

// step reports whether a is a valid response to q when holder has the handle, and returns the holder afterwards. A
// request without a response always takes effect, but may be linearized after all other operations.
func step(holder string, q Request, a Response) (bool, string) {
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
