package rights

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

// queue is the takes that wait for pieces of one stock, and the requests for them. It exists while there are any. Rights.mu guards it.
type queue struct {
	key           string
	takes, pieces int64
	asking        map[crdt.Origin]*int64 // the tills that are asked, each with its Gift.Limit once that is known
	changed       chan struct{}          // closed and renewed when a request ends
}

// queue returns that of a key. The caller holds mu, and calls tidy.
func (r *Rights) queue(key string) *queue {
	q := r.queues[key]
	if q == nil {
		q = &queue{key: strings.Clone(key), asking: map[crdt.Origin]*int64{}, changed: make(chan struct{})}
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
		if limit := q.asking[d.till]; limit != nil {
			d.pieces = max(0, *limit-s.stock.Gifts(d.till, s.own.till))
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

// urge asks for what the queue of a key lacks. It returns a channel that is closed when a request has ended.
func (r *Rights) urge(key string, want int64, s shares) <-chan struct{} {
	r.demand.weigh(key, &s, time.Now())
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	for _, d := range s.donors(q.pieces) {
		r.begin(q, s, d, Request{Most: max(d.surplus(s.own, want), 2*q.pieces), Urgent: true, Takes: q.takes})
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
	q.asking[donor.till] = nil
	r.asking++
	go func() {
		outcome := r.ask(q, donor.till, request)
		if r.asked.WithLabelValues(donor.till.Region, outcome).Inc(); outcome != "given" {
			time.Sleep(rest)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.asking--
		delete(q.asking, donor.till)
		close(q.changed)
		q.changed = make(chan struct{})
		r.tidy(q)
	}()
}

// ask returns when the gift has been applied. It belongs to no client's request, as all takes of the key wait for it.
func (r *Rights) ask(q *queue, donor crdt.Origin, request Request) (outcome string) {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	var gift Gift
	if r.Call(ctx, donor.Region, "/give", 0, request, &gift) != nil {
		return "failed"
	}
	r.mu.Lock()
	q.asking[donor] = gift.Limit
	r.mu.Unlock()
	switch {
	case r.Positions.WaitApplied(ctx, gift.At.Vector()) != nil:
		return "failed"
	case gift.Given:
		return "given"
	}
	return "empty"
}
