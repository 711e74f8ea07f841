package linear

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// OpKind is the type of an operation on a handle (unique name): read, claim or release.
type OpKind int

const (
	Read OpKind = iota
	Claim
	Release
)

// Request is the input of an operation on a handle (unique name), for the linearizability model.
type Request struct {
	Kind     OpKind
	Claimant string
}

// Response is the output of an operation on a handle (unique name). Status is the HTTP status, or 0 if the outcome is
// unknown.
type Response struct {
	Status int
	Holder string // the user who holds the unique name, according to the response
}

// PendingReturnTime is the return time of a pending operation: one that got no response, and may take effect at any later
// time.
const PendingReturnTime = math.MaxInt64 / 2

// Model is the sequential specification of one handle (unique name). Its state is the user who holds the name, or "" if
// the name is free.
var Model = porcupine.Model{
	Init:              func() any { return "" },
	Step:              func(state, in, out any) (bool, any) { return stepModel(state.(string), in.(Request), out.(Response)) },
	DescribeOperation: func(in, out any) string { return fmt.Sprintf("%+v -> %+v", in, out) },
}

// stepModel applies a request to a handle (unique name) that has the given holder. It reports whether the observed response
// is valid, and returns the new holder.
//
// A request without a response is always valid, and is applied. If it really had no effect, the checker can linearize
// it after all other operations.
func stepModel(holder string, q Request, a Response) (bool, string) {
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
