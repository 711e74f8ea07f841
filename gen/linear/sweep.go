package linear

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Check reports whether history is linearizable. It first runs porcupine's exhaustive search, which may time out if
// hundreds of requests got no response. It then falls back to a beam search that assumes that few of those requests
// took effect. Each of the two searches gets the full timeout.
func Check(history []porcupine.Operation, timeout time.Duration) porcupine.CheckResult {
	result := porcupine.CheckOperationsTimeout(Model, history, timeout)
	if result == porcupine.Unknown && findOrder(history, time.Now().Add(timeout)) {
		return porcupine.Ok
	}
	return result
}

const (
	// maxExtraPendingRequests is the width of the beam search. Each candidate linearization assumes that some requests
	// without a response took effect. A candidate may assume this many more than the best one: enough for one release
	// and one claim.
	maxExtraPending = 2
	// maxSearchStates limits the states that the beam search explores each time an operation returns.
	maxPositions = 10_000
)

// beamSearch is an incomplete search for a linearization. It processes a history in time order, and keeps only the most
// promising of the partial linearizations that are valid so far.
type sweep struct {
	running [64]*porcupine.Operation // operations that have been called and will return later
	pending map[Request]int          // for each distinct request, how many of its calls so far never get a response
	orders  orders
}

// orders holds the partial linearizations under consideration. It maps the end state of each to the shortest list of
// pending requests (those without a response) that must have taken effect to reach that state.
type orders map[position][]Request

// searchState is the state at the end of a partial linearization.
type position struct {
	holder string
	placed uint64 // bit i is set if beamSearch.runningOps[i] is already linearized
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.placed, q.placed), cmp.Compare(p.holder, q.holder))
}

// findOrder reports whether a beam search finds a linearization of history. False is inconclusive: the search is
// incomplete, and gives up if more than 64 completed operations overlap.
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

// handleReturn processes the return of running operation i, by extending each candidate linearization until it includes
// that operation. Candidates not processed by the deadline are dropped.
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

// add records a candidate linearization that reaches state p by using the given pending requests. It does nothing and
// returns false if a known candidate reaches that state with no more pending requests.
func (o orders) add(p position, used []Request) bool {
	if best, known := o[p]; known && len(best) <= len(used) {
		return false
	}
	o[p] = used
	return true
}

// placeNoOps linearizes every running operation that is valid in state p and leaves the handle's holder unchanged, such
// as a read. Doing so eagerly excludes no valid linearization.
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

// place appends running operation i to the partial linearization that ends in state p. If its response requires a
// different holder of the handle, pending requests (those without a response) are linearized first. It returns the new
// state, all pending requests used, and whether it succeeded.
func (s *sweep) place(i int, p position, used []Request) (position, []Request, bool) {
	if s.running[i] == nil || p.placed&(1<<i) != 0 {
		return p, nil, false
	}
	q, a := s.running[i].Input.(Request), s.running[i].Output.(Response)
	// Find who must have held the handle just before the operation. Only three holders can explain its response:
	// nobody, the holder in the response, or the claimant.
	for _, before := range []string{"", a.Holder, q.Claimant} {
		if ok, after := step(before, q, a); ok {
			used, ok = s.handOver(p.holder, before, used)
			return position{after, p.placed | 1<<i}, used, ok
		}
	}
	return p, nil, false
}

// handOver explains a change of a handle's holder by requests that got no response. It appends the old holder's release
// and the new holder's claim to the list used. It returns false if the history has no such request left.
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
