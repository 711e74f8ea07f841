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

// maxBuyers limits the flag -buyers. More buyers leave more writes of unknown outcome, which weakens the final check.
const maxBuyers = 16

// stockWorkload simulates a shop during a run. It holds the stocks (bounded counters) on sale, and the state that the buying
// clients share.
type stockWorkload struct {
	plan                    faultPlan
	log                     *log.Logger
	regions                 map[string]*client.Client // one client per region; not shared with World.Regions, whose clients a membership change may close
	stocks                  []*shopStock
	activeBuyerPauses       atomic.Int32           // the number of restored regions that could still oversell; buyers pause while it is positive
	firstUnexpectedResponse atomic.Pointer[string] // the first error response that injected faults cannot have caused

	mu               sync.Mutex
	requestsInFlight map[*stockRequest]bool
}

// shopStock is one stock (bounded counter) on sale, with the totals that clients have added and bought.
type shopStock struct {
	audit.StockChecker
	maxRestock int64 // the largest number of units that one write adds
}

// newStockWorkload creates a workload with four stocks (bounded counters) of different sizes. One is sold out most of the time,
// two run out often, and the largest always has units in every region.
func newStockWorkload(w *experiment.World, p faultPlan, folder string) (s *stockWorkload, end func(), err error) {
	file, err := os.Create(filepath.Join(folder, "stock.log"))
	if err != nil {
		return nil, nil, err
	}
	s = &stockWorkload{
		plan: p, log: log.New(file, "", log.Lmicroseconds|log.LUTC), regions: map[string]*client.Client{},
		requestsInFlight: map[*stockRequest]bool{},
	}
	for _, lot := range []int64{4, 30, 150, 2000} {
		s.stocks = append(s.stocks, &shopStock{StockChecker: audit.StockChecker{Key: fmt.Sprintf("nemesis-lot-%d", lot)}, maxRestock: lot})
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

// runWithBuyers runs buying clients while injectFaults runs, and then checks that no unit was oversold or lost.
func (o *runResult) runWithBuyers(ctx context.Context, w *experiment.World, op *simulatedOperator, injectFaults func() error) error {
	s, regions := op.stockWorkload, w.Topology.RegionNames()
	if s.plan.load.buyersPerRegion == 0 {
		return injectFaults()
	}
	var worker, buyers sync.WaitGroup
	defer worker.Wait()
	ctx, end := context.WithCancel(ctx)
	defer end()
	worker.Go(func() { op.freezeStockAfterRestores(ctx) })
	buying, stop := context.WithCancel(ctx)
	for i := range s.plan.load.buyersPerRegion * len(regions) {
		r := rand.New(rand.NewPCG(s.plan.load.seed, 1<<32+uint64(i)))
		buyers.Go(func() { s.runBuyer(buying, regions[i%len(regions)], r) })
	}
	err := injectFaults()
	stop()
	if buyers.Wait(); err != nil {
		return err
	}
	return o.checkStocks(ctx, w, s)
}

// runBuyer keeps buying units in one region until ctx ends. Each purchase is from one stock, or atomically from two. When it
// finds a stock empty, it sometimes refills it.
func (s *stockWorkload) runBuyer(ctx context.Context, at string, r *rand.Rand) {
	for chaos.Sleep(ctx, time.Duration(r.Int64N(int64(300*time.Millisecond)))) == nil {
		e := &stockRequest{region: at, ackMode: []string{"local", "local", s.plan.load.ackMode}[r.IntN(3)]}
		for _, i := range r.Perm(len(s.stocks))[:1+r.IntN(4)/3] {
			e.operations = append(e.operations, stockOperation{s.stocks[i], "take", 1 + r.Int64N(3)})
		}
		result := s.send(ctx, e)
		if first := e.operations[0]; len(e.operations) == 1 && result.tooFewUnits && result.UnsoldUnits-result.FrozenUnits < first.units && r.IntN(2) == 0 {
			add := stockOperation{first.shopStock, "add", first.maxRestock/2 + r.Int64N(first.maxRestock/2)}
			s.send(ctx, &stockRequest{region: at, ackMode: s.plan.load.ackMode, operations: []stockOperation{add}})
		}
	}
}
