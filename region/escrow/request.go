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
	// maxExcessQueuedPurchases limits the purchases that may queue beyond the available units of a stock. They can
	// still succeed if earlier purchases are cancelled.
	maxExcessQueuedPurchases = 64
)

// A purchaseQueue counts the purchases of one stock that are waiting for units or committing, and tracks the transfers
// requested for them. It exists only while there is such a purchase or transfer. Manager.mu guards it.
type purchaseQueue struct {
	key                       string
	numPurchases, unitsWanted int64
	pendingTransfers          map[crdt.Origin]*pendingTransfer // requests in progress, by the donor's escrow account
	changed                   chan struct{}                    // closed and replaced when a request fails or finishes
}

// pendingTransfer is a request in progress for units of a peer's stock. Its fields are running totals over all
// transfers from that peer, so they need no update when units arrive.
type pendingTransfer struct {
	expectedTotalUnits int64  // total units received from the donor once this transfer arrives; 0 if the request yielded nothing
	maxTotalUnits      *int64 // units that the donor has already sent plus those that it still holds; nil until it reports them
}

func (q *purchaseQueue) wakeWaiters() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// getOrCreateQueue returns the queue for key, and creates it if necessary. The caller must hold mu, and call dropQueueIfIdle if the
// queue may be left empty.
func (r *Manager) getOrCreateQueue(key string) *purchaseQueue {
	q := r.queues[key]
	if q == nil {
		q = &purchaseQueue{key: strings.Clone(key), pendingTransfers: map[crdt.Origin]*pendingTransfer{}, changed: make(chan struct{})}
		r.queues[q.key] = q
	}
	return q
}

func (r *Manager) dropQueueIfIdle(q *purchaseQueue) {
	if q.numPurchases == 0 && len(q.pendingTransfers) == 0 {
		delete(r.queues, q.key)
	}
}

// enqueuePurchase queues a purchase that waits for units of a stock. It returns false if the queue is full.
func (r *Manager) enqueuePurchase(key string, want int64, s stockShares) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.getOrCreateQueue(key)
	if q.numPurchases >= maxExcessQueuedPurchases && q.unitsWanted-q.unitsWanted/q.numPurchases*maxExcessQueuedPurchases >= q.obtainableUnits(s) {
		return false
	}
	q.numPurchases, q.unitsWanted = q.numPurchases+1, q.unitsWanted+want
	return true
}

// obtainableUnits returns how many units this region and its reachable peers can supply. It prefers a peer's own
// response to the local replica, which can be far behind after a partition.
func (q *purchaseQueue) obtainableUnits(s stockShares) int64 {
	n := s.own.units
	for _, d := range s.peers {
		if p := q.pendingTransfers[d.account]; p != nil && p.maxTotalUnits != nil {
			d.units = max(0, *p.maxTotalUnits-s.stock.Transferred(d.account, s.own.account))
		}
		n += d.units
	}
	return n
}

func (r *Manager) dequeuePurchase(key string, want int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.getOrCreateQueue(key)
	q.numPurchases, q.unitsWanted = q.numPurchases-1, q.unitsWanted-want
	r.dropQueueIfIdle(q)
}

// hasQueuedPurchases reports whether any purchase of the stock key is queued for units from other regions.
func (r *Manager) hasQueuedPurchases(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.queues[key]
	return q != nil && q.numPurchases > 0
}

// shortfall returns how many units the queued purchases will still lack after the pending transfers arrive. It also
// returns the balances of the peers that have not been asked for units yet.
func (q *purchaseQueue) shortfall(s stockShares) (units int64, unaskedPeers []stockShare) {
	units = q.unitsWanted - s.own.units
	for _, d := range s.peers {
		if p := q.pendingTransfers[d.account]; p != nil {
			units -= max(0, p.expectedTotalUnits-s.stock.Transferred(d.account, s.own.account))
		} else {
			unaskedPeers = append(unaskedPeers, d)
		}
	}
	return units, unaskedPeers
}

// requestShortfall asks peers for the units that the queued purchases of the stock key still lack. It returns a channel
// that is closed when the caller should check the stock again.
func (r *Manager) requestShortfall(key string, want int64, s stockShares) <-chan struct{} {
	r.sales.fillRecentSales(key, &s, time.Now())
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.getOrCreateQueue(key)
	for d, part := range chooseDonors(q.shortfall(s)) {
		r.startTransfer(q, s, d, TransferRequest{MaxUnits: max(d.surplusUnits(s.own, want), 2*q.unitsWanted), Urgent: true, MinUnits: max(part, q.numPurchases)})
	}
	if len(q.pendingTransfers) == 0 {
		rested := make(chan struct{})
		time.AfterFunc(retryDelay, func() { close(rested) })
		return rested
	}
	return q.changed
}

// refillLocalShare requests units of a stock in the background from each peer that would sell out later than this region, so that
// future purchases need not wait.
func (r *Manager) refillLocalShare(key string, want int64, s stockShares) {
	if len(s.peers) == 0 {
		return
	}
	r.sales.fillRecentSales(key, &s, time.Now())
	for _, d := range s.peers {
		if d.sellsOutLaterThan(s.own, want) {
			most := d.surplusUnits(s.own, want)
			r.mu.Lock()
			q := r.getOrCreateQueue(key)
			r.startTransfer(q, s, d, TransferRequest{MaxUnits: most})
			r.dropQueueIfIdle(q)
			r.mu.Unlock()
			s.own.units += min(most, d.units/2)
		}
	}
}

// startTransfer sends request to donor in the background, unless a request for this stock is already pending there or
// maxPendingRequests is reached. The caller must hold mu.
func (r *Manager) startTransfer(q *purchaseQueue, s stockShares, donor stockShare, request TransferRequest) {
	if _, asked := q.pendingTransfers[donor.account]; asked || r.numPendingTransfers == maxPendingRequests {
		return
	}
	request.Key, request.RecipientAccount, request.UnitsAlreadyReceived = q.key, s.own.account, s.stock.Transferred(donor.account, s.own.account)
	p := &pendingTransfer{expectedTotalUnits: request.UnitsAlreadyReceived + min(donor.units, max(request.MinUnits, min(request.MaxUnits, donor.units/2)))}
	q.pendingTransfers[donor.account] = p
	r.numPendingTransfers++
	go func() {
		outcome := r.requestTransfer(p, donor.account, request)
		if r.transferRequestsTotal.WithLabelValues(donor.account.Region, outcome).Inc(); outcome != "given" {
			r.mu.Lock()
			p.expectedTotalUnits = 0
			q.wakeWaiters() // lets the waiting purchases ask other regions during the retry delay
			r.mu.Unlock()
			time.Sleep(retryDelay)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.numPendingTransfers--
		delete(q.pendingTransfers, donor.account)
		q.wakeWaiters()
		r.dropQueueIfIdle(q)
	}()
}

// requestTransfer asks the donor region for units, and waits until the transfer has replicated to this region. It
// returns the outcome as a metric label. It does not use a client's context, because all waiting purchases of the stock
// depend on the transfer.
func (r *Manager) requestTransfer(p *pendingTransfer, donor crdt.Origin, request TransferRequest) (outcome string) {
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	var response TransferResponse
	if r.CallRegion(ctx, donor.Region, "/give", 0, request, &response) != nil {
		return "failed"
	}
	r.mu.Lock()
	p.maxTotalUnits = response.MaxTotalUnits
	r.mu.Unlock()
	switch {
	case r.Positions.WaitApplied(ctx, response.Position.Vector()) != nil:
		return "failed"
	case response.Transferred:
		return "given"
	}
	return "empty"
}
