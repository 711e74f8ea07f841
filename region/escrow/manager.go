package escrow

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/region"
)

// Reader reads the committed state of a stock (an inventory counter) from the local database.
type Reader interface {
	Stock(ctx context.Context, key string) (crdt.Stock, error)
}

// Positions provides the regions' escrow accounts, and waits for log entries to be applied. See package position.
type Positions interface {
	EscrowAccounts() region.EscrowAccounts
	WaitApplied(ctx context.Context, v crdt.Vector) error
}

// Dependencies holds the dependencies of a Manager.
type Dependencies struct {
	Reader    Reader
	Positions Positions
	// CallRegion sends a JSON request to another region, and decodes the response into out.
	CallRegion func(ctx context.Context, to, path string, wait time.Duration, in, out any) error
}

// A Manager obtains units of stock from peers for the purchases in this region, and serves the peers' requests for
// units.
type Manager struct {
	Dependencies
	transferWaitSeconds   prometheus.Histogram
	transferRequestsTotal *prometheus.CounterVec

	sales salesHistory

	mu                  sync.Mutex
	queues              map[string]*purchaseQueue // the purchases waiting for units, by stock key
	numPendingTransfers int                       // number of transfer requests in progress, over all stocks
}

// New returns a Manager and registers its metrics. It starts no goroutines.
func New(parts Dependencies, metrics prometheus.Registerer) *Manager {
	return &Manager{
		Dependencies: parts, queues: map[string]*purchaseQueue{},
		transferWaitSeconds: promauto.With(metrics).NewHistogram(prometheus.HistogramOpts{
			Name: "pangea_stock_wait_seconds", Help: "How long requests with takes have waited for transfers of stock from other regions. Those that did not wait are left out.",
			Buckets: prometheus.ExponentialBuckets(0.025, 2, 9),
		}),
		transferRequestsTotal: metric.CounterVec(metrics, "pangea_stock_requests_total",
			"Requests for transfers of stock, by the region that was asked, and by outcome: given, empty or failed.", "peer", "outcome"),
	}
}

// Sell obtains the units of stock for all purchases in an atomic batch of writes, and then calls commit.
//
// Units are not reserved, so a concurrent purchase may use them first. Sell therefore retries until deadline while
// commit returns a *region.ShortageError that peers can cover.
//
// commit should not wait for peer acknowledgements, because peers' requests for units may be declined while it runs.
func (r *Manager) Sell(ctx context.Context, writes []region.Write, deadline time.Time, commit func() error) error {
	needed := unitsNeeded(writes)
	if len(needed) == 0 {
		return commit()
	}
	for waited := time.Duration(0); ; {
		var err error
		took, queueFull := r.acquireUnitsAndCommit(ctx, needed, deadline, func() { err = commit() })
		waited += took
		if len(writes) > 1 {
			r.restateShortageForWholeBatch(ctx, err, needed)
		}
		if queueFull || !r.shouldRetry(ctx, err, deadline) {
			r.recordWaitTimeAndStartRefills(ctx, needed, waited)
			return err
		}
	}
}

// SellEach is like Sell for writes that succeed or fail independently. It retries only the purchases that failed for
// lack of units.
func (r *Manager) SellEach(ctx context.Context, writes []region.Write, deadline time.Time,
	commit func(context.Context, []region.Write) ([]region.Result, []error),
) (results []region.Result, errs []error) {
	needed := r.withUnitsToWriteOff(ctx, writes, r.unitsOfSatisfiablePurchases(ctx, writes))
	waited, queueFull := r.acquireUnitsAndCommit(ctx, needed, deadline, func() { results, errs = commit(ctx, writes) })
	r.recordWaitTimeAndStartRefills(ctx, needed, waited)
	var again []region.Write
	var places []int
	for i, err := range errs {
		if !queueFull && writes[i].Op == region.TakeStock && r.shouldRetry(ctx, err, deadline) {
			again, places = append(again, writes[i]), append(places, i)
		}
	}
	if len(again) > 0 {
		later, laterErrs := r.SellEach(ctx, again, deadline, commit)
		for n, i := range places {
			results[i], errs[i] = later[n], laterErrs[n]
		}
	}
	return results, errs
}

// unitsNeeded returns, by stock key, how many units this region must hold to execute the writes in order. Units that
// one write adds are available to later purchases.
func unitsNeeded(writes []region.Write) (needed map[string]int64) {
	if !slices.ContainsFunc(writes, func(w region.Write) bool { return w.Op == region.TakeStock }) {
		return nil
	}
	needed, taken := map[string]int64{}, map[string]int64{}
	for i := range writes {
		switch w := &writes[i]; w.Op {
		case region.AddStock:
			taken[w.Key] -= w.Amount
		case region.TakeStock:
			taken[w.Key] += w.Amount
			needed[w.Key] = max(needed[w.Key], taken[w.Key])
		}
	}
	return needed
}

