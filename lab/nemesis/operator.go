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

// operator injects faults into a stack and performs the manual steps that must follow them. A region whose database and
// stream are both rolled back may not detect that it lacks sales (I18). The shop is therefore closed until the region
// has detected the rollback or the operator has frozen its stock. A restore of only the database gets no such help.
type operator struct {
	*stack.Stack
	shop             *shop
	toFreeze         chan string // the regions to freeze
	saved            map[string]bool
	restored, harmed map[string]bool // the regions whose database, and whose stream, was replaced since they were saved
	backup           backupStatus    // the status around the latest backup; used only in a world of one region
	violation        error           // the first promise that a restore has broken
}

func newOperator(parts *stack.Stack, s *shop) *operator {
	return &operator{Stack: parts, shop: s, toFreeze: make(chan string, len(s.plan.steps)), saved: map[string]bool{}, restored: map[string]bool{}, harmed: map[string]bool{}}
}

// Save implements chaos.LocalProcesses, as do Restore and DamageStream.
func (o *operator) Save(ctx context.Context, region string) error {
	var b backupStatus
	if o.shop.plan.load.singleRegion {
		b.before = o.status(region)
	}
	err := o.Stack.Save(ctx, region)
	if err == nil && b.before.Ready {
		b.after = o.status(region)
	}
	o.backup = b
	if err == nil {
		o.saved[region], o.restored[region], o.harmed[region] = true, false, false
	}
	return err
}

func (o *operator) Restore(ctx context.Context, region string, machine bool) error {
	if o.restored[region] = o.saved[region]; o.saved[region] && (machine || o.harmed[region]) {
		defer o.closeShop(region)()
	}
	if o.shop.plan.load.singleRegion && !machine {
		return o.restoreSingleRegion(ctx, region)
	}
	return o.Stack.Restore(ctx, region, machine)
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

// closeShop stops the buyers before a fault. The caller must call the returned function after the fault, to queue
// region for freezing.
func (o *operator) closeShop(region string) (after func()) {
	o.shop.closures.Add(1)
	return func() { o.toFreeze <- region }
}

// runFreezes handles the queued regions until ctx ends. It freezes the stock of each region that has not detected its
// rollback, and reopens the shop.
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

// awaitRestored waits until the named region serves again, and returns the stocks that had takes in flight just before.
// The result sign is true if the region fetched later entries of its own log before it served. It has then detected the
// rollback, and must freeze its stock by itself.
func (o *operator) awaitRestored(ctx context.Context, name string) (pending []*shopStock, sign bool) {
	var first region.Status
	pending = o.shop.stocksBeingTaken()
	for unready := time.Now(); chaos.Sleep(ctx, 20*time.Millisecond) == nil; {
		var now region.Status
		taking, asked := o.shop.stocksBeingTaken(), time.Now()
		if err := o.shop.regions[name].Get("/status", &now); err == nil && now.Ready {
			stored, _ := crdt.ParseVector(now.Stored) // an invalid vector counts as no detection
			later := first.Epoch > 0 && now.Epoch != first.Epoch && stored[crdt.Origin{Region: name, Epoch: first.Epoch}] > first.Head.Seq
			return pending, later && time.Since(unready) < detectionWindow
		}
		if pending, unready = taking, asked; first.Epoch == 0 {
			first = now
		}
	}
	return nil, false
}

// detectionWindow is too short for a region to serve in isolation, reach a peer and fetch entries. Entries seen within
// this time of becoming ready were therefore fetched before.
const detectionWindow = 250 * time.Millisecond

// permitOversale marks the stocks in pending, whose in-flight takes may get units that region had already sold. The
// fault has a fixed time and could not wait for those takes.
func (o *operator) permitOversale(pending []*shopStock, region string) {
	for _, a := range pending {
		o.shop.log.Printf("%s may be oversold: a take was under way when %s came back", a.Key, region)
		a.MayOversell.Store(true)
	}
}

// freeze freezes the stock of region after a random delay, so that the other loads first use the region in its restored
// state.
func (o *operator) freeze(ctx context.Context, region string) {
	for wait := rand.N(4 * time.Second); chaos.Sleep(ctx, wait) == nil; wait = 300 * time.Millisecond {
		if o.shop.sendOnce(region, request.Freeze(region)).outcome == audit.Durable {
			return
		}
	}
}

// beginRequest records that e is in flight. It returns false if the shop is closed.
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

// stocksBeingTaken returns the stocks that have takes in flight.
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
