package escrow

import (
	"context"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// maxPendingRequests limits a region's concurrent requests for transfers of stock. At the limit, a purchase that
	// needs a transfer tries again after retryDelay.
	maxPendingRequests = 512
	// transferTimeout bounds a transfer request together with the wait for the donor's log entry.
	transferTimeout = 2 * time.Second
	// retryDelay is the pause after a transfer request that yielded no units.
	retryDelay = 50 * time.Millisecond
	// spareTakes is how many more purchases may queue for a stock once the queued purchases already need all obtainable
	// units. The extra purchases can still succeed, because units are not reserved and earlier purchases may be
	// cancelled.
	spareTakes = 64
)

// A takeQueue counts the purchases of one stock that are waiting for units or committing, and tracks the transfers
// requested for them. It exists only while there is such a purchase or transfer. Manager.mu guards it.
type takeQueue struct {
	key          string
	takes, units int64
	pending      map[crdt.Origin]*pendingTransfer // requests in progress, by the donor's escrow account
	changed      chan struct{}                    // closed and replaced when a request fails or finishes
}

// pendingTransfer is a transfer request in progress. Both fields are cumulative totals of the units transferred from
// the donor's account to the local account, so they remain correct when the transfer is applied.
type pendingTransfer struct {
	expected int64  // total units received from the donor once this transfer arrives; 0 if the request yielded nothing
	limit    *int64 // units that the donor has already sent plus those that it still holds; nil until it reports them
}

func (q *takeQueue) notify() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// queue returns the queue for key, and creates it if necessary. The caller must hold mu, and call dropIfIdle if the
// queue may be left empty.
func (r *Manager) queue(key string) *takeQueue {
	q := r.queues[key]
	if q == nil {
		q = &takeQueue{key: strings.Clone(key), pending: map[crdt.Origin]*pendingTransfer{}, changed: make(chan struct{})}
		r.queues[q.key] = q
	}
	return q
}

func (r *Manager) dropIfIdle(q *takeQueue) {
	if q.takes == 0 && len(q.pending) == 0 {
		delete(r.queues, q.key)
	}
}

// enqueue adds a purchase of want units to the queue of the stock key. It returns false if the queue is full: the
// queued purchases need all obtainable units, and spareTakes further purchases are already waiting.
func (r *Manager) enqueue(key string, want int64, s shares) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	if q.takes >= spareTakes && q.units-q.units/q.takes*spareTakes >= q.reachableUnits(s) {
		return false
	}
	q.takes, q.units = q.takes+1, q.units+want
	return true
}

// reachableUnits returns how many units the queued purchases can obtain from this region and its reachable peers. It
// uses the amount that a peer has stated in a response, if any, because the local replica can be far behind after a
// partition.
func (q *takeQueue) reachableUnits(s shares) int64 {
	n := s.own.units
	for _, d := range s.peers {
		if p := q.pending[d.account]; p != nil && p.limit != nil {
			d.units = max(0, *p.limit-s.stock.Transferred(d.account, s.own.account))
		}
		n += d.units
	}
	return n
}

func (r *Manager) dequeue(key string, want int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	q.takes, q.units = q.takes-1, q.units-want
	r.dropIfIdle(q)
}

// hasTakes reports whether any purchase of the stock key is queued for units from other regions.
func (r *Manager) hasTakes(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queues[key]
	return q != nil && q.takes > 0
}

// shortfall returns how many units the queued purchases will still lack after the pending transfers arrive. It also
// returns the balances of the peers that have not been asked for units yet.
func (q *takeQueue) shortfall(s shares) (units int64, unasked []share) {
	units = q.units - s.own.units
	for _, d := range s.peers {
		if p := q.pending[d.account]; p != nil {
			units -= max(0, p.expected-s.stock.Transferred(d.account, s.own.account))
		} else {
			unasked = append(unasked, d)
		}
	}
	return units, unasked
}

// requestShortfall asks peers for the units that the queued purchases of the stock key still lack. It returns a channel
// that is closed when the caller should check the stock again.
func (r *Manager) requestShortfall(key string, want int64, s shares) <-chan struct{} {
	r.sales.fillRecentSales(key, &s, time.Now())
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queue(key)
	for d, part := range chooseDonors(q.shortfall(s)) {
		r.startTransfer(q, s, d, TransferRequest{MaxUnits: max(d.surplus(s.own, want), 2*q.units), Urgent: true, MinUnits: max(part, q.takes)})
	}
	if len(q.pending) == 0 {
		rested := make(chan struct{})
		time.AfterFunc(retryDelay, func() { close(rested) })
		return rested
	}
	return q.changed
}

// refill requests units of a stock in the background from each peer that would sell out later than this region, so that
// future purchases need not wait.
func (r *Manager) refill(key string, want int64, s shares) {
	if len(s.peers) == 0 {
		return
	}
	r.sales.fillRecentSales(key, &s, time.Now())
	for _, d := range s.peers {
		if d.outlasts(s.own, want) {
			most := d.surplus(s.own, want)
			r.mu.Lock()
			q := r.queue(key)
			r.startTransfer(q, s, d, TransferRequest{MaxUnits: most})
			r.dropIfIdle(q)
			r.mu.Unlock()
			s.own.units += min(most, d.units/2)
		}
	}
}

// startTransfer sends request to donor in the background, unless a request for this stock is already pending there or
// maxPendingRequests is reached. The caller must hold mu.
func (r *Manager) startTransfer(q *takeQueue, s shares, donor share, request TransferRequest) {
	if _, asked := q.pending[donor.account]; asked || r.numPending == maxPendingRequests {
		return
	}
	request.Key, request.Account, request.AlreadyReceived = q.key, s.own.account, s.stock.Transferred(donor.account, s.own.account)
	p := &pendingTransfer{expected: request.AlreadyReceived + min(donor.units, max(request.MinUnits, min(request.MaxUnits, donor.units/2)))}
	q.pending[donor.account] = p
	r.numPending++
	go func() {
		outcome := r.requestTransfer(p, donor.account, request)
		if r.requestsTotal.WithLabelValues(donor.account.Region, outcome).Inc(); outcome != "given" {
			r.mu.Lock()
			p.expected = 0
			q.notify() // lets the waiting purchases ask other regions during the retry delay
			r.mu.Unlock()
			time.Sleep(retryDelay)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.numPending--
		delete(q.pending, donor.account)
		q.notify()
		r.dropIfIdle(q)
	}()
}

// requestTransfer asks the donor region for units, and waits until the transfer has replicated to this region. It
// returns the outcome as a metric label. It does not use a client's context, because all waiting purchases of the stock
// depend on the transfer.
func (r *Manager) requestTransfer(p *pendingTransfer, donor crdt.Origin, request TransferRequest) (outcome string) {
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	var response TransferResponse
	if r.Call(ctx, donor.Region, "/give", 0, request, &response) != nil {
		return "failed"
	}
	r.mu.Lock()
	p.limit = response.Limit
	r.mu.Unlock()
	switch {
	case r.Positions.WaitApplied(ctx, response.At.Vector()) != nil:
		return "failed"
	case response.Transferred:
		return "given"
	}
	return "empty"
}
