package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// salesTotals counts the stock units that were sold, frozen (taken off sale after a data loss), and put back on sale.
type salesTotals struct {
	UnitsSold               int64 `json:"sold,omitempty"` // units sold during the faults
	UnitsFrozen             int64 `json:"frozen,omitempty"`
	UnitsUnfrozen           int64 `json:"released,omitempty"`
	StocksAllowedToOversell int64 `json:"excused,omitempty"` // the number of stocks exempt from the overselling check, because a purchase overlapped a restore
}

func (s *salesTotals) add(t salesTotals) {
	*s = salesTotals{s.UnitsSold + t.UnitsSold, s.UnitsFrozen + t.UnitsFrozen, s.UnitsUnfrozen + t.UnitsUnfrozen, s.StocksAllowedToOversell + t.StocksAllowedToOversell}
}

func (s salesTotals) String() string {
	text := fmt.Sprintf("%d units sold", s.UnitsSold)
	if s.UnitsFrozen > 0 {
		text += fmt.Sprintf(", %d frozen, %d released", s.UnitsFrozen, s.UnitsUnfrozen)
	}
	if s.StocksAllowedToOversell > 0 {
		text += fmt.Sprintf(", %d stocks permitted to oversell", s.StocksAllowedToOversell)
	}
	return text
}

// checkStocks checks that no stock (bounded counter) was oversold or lost units. It runs after all faults are repaired.
func (o *runResult) checkStocks(ctx context.Context, w *experiment.World, s *stockWorkload) error {
	err := awaitOrReportViolation(ctx, "a region freezes its stock", func() (string, error) {
		if s.activeBuyerPauses.Load() > 0 {
			return "POST /freeze has not succeeded", nil
		}
		return "", nil
	})
	if err == nil {
		sold := make([]salesTotals, len(s.stocks))
		var stocks errgroup.Group
		for i, a := range s.stocks {
			stocks.Go(func() error { return (&stockCheck{s, a, w}).run(ctx, &sold[i]) })
		}
		err = stocks.Wait()
		for _, one := range sold {
			o.sales.add(one)
		}
	}
	if odd := s.firstUnexpectedResponse.Load(); odd != nil {
		return o.recordViolation("a write to a stock gets a response that faults explain", *odd)
	}
	return o.recordIfViolation(err)
}

// awaitOrReportViolation polls check until it returns "". A timeout violates the named guarantee.
func awaitOrReportViolation(ctx context.Context, guarantee string, check func() (waitingFor string, err error)) error {
	var waitingFor string
	err := experiment.PollUntil(ctx, recoveryTimeout, 50*time.Millisecond, func() (_ bool, err error) {
		waitingFor, err = check()
		return waitingFor == "", err
	})
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return audit.GuaranteeViolationf(guarantee, "%s", waitingFor)
	}
	return err
}

// stockCheck checks the final balance of one stock (bounded counter) against the clients' writes.
type stockCheck struct {
	workload *stockWorkload
	*shopStock
	world *experiment.World
}

// run checks the stock's remaining units against the recorded writes. It then puts units that were frozen after a data
// loss back on sale, sells all units, and checks the balance again.
func (t *stockCheck) run(ctx context.Context, sum *salesTotals) error {
	l, err := t.awaitConvergedStockLevel(ctx)
	if err := cmp.Or(err, t.CheckBalance(l.StockLevel), t.CheckFrozenUnits(l, t.workload.plan.mayFreezeStock)); err != nil {
		return err
	}
	*sum = salesTotals{UnitsSold: t.Taken.Acknowledged(), UnitsFrozen: l.FrozenUnits, UnitsUnfrozen: t.ReleasableUnits(l.StockLevel)}
	if t.MayOversell.Load() {
		sum.StocksAllowedToOversell = 1
	}
	onSale := l.UnsoldUnits - l.FrozenUnits + sum.UnitsUnfrozen
	if l.FrozenUnits > 0 {
		if err := t.releaseFrozenUnits(ctx, sum.UnitsUnfrozen, onSale); err != nil {
			return err
		}
	}
	sold, err := t.sellOut(ctx)
	if err != nil {
		return err
	}
	l, err = t.awaitConvergedStockLevel(ctx)
	t.MayLoseUnits = true // unfreezing may have written off units that could not be accounted for
	return cmp.Or(err, audit.CheckSoldOut(t.Key, onSale, sold, l.UnsoldUnits), t.CheckBalance(l.StockLevel))
}

