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

// operator injects faults, and performs the manual steps that a human operator must take after them.
//
// If a region's database and stream are both rolled back, the region may not notice, and could sell the same stock
// units again (I18). Buyers are therefore paused until the region has detected the rollback, or the operator has frozen
// its stock. If only the database is restored, the region must cope by itself.
type operator struct {
	*stack.Stack
	shop             *shop
	toFreeze         chan string // restored regions whose stock may have to be frozen (taken off sale)
	saved            map[string]bool
	restored, harmed map[string]bool // by region: whether its database was restored, and whether its stream was damaged, since its last backup
	backup           backupStatus    // the region's status before and after its latest backup; set only in a single-region cluster
	violation        error           // the first violation of a guarantee that was detected after a restore
}

func newOperator(parts *stack.Stack, s *shop) *operator {
	return &operator{Stack: parts, shop: s, toFreeze: make(chan string, len(s.plan.steps)), saved: map[string]bool{}, restored: map[string]bool{}, harmed: map[string]bool{}}
}

// SaveDisks backs up region, and records that the backup exists. Like Restore and DamageStream, it implements
// chaos.LocalProcesses.
func (o *operator) SaveDisks(ctx context.Context, region string) error {
	var b backupStatus
	if o.shop.plan.load.singleRegion {
		b.before = o.status(region)
	}
	err := o.Stack.SaveDisks(ctx, region)
	if err == nil && b.before.Ready {
		b.after = o.status(region)
	}
	o.backup = b
	if err == nil {
		o.saved[region], o.restored[region], o.harmed[region] = true, false, false
	}
	return err
}

func (o *operator) RestoreDisks(ctx context.Context, region string, machine bool) error {
	if o.restored[region] = o.saved[region]; o.saved[region] && (machine || o.harmed[region]) {
		defer o.closeShop(region)()
	}
	if o.shop.plan.load.singleRegion && !machine {
		return o.restoreSingleRegion(ctx, region)
	}
	return o.Stack.RestoreDisks(ctx, region, machine)
}

func (o *operator) DamageStream(ctx context.Context, region string, how chaos.StreamDamage) error {
	if o.harmed[region] = true; o.restored[region] {
		defer o.closeShop(region)()
	}
	return o.Stack.DamageStream(ctx, region, how)
}

// Destroy implements chaos.Processes.
func (o *operator) Destroy(ctx context.Context, region string) error {
	o.harmed[region] = true
	return o.Stack.Destroy(ctx, region)
}

// closeShop pauses all buyers before a fault that rolls region back. The caller must call the returned function after
// the fault. That function hands the region to runFreezes, which resumes the buyers when selling is safe.
func (o *operator) closeShop(region string) (after func()) {
	o.shop.closures.Add(1)
	return func() { o.toFreeze <- region }
}

// runFreezes processes the queue of restored regions until ctx ends. If a region has not detected its rollback,
// runFreezes freezes its stock, so that no unit is sold twice. It then lets the buyers resume.
func (o *operator) runFreezes(ctx context.Context) {
	var freezing sync.WaitGroup
	defer freezing.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case region := <-o.toFreeze:
			freezing.Go(func() {
				if pending, sign := o.awaitRestored(ctx, region); !sign {
					o.permitOversale(pending, region)
					o.freeze(ctx, region)
				}
				o.shop.closures.Add(-1)
			})
		}
	}
}

// awaitRestored waits until the named region serves again. It returns the stocks that had purchases in flight just
// before that.
//
// The boolean result reports whether the region detected its rollback, which shows in its fetching lost entries of its
// own log before it serves. Such a region must take its stock off sale without the operator's help.
func (o *operator) awaitRestored(ctx context.Context, name string) (pending []*shopStock, sign bool) {
	var first region.Status
	pending = o.shop.stocksBeingTaken()
	for unready := time.Now(); chaos.Sleep(ctx, 20*time.Millisecond) == nil; {
		var now region.Status
		taking, asked := o.shop.stocksBeingTaken(), time.Now()
		if err := o.shop.regions[name].Get("/status", &now); err == nil && now.Ready {
			stored, _ := crdt.ParseVector(now.StoredVector) // an unparsable vector is treated as "rollback not detected"
			later := first.Epoch > 0 && now.Epoch != first.Epoch && stored[crdt.Origin{Region: name, Epoch: first.Epoch}] > first.Head.Seq
			return pending, later && time.Since(unready) < detectionWindow
		}
		if pending, unready = taking, asked; first.Epoch == 0 {
			first = now
		}
	}
	return nil, false
}

// detectionWindow limits the time between the last poll that finds a restored region unready and the first that finds
// it ready. The region cannot start serving, reach a peer and fetch log entries that quickly. Any recovered entries
// were therefore fetched before it served.
const detectionWindow = 250 * time.Millisecond

// permitOversale exempts the stocks in pending from the check against overselling. They had purchases in flight when
// region came back from a restore, and those may get units that were already sold. The restore runs at a fixed time, so
// it could not wait for them.
func (o *operator) permitOversale(pending []*shopStock, region string) {
	for _, a := range pending {
		o.shop.log.Printf("%s may be oversold: a take was under way when %s came back", a.Key, region)
		a.MayOversell.Store(true)
	}
}

// freeze takes the stock units of region off sale, retrying until that succeeds. It first waits a random time, so that
// other clients use the region in its restored state.
func (o *operator) freeze(ctx context.Context, region string) {
	for wait := rand.N(4 * time.Second); chaos.Sleep(ctx, wait) == nil; wait = 300 * time.Millisecond {
		if o.shop.sendOnce(region, request.FreezeStock(region)).outcome == audit.Durable {
			return
		}
	}
}

// beginRequest records that the request e is in flight. It returns false, and records nothing, while buyers are paused.
func (s *shop) beginRequest(e *stockRequest) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closures.Load() > 0 {
		return false
	}
	s.pending[e] = true
	return true
}

func (s *shop) endRequest(e *stockRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, e)
}

// stocksBeingTaken returns the stocks for which a purchase request (take) is in flight.
func (s *shop) stocksBeingTaken() (stocks []*shopStock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for e := range s.pending {
		for _, l := range e.lines {
			if l.verb == "take" {
				stocks = append(stocks, l.shopStock)
			}
		}
	}
	return stocks
}