// unitsOfSatisfiablePurchases returns, by stock key, the total units that the writes purchase. It skips each purchase for which
// the reachable regions have too few units.
func (r *Manager) unitsOfSatisfiablePurchases(ctx context.Context, writes []region.Write) map[string]int64 {
	needed, all := unitsNeeded(writes), map[string]int64{}
	for key := range needed {
		needed[key], all[key] = 0, r.readShares(ctx, key).totalUnits
	}
	for i := range writes {
		if w := &writes[i]; w.Op == region.TakeStock && needed[w.Key]+w.Amount <= all[w.Key] {
			needed[w.Key] += w.Amount
		}
	}
	return needed
}

// withUnitsToWriteOff adds to needed, which may be nil, the units that this region must hold to set stocks to lower values.
func (r *Manager) withUnitsToWriteOff(ctx context.Context, writes []region.Write, needed map[string]int64) map[string]int64 {
	all := map[string]int64{}
	maps.Copy(all, needed)
	for i := range writes {
		if w := &writes[i]; w.Op == region.SetStock {
			level := r.Positions.EscrowAccounts().StockLevel(r.readShares(ctx, w.Key).stock.Units())
			if excess := level.UnsoldUnits - w.Amount; excess > all[w.Key] {
				all[w.Key] = excess
			}
		}
	}
	return all
}

// restateShortageForWholeBatch updates a *region.ShortageError in err to state how many units the whole atomic batch needs. The
// original numbers assume that the batch's earlier writes took effect, but a refused batch writes nothing.
func (r *Manager) restateShortageForWholeBatch(ctx context.Context, err error, needed map[string]int64) {
	if short, ok := errors.AsType[*region.ShortageError](err); ok {
		if stock, err := r.Reader.Stock(ctx, short.Key); err == nil {
			*short = *r.Positions.EscrowAccounts().NewShortageError(short.Key, needed[short.Key], stock.Units())
		}
	}
}

// acquireUnitsAndCommit waits until this region holds the needed units of each stock, or cannot get them by deadline, and
// then calls commit. It returns the time spent waiting, and whether it skipped a stock whose queue was full.
//
// The purchases remain queued until commit returns, so that the units are not transferred away again before they are
// sold.
func (r *Manager) acquireUnitsAndCommit(ctx context.Context, needed map[string]int64, deadline time.Time, commit func()) (waited time.Duration, queueFull bool) {
	var joined map[string]int64
	for key, want := range needed {
		switch s := r.readShares(ctx, key); {
		case !s.needsTransfer(want):
		case r.enqueuePurchase(key, want, s):
			defer r.dequeuePurchase(key, want)
			if joined == nil {
				joined = map[string]int64{}
			}
			joined[key] = want
		default:
			queueFull = true
		}
	}
	for len(joined) > 0 && ctx.Err() == nil && time.Now().Before(deadline) {
		var changes []<-chan struct{}
		for key, want := range joined {
			if s := r.readShares(ctx, key); s.needsTransfer(want) {
				changes = append(changes, r.requestShortfall(key, want, s))
			}
		}
		if len(changes) == 0 {
			break
		}
		waited += timedWaitForAll(ctx, changes, deadline)
	}
	commit()
	return waited, queueFull
}

func timedWaitForAll(ctx context.Context, changes []<-chan struct{}, deadline time.Time) time.Duration {
	begun := time.Now()
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for _, changed := range changes {
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return time.Since(begun)
}

// shouldRetry reports whether err is a shortage, deadline has not passed, and this region and its reachable peers
// together have enough units.
func (r *Manager) shouldRetry(ctx context.Context, err error, deadline time.Time) bool {
	short, ok := errors.AsType[*region.ShortageError](err)
	return ok && ctx.Err() == nil && time.Now().Before(deadline) && r.readShares(ctx, short.Key).totalUnits >= short.Requested
}

// recordWaitTimeAndStartRefills records the waiting time, and starts background refills for the stocks that are running low.
func (r *Manager) recordWaitTimeAndStartRefills(ctx context.Context, needed map[string]int64, waited time.Duration) {
	if waited > 0 {
		r.transferWaitSeconds.Observe(waited.Seconds())
	}
	for key, want := range needed {
		r.refillLocalShare(key, max(1, want), r.readShares(ctx, key))
	}
}
