package nemesis

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
)

// simulatedOperator injects faults, and performs the manual steps that a human operator must take after them.
//
// If a region's database and stream are both rolled back, the region may not notice, and could sell the same stock
// units again (I18). Buyers are therefore paused until the region has detected the rollback, or the operator has frozen
// its stock. If only the database is restored, the region must cope by itself.
type simulatedOperator struct {
	*stack.Stack
	stockWorkload                   *stockWorkload
	restoredRegions                 chan string // restored regions whose stock may have to be frozen (taken off sale)
	hasBackup                       map[string]bool
	databaseRestored, streamDamaged map[string]bool    // the regions that have had each fault since their last backup
	statusAroundLastBackup          statusAroundBackup // the region's status before and after its latest backup; set only in a single-region cluster
	violation                       error              // the first violation of a guarantee that was detected after a restore
}

func newOperator(cluster *stack.Stack, s *stockWorkload) *simulatedOperator {
	return &simulatedOperator{Stack: cluster, stockWorkload: s, restoredRegions: make(chan string, len(s.plan.steps)), hasBackup: map[string]bool{}, databaseRestored: map[string]bool{}, streamDamaged: map[string]bool{}}
}

// SaveDisks backs up region, and records that the backup exists.
func (o *simulatedOperator) SaveDisks(ctx context.Context, region string) error {
	var b statusAroundBackup
	if o.stockWorkload.plan.load.singleRegion {
		b.before = o.statusIfReady(region)
	}
	err := o.Stack.SaveDisks(ctx, region)
	if err == nil && b.before.Ready {
		b.after = o.statusIfReady(region)
	}
	o.statusAroundLastBackup = b
	if err == nil {
		o.hasBackup[region], o.databaseRestored[region], o.streamDamaged[region] = true, false, false
	}
	return err
}

func (o *simulatedOperator) RestoreDisks(ctx context.Context, region string, wholeMachine bool) error {
	if o.databaseRestored[region] = o.hasBackup[region]; o.hasBackup[region] && (wholeMachine || o.streamDamaged[region]) {
		defer o.pauseBuyers(region)()
	}
	if o.stockWorkload.plan.load.singleRegion && !wholeMachine {
		return o.restoreSingleRegion(ctx, region)
	}
	return o.Stack.RestoreDisks(ctx, region, wholeMachine)
}

func (o *simulatedOperator) DamageStream(ctx context.Context, region string, how chaos.StreamDamage) error {
	if o.streamDamaged[region] = true; o.databaseRestored[region] {
		defer o.pauseBuyers(region)()
	}
	return o.Stack.DamageStream(ctx, region, how)
}

// Destroy deletes the region's disks, and records that its stream was lost.
func (o *simulatedOperator) Destroy(ctx context.Context, region string) error {
	o.streamDamaged[region] = true
	return o.Stack.Destroy(ctx, region)
}

// pauseBuyers pauses all buying clients before region is rolled back. Call afterFault after the rollback. The clients
// then resume as soon as no unit can be sold twice.
func (o *simulatedOperator) pauseBuyers(region string) (afterFault func()) {
	o.stockWorkload.activeBuyerPauses.Add(1)
	return func() { o.restoredRegions <- region }
}

// freezeStockAfterRestores handles restored regions until ctx ends. If a region has not noticed its rollback, its stock
// is taken off sale so that no unit is sold twice. The buying clients then resume.
func (o *simulatedOperator) freezeStockAfterRestores(ctx context.Context) {
	var freezing sync.WaitGroup
	defer freezing.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case region := <-o.restoredRegions:
			freezing.Go(func() {
				if pending, sign := o.awaitRestored(ctx, region); !sign {
					o.exemptFromOversellCheck(pending, region)
					o.freezeStock(ctx, region)
				}
				o.stockWorkload.activeBuyerPauses.Add(-1)
			})
		}
	}
}

// awaitRestored waits until the restored region serves again, and returns the stocks with purchases in flight at that
// time. rollbackDetected is true if the region fetched its lost log entries before it began to serve.
func (o *simulatedOperator) awaitRestored(ctx context.Context, name string) (pending []*shopStock, rollbackDetected bool) {
	var first region.Status
	pending = o.stockWorkload.stocksWithPendingPurchases()
	for unready := time.Now(); chaos.Sleep(ctx, 20*time.Millisecond) == nil; {
		var now region.Status
		taking, asked := o.stockWorkload.stocksWithPendingPurchases(), time.Now()
		if err := o.stockWorkload.regions[name].Get("/status", &now); err == nil && now.Ready {
			stored, _ := crdt.ParseVector(now.StoredVector) // an unparsable vector is treated as "rollback not detected"
			later := first.Epoch > 0 && now.Epoch != first.Epoch && stored[crdt.Origin{Region: name, Epoch: first.Epoch}] > first.Head.Seq
			return pending, later && time.Since(unready) < maxReadinessPollGap
		}
		if pending, unready = taking, asked; first.Epoch == 0 {
			first = now
		}
	}
	return nil, false
}

// maxReadinessPollGap is too short for a restored region to start serving and then fetch lost log entries. If two polls
// this close see it go from unready to ready, it must have fetched any recovered entries before serving.
const maxReadinessPollGap = 250 * time.Millisecond

// exemptFromOversellCheck allows the given stocks to be oversold. Their purchases were in flight when region was
// restored from a backup, so the region may have sold the same units twice.
func (o *simulatedOperator) exemptFromOversellCheck(pending []*shopStock, region string) {
	for _, a := range pending {
		o.stockWorkload.log.Printf("%s may be oversold: a take was under way when %s came back", a.Key, region)
		a.MayOversell.Store(true)
	}
}

// freezeStock takes the stock units of region off sale, retrying until that succeeds. It first waits a random time, so that
// other clients use the region in its restored state.
func (o *simulatedOperator) freezeStock(ctx context.Context, region string) {
	for wait := rand.N(4 * time.Second); chaos.Sleep(ctx, wait) == nil; wait = 300 * time.Millisecond {
		if o.stockWorkload.sendOnce(region, request.FreezeStock(region)).outcome == audit.Durable {
			return
		}
	}
}

// beginRequest records that the request e is in flight. It returns false, and records nothing, while buyers are paused.
func (s *stockWorkload) beginRequest(e *stockRequest) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.activeBuyerPauses.Load() > 0 {
		return false
	}
	s.requestsInFlight[e] = true
	return true
}

func (s *stockWorkload) endRequest(e *stockRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.requestsInFlight, e)
}

// stocksWithPendingPurchases returns the stocks for which a purchase request (take) is in flight.
func (s *stockWorkload) stocksWithPendingPurchases() (stocks []*shopStock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for e := range s.requestsInFlight {
		for _, l := range e.operations {
			if l.verb == "take" {
				stocks = append(stocks, l.shopStock)
			}
		}
	}
	return stocks
}
