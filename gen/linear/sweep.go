package linear

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Check reports whether a history is linearizable. Porcupine tries all orders, and may time out if hundreds of questions are
// unanswered. Then a sweep tries the orders in which few of these take effect. Each search has the given time.
func Check(history []porcupine.Operation, within time.Duration) porcupine.CheckResult {
	result := porcupine.CheckOperationsTimeout(Model, history, within)
	if result == porcupine.Unknown && findOrder(history, time.Now().Add(within)) {
		return porcupine.Ok
	}
	return result
}

const (
	slack        = 2      // how many more unanswered questions an order may use than the best one: a release and a claim
	maxPositions = 10_000 // how many positions a sweep considers when an operation returns
)

// A sweep follows a history in time, and keeps some of the orders that explain it so far.
type sweep struct {
	running    [64]*porcupine.Operation // called and not yet returned; all have an answer
	unanswered map[Question]int         // how many of each have been called
	orders     orders
}

// orders maps each position to the fewest unanswered questions that lead to it.
type orders map[position][]Question

// A position is where an order ends.
type position struct {
	holder string
	placed uint64 // a bit for each running operation that the order includes
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.placed, q.placed), cmp.Compare(p.holder, q.holder))
}

// findOrder reports whether a sweep finds an order that explains the history. False proves nothing:
// it also gives up if more than 64 answered operations overlap.
func findOrder(history []porcupine.Operation, deadline time.Time) bool {
	s := sweep{unanswered: map[Question]int{}, orders: orders{{}: nil}}
	for _, e := range events(history) {
		switch free := slices.Index(s.running[:], nil); {
		case e.op.Return < e.op.Call:
			return false
		case e.returns:
			s.finish(slices.Index(s.running[:], e.op), deadline)
		case unanswered(e.op):
			s.unanswered[e.op.Input.(Question)]++
		case free < 0:
			return false
		default:
			s.running[free] = e.op
		}
	}
	return len(s.orders) > 0
}

func unanswered(op *porcupine.Operation) bool {
	return op.Output.(Answer).Status == 0 && op.Return == Never
}

type event struct {
	at      int64
	op      *porcupine.Operation
	returns bool
}

// events returns all calls, and the returns that have an answer, sorted by time. At the same time, calls come first.
func events(history []porcupine.Operation) []event {
	var calls, returns []event
	for i := range history {
		op := &history[i]
		calls = append(calls, event{op.Call, op, false})
		if !unanswered(op) {
			returns = append(returns, event{op.Return, op, true})
		}
	}
	return slices.SortedStableFunc(slices.Values(append(calls, returns...)), func(a, b event) int { return cmp.Compare(a.at, b.at) })
}

// finish extends the orders until they include the running operation i. After the deadline it drops the rest.
func (s *sweep) finish(i int, deadline time.Time) {
	done, seen, least := orders{}, s.orders, math.MaxInt-slack
	for todo := slices.SortedFunc(maps.Keys(seen), position.compare); len(todo) > 0 && time.Now().Before(deadline); todo = todo[1:] {
		p, used := s.settle(todo[0]), seen[todo[0]]
		if p.placed&(1<<i) != 0 {
			done.add(position{p.holder, p.placed &^ (1 << i)}, used)
			least = min(least, len(used))
			continue
		}
		for j := range s.running {
			if next, more, ok := s.place(j, p, used); ok && len(more) <= least+slack && len(seen) < maxPositions && seen.add(next, more) {
				todo = append(todo, next)
			}
		}
	}
	maps.DeleteFunc(done, func(_ position, used []Question) bool { return len(used) > least+slack })
	s.orders, s.running[i] = done, nil
}

// add keeps an order if it is the first or the best at its position, and reports whether it did.
func (o orders) add(p position, used []Question) bool {
	if best, known := o[p]; known && len(best) <= len(used) {
		return false
	}
	o[p] = used
	return true
}

// settle places each running operation that is valid here and leaves the holder unchanged. This excludes no valid order.
func (s *sweep) settle(p position) position {
	for i, op := range s.running {
		if op == nil {
			continue
		}
		if ok, after := step(p.holder, op.Input.(Question), op.Output.(Answer)); ok && after == p.holder {
			p.placed |= 1 << i
		}
	}
	return p
}

// place appends the running operation i to an order, after the unanswered questions that its answer requires.
func (s *sweep) place(i int, p position, used []Question) (position, []Question, bool) {
	if s.running[i] == nil || p.placed&(1<<i) != 0 {
		return p, nil, false
	}
	q, a := s.running[i].Input.(Question), s.running[i].Output.(Answer)
	for _, before := range []string{"", a.Holder, q.Claimant} { // an answer fits one holder at most, and it is among these
		if ok, after := step(before, q, a); ok {
			used, ok = s.handOver(p.holder, before, used)
			return position{after, p.placed | 1<<i}, used, ok
		}
	}
	return p, nil, false
}

// handOver adds the unanswered questions that move the handle from one holder to another; false if one is not available.
func (s *sweep) handOver(from, to string, used []Question) ([]Question, bool) {
	for _, q := range []Question{{Release, from}, {Claim, to}} {
		if from == to || q.Claimant == "" {
			continue
		}
		left := s.unanswered[q]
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
