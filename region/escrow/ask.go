package escrow

import (
	"context"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// maxPendingRequests limits a region's concurrent transfer requests. A take that needs one more tries again after
	// retryDelay.
	maxAsking = 512
	// transferTimeout bounds a transfer request together with the wait for the donor's log entry.
	askTimeout = 2 * time.Second
	// retryDelay is the pause after a transfer request that yielded no units.
	rest = 50 * time.Millisecond
	// spareTakes is how many more takes may queue once earlier takes need all reachable units. They can still succeed,
	// because units are not reserved and earlier takes may be cancelled.
	spareTakes = 64
)

// A takeQueue counts the takes of one stock that are waiting for units or committing, and tracks the stock's transfer
// requests. It exists only while it has a take or a request. Manager.mu guards it.
type queue struct {
	key           string
	takes, pieces int64
	asking        map[crdt.Origin]*pending // requests in progress, by the donor's escrow account
	changed       chan struct{}            // closed and replaced when a request fails or finishes
}

// pendingTransfer is a transfer request in progress. Both fields are cumulative totals of the units transferred from
// the donor's account to the local account, so they remain correct when the transfer is applied.
type pending struct {
	expected int64  // expected total after the transfer; 0 if the request yielded nothing
	limit    *int64 // TransferResponse.Limit; nil until the donor has sent it
}

func (q *queue) notify() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// queue returns the queue for key, and creates it if necessary. The caller must hold mu, and call dropIfIdle if the
// queue may be left empty.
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

// enqueue adds a take to the queue for key. It returns false instead if earlier takes, not counting spareTakes of them,
// already need all reachable units.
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

// reachableUnits returns how many units the queued takes can obtain. It prefers the limit in a donor's response to the
// local replica, which can be far behind after a partition.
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

// hasTakes reports whether any take of key is queued.
func (r *Rights) hasTakes(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queues[key]
	return q != nil && q.takes > 0
}

// shortfall returns how many units the queued takes will still lack after the pending transfers, and the peers' shares
// for which no request is pending.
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

// requestShortfall asks peers for the units that the queued takes of key lack. It returns a channel that is closed when
// the caller should check the stock again.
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

// refill requests units in the background from each peer whose share will outlast the local share, so that later takes
// need not wait.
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

// startTransfer sends request to donor in the background, unless a request for this stock is already pending there or
// maxPendingRequests is reached. The caller must hold mu.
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
			q.notify() // lets the waiting takes try other donors during the delay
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

// requestTransfer calls the donor, waits until the donor's entry is applied locally, and returns the outcome label for
// the metric. It does not use a client's context, because all takes of the stock share the transfer.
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
