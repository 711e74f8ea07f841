package escrow

import (
	"context"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// maxAsking is how many requests a region has under way. Takes that need another one try again after rest.
	maxAsking = 512
	// askTimeout bounds a request, and the wait for the entry with the gift.
	askTimeout = 2 * time.Second
	// rest follows a request that has brought nothing.
	rest = 50 * time.Millisecond
	// spareTakes is how many takes may wait when those before them want all pieces in reach: rights are not reserved, and these may leave.
	spareTakes = 64
)

// queue is the takes of one stock that wait for pieces or for the commit after that, and the requests for the pieces. It exists while
// there are any. Rights.mu guards it.
type queue struct {
	key           string
	takes, pieces int64
	asking        map[crdt.Origin]*pending // by the till that is asked
	changed       chan struct{}            // closed and renewed when a request fails or ends
}

// pending is a request under way. Both numbers are totals of what the asked till has ever given to the own one.
type pending struct {
	expected int64  // once the gift has arrived; 0 if the request has brought nothing
	limit    *int64 // Gift.Limit, once that is known
}

func (q *queue) notify() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// queue returns that of a key. The caller holds mu, and calls tidy.
func (r *Rights) queue(key string) *queue {
	q := r.queues[key]
	if q == nil {
		q = &queue{key: strings.Clone(key), asking: map[crdt.Origin]*pending{}, changed: make(chan struct{})}
		r.queues[q.key] = q
	}
	return q
}

func (r *Rights) tidy(q *queue) {
	if q.takes == 0 && len(q.asking) == 0 {
		delete(r.queues, q.key)
	}
}

// join adds a take to the queue of its key, unless no piece would be left for it.
func (r *Rights) join(key string, want int64, s shares) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	if q.takes >= spareTakes && q.pieces-q.pieces/q.takes*spareTakes >= q.reach(s) {
		return false
	}
	q.takes, q.pieces = q.takes+1, q.pieces+want
	return true
}

// reach is how many pieces the takes can get. After a cut an answer tells that long before the log of its region has arrived.
func (q *queue) reach(s shares) int64 {
	n := s.own.pieces
	for _, d := range s.near {
		if p := q.asking[d.till]; p != nil && p.limit != nil {
			d.pieces = max(0, *p.limit-s.stock.Gifts(d.till, s.own.till))
		}
		n += d.pieces
	}
	return n
}

func (r *Rights) leave(key string, want int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	q.takes, q.pieces = q.takes-1, q.pieces-want
	r.tidy(q)
}

// hasTakes reports whether the queue of a key has takes.
func (r *Rights) hasTakes(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queues[key]
	return q != nil && q.takes > 0
}

// lacking returns how many pieces the takes will lack when the requests under way have ended, and the shares that are not being asked for.
func (q *queue) lacking(s shares) (pieces int64, unasked []share) {
	pieces = q.pieces - s.own.pieces
	for _, d := range s.near {
		if p := q.asking[d.till]; p != nil {
			pieces -= max(0, p.expected-s.stock.Gifts(d.till, s.own.till))
		} else {
			unasked = append(unasked, d)
		}
	}
	return pieces, unasked
}

// askForTakes asks peers for the pieces that the waiting takes of a key lack. It returns a channel that is closed when a request has failed or ended.
func (r *Rights) askForTakes(key string, want int64, s shares) <-chan struct{} {
	r.demand.weigh(key, &s, time.Now())
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	for d, part := range donors(q.lacking(s)) {
		r.begin(q, s, d, Request{Most: max(d.surplus(s.own, want), 2*q.pieces), Urgent: true, Least: max(part, q.takes)})
	}
	if len(q.asking) == 0 {
		rested := make(chan struct{})
		time.AfterFunc(rest, func() { close(rested) })
		return rested
	}
	return q.changed
}

// refill asks each region whose share will outlast the own one, before anybody has to wait.
func (r *Rights) refill(key string, want int64, s shares) {
	if len(s.near) == 0 {
		return
	}
	r.demand.weigh(key, &s, time.Now())
	for _, d := range s.near {
		if d.outlasts(s.own, want) {
			most := d.surplus(s.own, want)
			r.mu.Lock()
			q := r.queue(key)
			r.begin(q, s, d, Request{Most: most})
			r.tidy(q)
			r.mu.Unlock()
			s.own.pieces += min(most, d.pieces/2)
		}
	}
}

// begin sends a request to a donor, unless one for the key is under way to it. The caller holds mu.
func (r *Rights) begin(q *queue, s shares, donor share, request Request) {
	if _, asked := q.asking[donor.till]; asked || r.asking == maxAsking {
		return
	}
	request.Key, request.Till, request.Had = q.key, s.own.till, s.stock.Gifts(donor.till, s.own.till)
	p := &pending{expected: request.Had + min(donor.pieces, max(request.Least, min(request.Most, donor.pieces/2)))}
	q.asking[donor.till] = p
	r.asking++
	go func() {
		outcome := r.ask(p, donor.till, request)
		if r.asked.WithLabelValues(donor.till.Region, outcome).Inc(); outcome != "given" {
			r.mu.Lock()
			p.expected = 0
			q.notify() // the takes ask other regions meanwhile
			r.mu.Unlock()
			time.Sleep(rest)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.asking--
		delete(q.asking, donor.till)
		q.notify()
		r.tidy(q)
	}()
}

// ask returns when the gift has been applied. It belongs to no client's request, as all takes of the key wait for it.
func (r *Rights) ask(p *pending, donor crdt.Origin, request Request) (outcome string) {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	var gift Gift
	if r.Call(ctx, donor.Region, "/give", 0, request, &gift) != nil {
		return "failed"
	}
	r.mu.Lock()
	p.limit = gift.Limit
	r.mu.Unlock()
	switch {
	case r.Positions.WaitApplied(ctx, gift.At.Vector()) != nil:
		return "failed"
	case gift.Given:
		return "given"
	}
	return "empty"
}
