package linear

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Check reports whether history is linearizable. Porcupine tries all orders, and may time out if hundreds of requests
// are pending (got no response). Check then falls back to a sweep over the orders in which few pending requests take
// effect. Each of the two searches gets the full timeout.
func Check(history []porcupine.Operation, timeout time.Duration) porcupine.CheckResult {
	result := porcupine.CheckOperationsTimeout(Model, history, timeout)
	if result == porcupine.Unknown && findOrder(history, time.Now().Add(timeout)) {
		return porcupine.Ok
	}
	return result
}

const (
	maxExtraPending = 2      // pending requests that an order may use beyond the best order: one release and one claim
	maxPositions    = 10_000 // how many positions a sweep considers when an operation returns
)

// A sweep is a beam search for a linearization. It processes a history in time order, and keeps some of the orders that
// are valid so far.
type sweep struct {
	running [64]*porcupine.Operation // operations that have been called and will return later
	pending map[Request]int          // calls so far of each request that never gets a response
	orders  orders
}

// orders maps each position to the shortest list of pending requests that must take effect to reach it.
type orders map[position][]Request

// A position is the state at the end of a partial linearization.
type position struct {
	holder string
	placed uint64 // a bit for each running operation that the order includes
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.placed, q.placed), cmp.Compare(p.holder, q.holder))
}

// findOrder reports whether a sweep finds a linearization of history. False is inconclusive: the search is incomplete,
// and gives up if more than 64 completed operations overlap.
func findOrder(history []porcupine.Operation, deadline time.Time) bool {
	s := sweep{pending: map[Request]int{}, orders: orders{{}: nil}}
	for _, e := range events(history) {
		switch free := slices.Index(s.running[:], nil); {
		case e.op.Return < e.op.Call:
			return false
		case e.returns:
			s.handleReturn(slices.Index(s.running[:], e.op), deadline)
		case isPending(e.op):
			s.pending[e.op.Input.(Request)]++
		case free < 0:
			return false
		default:
			s.running[free] = e.op
		}
	}
	return len(s.orders) > 0
}

func isPending(op *porcupine.Operation) bool {
	return op.Output.(Response).Status == 0 && op.Return == NeverReturns
}

type event struct {
	at      int64
	op      *porcupine.Operation
	returns bool
}

// events returns the calls of all operations and the returns of completed operations, sorted by time. On a tie, calls
// come first.
func events(history []porcupine.Operation) []event {
	var calls, returns []event
	for i := range history {
		op := &history[i]
		calls = append(calls, event{op.Call, op, false})
		if !isPending(op) {
			returns = append(returns, event{op.Return, op, true})
		}
	}
	return slices.SortedStableFunc(slices.Values(append(calls, returns...)), func(a, b event) int { return cmp.Compare(a.at, b.at) })
}

// handleReturn extends each order until it includes the running operation i. Orders not processed by the deadline are
// dropped.
func (s *sweep) handleReturn(i int, deadline time.Time) {
	done, seen, least := orders{}, s.orders, math.MaxInt-maxExtraPending
	for todo := slices.SortedFunc(maps.Keys(seen), position.compare); len(todo) > 0 && time.Now().Before(deadline); todo = todo[1:] {
		p, used := s.placeNoOps(todo[0]), seen[todo[0]]
		if p.placed&(1<<i) != 0 {
			done.add(position{p.holder, p.placed &^ (1 << i)}, used)
			least = min(least, len(used))
			continue
		}
		for j := range s.running {
			if next, more, ok := s.place(j, p, used); ok && len(more) <= least+maxExtraPending && len(seen) < maxPositions && seen.add(next, more) {
				todo = append(todo, next)
			}
		}
	}
	maps.DeleteFunc(done, func(_ position, used []Request) bool { return len(used) > least+maxExtraPending })
	s.orders, s.running[i] = done, nil
}

// add keeps an order if it is the first or the best at its position, and reports whether it did.
func (o orders) add(p position, used []Request) bool {
	if best, known := o[p]; known && len(best) <= len(used) {
		return false
	}
	o[p] = used
	return true
}

// placeNoOps linearizes every running operation that is valid at p and does not change the holder. Doing so eagerly
// excludes no valid order.
func (s *sweep) placeNoOps(p position) position {
	for i, op := range s.running {
		if op == nil {
			continue
		}
		if ok, after := step(p.holder, op.Input.(Request), op.Output.(Response)); ok && after == p.holder {
			p.placed |= 1 << i
		}
	}
	return p
}

// place appends the running operation i to an order, after any pending requests that are needed to explain its
// response.
func (s *sweep) place(i int, p position, used []Request) (position, []Request, bool) {
	if s.running[i] == nil || p.placed&(1<<i) != 0 {
		return p, nil, false
	}
	q, a := s.running[i].Input.(Request), s.running[i].Output.(Response)
	for _, before := range []string{"", a.Holder, q.Claimant} { // at most one previous holder explains a response, and it is one of these
		if ok, after := step(before, q, a); ok {
			used, ok = s.handOver(p.holder, before, used)
			return position{after, p.placed | 1<<i}, used, ok
		}
	}
	return p, nil, false
}

// handOver appends to used the pending release and claim that move the handle between two holders. It returns false if
// a required request is not available.
func (s *sweep) handOver(from, to string, used []Request) ([]Request, bool) {
	for _, q := range []Request{{Release, from}, {Claim, to}} {
		if from == to || q.Claimant == "" {
			continue
		}
		left := s.pending[q]
		for _, u := range used {
			if u == q {
				left--
			}
		}
		if left == 0 {
			return nil, false
		}
		used = append(slices.Clip(used), q)
	}
	return used, true
}
