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

// operator does faults to the parts of a world, and what has to follow them. A region whose database and stream are both behind
// its sales may give no sign of that (I18). So the shop is closed until the region has had a sign, or the operator has frozen its
// stock. A restore of the database alone gets no help.
type operator struct {
	*stack.Stack
	shop             *shop
	due              chan string // the regions to freeze
	saved            map[string]bool
	restored, harmed map[string]bool // the regions whose database, and whose stream, was replaced since they were saved
	backup           backup          // the last one, in a world of one region
	found            error           // the first promise that a restore has broken
}

func newOperator(parts *stack.Stack, s *shop) *operator {
	return &operator{Stack: parts, shop: s, due: make(chan string, len(s.plan.steps)), saved: map[string]bool{}, restored: map[string]bool{}, harmed: map[string]bool{}}
}

// Save is that of chaos.Machine, as are Restore and Harm.
func (o *operator) Save(ctx context.Context, region string) error {
	var b backup
	if o.shop.plan.load.alone {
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
	if o.shop.plan.load.alone && !machine {
		return o.restoreAlone(ctx, region)
	}
	return o.Stack.Restore(ctx, region, machine)
}

func (o *operator) Harm(ctx context.Context, region string, how chaos.Harm) error {
	if o.harmed[region] = true; o.restored[region] {
		defer o.closeShop(region)()
	}
	return o.Stack.Harm(ctx, region, how)
}

// Destroy is that of chaos.Processes.
func (o *operator) Destroy(ctx context.Context, region string) error {
	o.harmed[region] = true
	return o.Stack.Destroy(ctx, region)
}

// closeShop stops the buyers before a fault, and returns what follows the fault.
func (o *operator) closeShop(region string) (after func()) {
	o.shop.closed.Add(1)
	return func() { o.due <- region }
}

// work freezes the regions that are due, until ctx ends.
func (o *operator) work(ctx context.Context) {
	var freezing sync.WaitGroup
	defer freezing.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case region := <-o.due:
			freezing.Go(func() {
				if pending, sign := o.watch(ctx, region); !sign {
					o.excuse(pending, region)
					o.freeze(ctx, region)
				}
				o.shop.closed.Add(-1)
			})
		}
	}
}

// watch returns when a region serves again, with the stocks of the takes that were under way just before. Sign is that the region
// got later entries of its own log before it served. Then it knew that its database was old, and has to freeze its stock by itself.
func (o *operator) watch(ctx context.Context, name string) (pending []*account, sign bool) {
	var first region.Status
	pending = o.shop.taking()
	for unready := time.Now(); chaos.Wait(ctx, 20*time.Millisecond) == nil; {
		var now region.Status
		taking, asked := o.shop.taking(), time.Now()
		if err := o.shop.regions[name].Get("/status", &now); err == nil && now.Ready {
			stored, _ := crdt.ParseVector(now.Stored) // none is no sign
			later := first.Epoch > 0 && now.Epoch != first.Epoch && stored[crdt.Origin{Region: name, Epoch: first.Epoch}] > first.Head.Seq
			return pending, later && time.Since(unready) < justBefore
		}
		if pending, unready = taking, asked; first.Epoch == 0 {
			first = now
		}
	}
	return nil, false
}

// justBefore is too short for a region to serve alone, meet a peer, and fetch entries.
const justBefore = 250 * time.Millisecond

// excuse notes stocks whose takes may get pieces that the region has sold. The fault could not wait for them, as it has its time.
func (o *operator) excuse(pending []*account, region string) {
	for _, a := range pending {
		o.shop.log.Printf("%s is excused: a take was under way when %s came back", a.Key, region)
		a.MayOversell.Store(true)
	}
}

// freeze takes its time, so that the other loads meet a region as it has come back.
func (o *operator) freeze(ctx context.Context, region string) {
	for wait := rand.N(4 * time.Second); chaos.Wait(ctx, wait) == nil; wait = 300 * time.Millisecond {
		if o.shop.ask(region, request.Freeze(region)).fate == audit.Durable {
			return
		}
	}
}

// enter notes that an errand is under way, unless the shop is closed.
func (s *shop) enter(e *errand) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed.Load() > 0 {
		return false
	}
	s.pending[e] = true
	return true
}

func (s *shop) leave(e *errand) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, e)
}

// taking returns the stocks of the takes that are under way.
func (s *shop) taking() (stocks []*account) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for e := range s.pending {
		for _, l := range e.lines {
			if l.verb == "take" {
				stocks = append(stocks, l.account)
			}
		}
	}
	return stocks
}
