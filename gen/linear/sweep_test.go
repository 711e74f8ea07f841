package linear

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// draw returns a linearizable history of n operations, of which about eight overlap. One in lost gets no response,
// and of these one in four takes effect.
func draw(chance *rand.Rand, n, lost int) (history []porcupine.Operation) {
	holder := ""
	for at := range int64(n) {
		q := Request{OpKind(chance.IntN(3)), string(rune('a' + chance.IntN(3)))}
		if q.Kind == Read {
			q.Claimant = ""
		}
		_, after := stepModel(holder, q, Response{})
		op := porcupine.Operation{Input: q, Output: Response{}, Call: at - chance.Int64N(8), Return: PendingReturnTime}
		if chance.IntN(lost) > 0 {
			op.Output, op.Return = responseOf(holder, q, after), at+chance.Int64N(8)
		} else if chance.IntN(4) > 0 {
			after = holder
		}
		history, holder = append(history, op), after
	}
	return history
}

func responseOf(holder string, q Request, after string) Response {
	for _, status := range []int{200, 201, 404} {
		if ok, _ := stepModel(holder, q, Response{status, after}); ok {
			return Response{status, after}
		}
	}
	return Response{409, after}
}

// Porcupine places the first claim first, and tries each subset of the other 39 before it backtracks.
func TestCheck_HandlesManyPendingRequests(t *testing.T) {
	t.Parallel()
	var history []porcupine.Operation
	for i := range int64(40) {
		history = append(history, porcupine.Operation{Input: Request{Claim, fmt.Sprint("user:", i)}, Output: Response{}, Call: i, Return: PendingReturnTime})
	}
	history = append(history, porcupine.Operation{Input: Request{}, Output: Response{200, "user:7"}, Call: 50, Return: 51})
	if got := porcupine.CheckOperationsTimeout(Model, history, 500*time.Millisecond); got != porcupine.Unknown {
		t.Fatalf("porcupine alone says %s, so this history does not need the sweep", got)
	}
	if got := Check(history, 500*time.Millisecond); got != porcupine.Ok {
		t.Errorf("Check says %s, want %s", got, porcupine.Ok)
	}
}

func TestFindOrder_FollowsALongHistory(t *testing.T) {
	t.Parallel()
	if !findLinearization(draw(rand.New(rand.NewPCG(1, 1)), 3000, 10), time.Now().Add(time.Minute)) {
		t.Error("found no order for a linearizable history")
	}
}

// alter gives an operation a response or a time that may be wrong.
func alter(chance *rand.Rand, op *porcupine.Operation) {
	q, other := op.Input.(Request), []string{"", "a", "b"}[chance.IntN(3)]
	_, after := stepModel(other, q, Response{})
	switch chance.IntN(8) {
	case 0: // as a batch whose effect is known only at the end
		op.Output, op.Return = responseOf(other, q, after), PendingReturnTime/2
	case 1:
		op.Output = Response{409, q.Claimant}
	case 2:
		op.Return = op.Call - 1
	default:
		op.Output = responseOf(other, q, after)
	}
}

// A sweep may miss an order, but must never accept a history that has none: that would hide a violation of I10.
func TestFindOrder_AgreesWithPorcupine(t *testing.T) {
	t.Parallel()
	chance, legal, found, illegal := rand.New(rand.NewPCG(2, 2)), 0, 0, 0
	for range 5000 {
		history := draw(chance, 14, 4)
		alter(chance, &history[chance.IntN(len(history))])
		want, got := porcupine.CheckOperations(Model, history), findLinearization(history, time.Now().Add(time.Minute))
		switch {
		case got && !want:
			t.Fatalf("the sweep accepts a history that is not linearizable: %+v", history)
		case !want:
			illegal++
		case got:
			legal, found = legal+1, found+1
		default:
			legal++
		}
	}
	if illegal < 500 || found < legal*99/100 {
		t.Errorf("found an order for %d of %d linearizable histories, and refused %d others; want 99 %% and 500", found, legal, illegal)
	}
}

func TestFindOrder_GivesUp(t *testing.T) {
	t.Parallel()
	read := porcupine.Operation{Input: Request{}, Output: Response{Status: 404}, Return: 1}
	if findLinearization([]porcupine.Operation{read}, time.Now()) {
		t.Error("it found an order after its deadline")
	}
	crowd := make([]porcupine.Operation, 65)
	for i := range crowd {
		crowd[i] = read
	}
	if later := time.Now().Add(time.Minute); !findLinearization(crowd[1:], later) || findLinearization(crowd, later) {
		t.Error("it should order 64 operations that overlap, and give up at 65")
	}
}
