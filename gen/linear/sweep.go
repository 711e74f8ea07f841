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
	if result == porcupine.Unknown && findLinearization(history, time.Now().Add(timeout)) {
		return porcupine.Ok
	}
	return result
}

const (
	// maxExtraPendingRequests is the width of the beam search. It limits how many more requests of unknown outcome a
	// candidate may rely on than the best candidate does. Two allows for one release and one claim.
	maxExtraPendingRequests = 2
	// maxSearchStates limits the states that the beam search explores each time an operation returns.
	maxSearchStates = 10_000
)

// beamSearch is an incomplete search for a linearization. It processes a history in time order, and keeps only the most
// promising of the partial linearizations that are valid so far.
type beamSearch struct {
	runningOps           [64]*porcupine.Operation // operations that have been called and will return later
	pendingRequestCounts map[Request]int          // the number of calls with an unknown outcome so far, by request
	candidates           candidateLinearizations
}

// candidateLinearizations holds partial linearizations, keyed by their end state. Each value lists the requests of
// unknown outcome that the linearization assumes took effect.
type candidateLinearizations map[searchState][]Request

// searchState is the state at the end of a partial linearization.
type searchState struct {
	handleHolder      string
	linearizedOpsMask uint64 // bit i is set if beamSearch.runningOps[i] is already linearized
}

func (p searchState) compare(q searchState) int {
	return cmp.Or(cmp.Compare(p.linearizedOpsMask, q.linearizedOpsMask), cmp.Compare(p.handleHolder, q.handleHolder))
}

// findLinearization reports whether a beam search finds a linearization of history. False is inconclusive: the search is
// incomplete, and gives up if more than 64 completed operations overlap.
func findLinearization(history []porcupine.Operation, deadline time.Time) bool {
	s := beamSearch{pendingRequestCounts: map[Request]int{}, candidates: candidateLinearizations{{}: nil}}
	for _, e := range sortedCallsAndReturns(history) {
		switch free := slices.Index(s.runningOps[:], nil); {
		case e.op.Return < e.op.Call:
			return false
		case e.isReturn:
			s.processOpReturn(slices.Index(s.runningOps[:], e.op), deadline)
		case isPending(e.op):
			s.pendingRequestCounts[e.op.Input.(Request)]++
		case free < 0:
			return false
		default:
			s.runningOps[free] = e.op
		}
	}
	return len(s.candidates) > 0
}

func isPending(op *porcupine.Operation) bool {
	return op.Output.(Response).Status == 0 && op.Return == PendingReturnTime
}

type callOrReturn struct {
	timestamp int64
	op        *porcupine.Operation
	isReturn  bool
}

// sortedCallsAndReturns returns the calls of all operations and the returns of completed operations, sorted by time. On a tie, calls
// come first.
func sortedCallsAndReturns(history []porcupine.Operation) []callOrReturn {
	var calls, returns []callOrReturn
	for i := range history {
		op := &history[i]
		calls = append(calls, callOrReturn{op.Call, op, false})
		if !isPending(op) {
			returns = append(returns, callOrReturn{op.Return, op, true})
		}
	}
	return slices.SortedStableFunc(slices.Values(append(calls, returns...)), func(a, b callOrReturn) int { return cmp.Compare(a.timestamp, b.timestamp) })
}

// processOpReturn processes the return of running operation i, by extending each candidate linearization until it includes
// that operation. Candidates not processed by the deadline are dropped.
func (s *beamSearch) processOpReturn(i int, deadline time.Time) {
	done, seen, least := candidateLinearizations{}, s.candidates, math.MaxInt-maxExtraPendingRequests
	for todo := slices.SortedFunc(maps.Keys(seen), searchState.compare); len(todo) > 0 && time.Now().Before(deadline); todo = todo[1:] {
		p, assumedRequests := s.linearizeNoOps(todo[0]), seen[todo[0]]
		if p.linearizedOpsMask&(1<<i) != 0 {
			done.addIfShorter(searchState{p.handleHolder, p.linearizedOpsMask &^ (1 << i)}, assumedRequests)
			least = min(least, len(assumedRequests))
			continue
		}
		for j := range s.runningOps {
			if next, more, ok := s.linearizeOp(j, p, assumedRequests); ok && len(more) <= least+maxExtraPendingRequests && len(seen) < maxSearchStates && seen.addIfShorter(next, more) {
				todo = append(todo, next)
			}
		}
	}
	maps.DeleteFunc(done, func(_ searchState, assumedRequests []Request) bool {
		return len(assumedRequests) > least+maxExtraPendingRequests
	})
	s.candidates, s.runningOps[i] = done, nil
}

// addIfShorter adds a candidate linearization that ends in state p, and reports whether it did. It replaces an existing
// candidate only if the new one relies on fewer requests of unknown outcome.
func (o candidateLinearizations) addIfShorter(p searchState, assumedRequests []Request) bool {
	if best, known := o[p]; known && len(best) <= len(assumedRequests) {
		return false
	}
	o[p] = assumedRequests
	return true
}

// linearizeNoOps linearizes every running operation that is valid in state p and leaves the handle's holder unchanged, such
// as a read. Doing so eagerly excludes no valid linearization.
func (s *beamSearch) linearizeNoOps(p searchState) searchState {
	for i, op := range s.runningOps {
		if op == nil {
			continue
		}
		if ok, after := stepModel(p.handleHolder, op.Input.(Request), op.Output.(Response)); ok && after == p.handleHolder {
			p.linearizedOpsMask |= 1 << i
		}
	}
	return p
}

// linearizeOp appends running operation i to a partial linearization, and reports whether that is possible. It may
// first insert requests of unknown outcome to explain the operation's response. These are added to assumedRequests.
func (s *beamSearch) linearizeOp(i int, p searchState, assumedRequests []Request) (searchState, []Request, bool) {
	if s.runningOps[i] == nil || p.linearizedOpsMask&(1<<i) != 0 {
		return p, nil, false
	}
	q, a := s.runningOps[i].Input.(Request), s.runningOps[i].Output.(Response)
	// Find who must have held the handle just before the operation. Only three holders can explain its response:
	// nobody, the holder in the response, or the claimant.
	for _, before := range []string{"", a.Holder, q.Claimant} {
		if ok, after := stepModel(before, q, a); ok {
			assumedRequests, ok = s.appendReleaseAndClaim(p.handleHolder, before, assumedRequests)
			return searchState{after, p.linearizedOpsMask | 1<<i}, assumedRequests, ok
		}
	}
	return p, nil, false
}

// appendReleaseAndClaim appends the release and the claim that move a handle from one holder to another. It returns
// false unless the history has such requests with an unknown outcome left.
func (s *beamSearch) appendReleaseAndClaim(from, to string, assumedRequests []Request) ([]Request, bool) {
	for _, q := range []Request{{Release, from}, {Claim, to}} {
		if from == to || q.Claimant == "" {
			continue
		}
		left := s.pendingRequestCounts[q]
		for _, u := range assumedRequests {
			if u == q {
				left--
			}
		}
		if left == 0 {
			return nil, false
		}
		assumedRequests = append(slices.Clip(assumedRequests), q)
	}
	return assumedRequests, true
}
