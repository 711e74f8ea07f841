package nemesis

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/experiment"
)

// maxBuyers bounds -buyers. Each buyer may leave a write of unknown outcome, which widens the range that the checker
// must accept.
const maxBuyers = 16

// shop simulates a shop during a run. It holds the stocks (bounded counters) on sale, and the state that the buying
// clients share.
type shop struct {
	plan       plan
	log        *log.Logger
	regions    map[string]*client.Client // one client per region; not shared with World.Regions, whose clients a membership change may close
	stocks     []*shopStock
	closures   atomic.Int32           // the number of restored regions that could still oversell; buyers pause while it is positive
	unexpected atomic.Pointer[string] // the first error response that injected faults cannot have caused

	mu      sync.Mutex
	pending map[*stockRequest]bool
}

// shopStock is one stock (bounded counter) on sale, with the totals that clients have added and bought.
type shopStock struct {
	audit.Stock
	maxRestock int64 // the largest number of units that one write adds
}

// openShop creates a workload with four stocks (bounded counters) of different sizes. One is sold out most of the time,
// two run out often, and the largest always has units in every region.
func openShop(w *experiment.World, p plan, folder string) (s *shop, end func(), err error) {
	file, err := os.Create(filepath.Join(folder, "stock.log"))
	if err != nil {
		return nil, nil, err
	}
	s = &shop{
		plan: p, log: log.New(file, "", log.Lmicroseconds|log.LUTC), regions: map[string]*client.Client{},
		pending: map[*stockRequest]bool{},
	}
	for _, lot := range []int64{4, 30, 150, 2000} {
		s.stocks = append(s.stocks, &shopStock{Stock: audit.Stock{Key: fmt.Sprintf("nemesis-lot-%d", lot)}, maxRestock: lot})
	}
	for _, r := range gen.RegionEndpoints(w.Topology) {
		if s.regions[r.Name], err = r.Client(clientTimeout); err != nil {
			return nil, nil, errors.Join(err, file.Close())
		}
	}
	return s, func() {
		for _, c := range s.regions {
			c.Close()
		}
		file.Close()
	}, nil
}

// runWithBuyers runs buying clients in every region while the callback play injects the faults. It then checks that no
// stock unit was oversold or lost.
func (o *outcome) runWithBuyers(ctx context.Context, w *experiment.World, op *operator, play func() error) error {
	s, regions := op.shop, w.Topology.RegionNames()
	if s.plan.load.buyers == 0 {
		return play()
	}
	var worker, buyers sync.WaitGroup
	defer worker.Wait()
	ctx, end := context.WithCancel(ctx)
	defer end()
	worker.Go(func() { op.runFreezes(ctx) })
	buying, stop := context.WithCancel(ctx)
	for i := range s.plan.load.buyers * len(regions) {
		r := rand.New(rand.NewPCG(s.plan.load.seed, 1<<32+uint64(i)))
		buyers.Go(func() { s.buy(buying, regions[i%len(regions)], r) })
	}
	err := play()
	stop()
	if buyers.Wait(); err != nil {
		return err
	}
	return o.checkStocks(ctx, w, s)
}

// buy keeps buying units in one region until ctx ends. Each purchase is from one stock, or atomically from two. When it
// finds a stock empty, it sometimes refills it.
func (s *shop) buy(ctx context.Context, at string, r *rand.Rand) {
	for chaos.Sleep(ctx, time.Duration(r.Int64N(int64(300*time.Millisecond)))) == nil {
		e := &stockRequest{region: at, ack: []string{"local", "local", s.plan.load.ack}[r.IntN(3)]}
		for _, i := range r.Perm(len(s.stocks))[:1+r.IntN(4)/3] {
			e.lines = append(e.lines, stockLine{s.stocks[i], "take", 1 + r.Int64N(3)})
		}
		result := s.send(ctx, e)
		if first := e.lines[0]; len(e.lines) == 1 && result.insufficient && result.UnsoldUnits-result.FrozenUnits < first.units && r.IntN(2) == 0 {
			add := stockLine{first.shopStock, "add", first.maxRestock/2 + r.Int64N(first.maxRestock/2)}
			s.send(ctx, &stockRequest{region: at, ack: s.plan.load.ack, lines: []stockLine{add}})
		}
	}
}