// awaitConvergedStockLevel waits until all regions report the same numbers of remaining and frozen units for the stock, and returns
// those numbers.
func (t *stockCheck) awaitConvergedStockLevel(ctx context.Context) (l audit.StockLevel, err error) {
	err = awaitOrReportViolation(ctx, "all regions agree on a stock", func() (string, error) {
		if _, err := t.world.AwaitReplication(ctx); err != nil {
			return "", err
		}
		said := map[string][]string{}
		for name, c := range t.world.Regions {
			l = audit.StockLevel{}
			if err := c.Get(request.Read(region.Stock.String(), t.Key).Path, &l); err != nil {
				return fmt.Sprintf("%s: %v", name, err), nil
			}
			text := fmt.Sprintf("%d left, %d frozen %v", l.UnsoldUnits, l.FrozenUnits, l.FrozenByRegion)
			said[text] = append(said[text], name)
		}
		t.workload.log.Printf("%s: %v", t.Key, said)
		if len(said) > 1 {
			return fmt.Sprintf("%s: %v", t.Key, said), nil
		}
		return "", nil
	})
	return l, err
}

// mayFreezeStock reports whether the plan may cause the stock units of region to be frozen (taken off sale). That happens if
// the region's disks are destroyed or restored, its stream is damaged, or it is removed.
func (p faultPlan) mayFreezeStock(region string) bool {
	return p.regionsLosingDisks()[region] || slices.ContainsFunc(p.steps, func(s planStep) bool {
		return strings.HasPrefix(s.command, "harm "+region+" ") || s.command == "harm "+region || s.command == membershipCommandPrefix+"remove "+region
	})
}

// releaseFrozenUnits puts unitsToRelease frozen units back on sale and writes off the rest. It then checks that the
// stock has exactly wantOnSale units.
func (t *stockCheck) releaseFrozenUnits(ctx context.Context, unitsToRelease, wantOnSale int64) error {
	at := slices.Min(slices.Collect(maps.Keys(t.world.Regions)))
	r := request.ReleaseFrozenStock(t.Key, unitsToRelease)
	r.IdempotencyKey = "release-" + t.Key
	err := awaitOrReportViolation(ctx, "frozen stock can be released", func() (string, error) {
		if t.workload.sendOnce(at, r).outcome != audit.Durable && t.workload.firstUnexpectedResponse.Load() == nil {
			return at + " does not release " + t.Key, nil
		}
		return "", nil
	})
	if err != nil {
		return err
	}
	l, err := t.awaitConvergedStockLevel(ctx)
	return cmp.Or(err, t.CheckLevelAfterRelease(l.StockLevel, wantOnSale))
}

// sellOut buys units in all regions concurrently until each region reports the stock as sold out. It returns the number
// of units bought.
func (t *stockCheck) sellOut(ctx context.Context) (sold audit.UnitsByOutcome, err error) {
	before := t.Taken
	var regions errgroup.Group
	for at := range t.world.Regions {
		regions.Go(func() error {
			var result stockResponse
			return awaitOrReportViolation(ctx, "what is on sale can be sold", func() (string, error) {
				by := max(1, result.LocalUnits)
				result = t.workload.send(ctx, &stockRequest{region: at, ackMode: "local", operations: []stockOperation{{t.shopStock, "take", by}}})
				if result.soldOut && result.UnsoldUnits == 0 {
					return "", nil
				}
				return fmt.Sprintf("%s: %s has %d of %d left", t.Key, at, result.LocalUnits, result.UnsoldUnits), nil
			})
		})
	}
	err = regions.Wait()
	for f := range sold {
		sold[f] = t.Taken[f] - before[f]
	}
	return sold, err
}
