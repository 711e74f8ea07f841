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

// sales counts the units of one or more stocks that were sold, frozen and released.
type sales struct {
	Sold        int64 `json:"sold,omitempty"` // units sold during the faults
	Frozen      int64 `json:"frozen,omitempty"`
	Released    int64 `json:"released,omitempty"`
	MayOversell int64 `json:"excused,omitempty"` // the number of stocks for which overselling was a permitted anomaly
}

func (s *sales) add(t sales) {
	*s = sales{s.Sold + t.Sold, s.Frozen + t.Frozen, s.Released + t.Released, s.MayOversell + t.MayOversell}
}

func (s sales) String() string {
	text := fmt.Sprintf("%d units sold", s.Sold)
	if s.Frozen > 0 {
		text += fmt.Sprintf(", %d frozen, %d released", s.Frozen, s.Released)
	}
	if s.MayOversell > 0 {
		text += fmt.Sprintf(", %d stocks permitted to oversell", s.MayOversell)
	}
	return text
}

// checkStocks checks every stock after all faults are repaired.
func (o *outcome) checkStocks(ctx context.Context, w *experiment.World, s *shop) error {
	err := awaitOrFail(ctx, "a region freezes its stock", func() (string, error) {
		if s.closures.Load() > 0 {
			return "POST /freeze has not succeeded", nil
		}
		return "", nil
	})
	if err == nil {
		sold := make([]sales, len(s.stocks))
		var stocks errgroup.Group
		for i, a := range s.stocks {
			stocks.Go(func() error { return (&stockCheck{s, a, w}).run(ctx, &sold[i]) })
		}
		err = stocks.Wait()
		for _, one := range sold {
			o.sales.add(one)
		}
	}
	if odd := s.unexpected.Load(); odd != nil {
		return o.fail("a write to a stock gets a response that faults explain", *odd)
	}
	return o.recordIfBroken(err)
}

// awaitOrFail polls step, which returns a description of what it still waits for, until that is empty. After
// recoveryTimeout it reports promise as broken.
func awaitOrFail(ctx context.Context, promise string, step func() (waits string, err error)) error {
	var waits string
	err := experiment.PollUntil(ctx, recoveryTimeout, 50*time.Millisecond, func() (_ bool, err error) {
		waits, err = step()
		return waits == "", err
	})
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return audit.Brokenf(promise, "%s", waits)
	}
	return err
}

// stockCheck is the final check of one stock.
type stockCheck struct {
	shop *shop
	*shopStock
	world *experiment.World
}

// run checks the stock's level against the recorded writes, releases the frozen units, sells all remaining units, and
// checks again.
func (t *stockCheck) run(ctx context.Context, sum *sales) error {
	l, err := t.agreedLevel(ctx)
	if err := cmp.Or(err, t.CheckBalance(l.StockLevel), t.CheckFrozen(l, t.shop.plan.mayFreeze)); err != nil {
		return err
	}
	*sum = sales{Sold: t.Taken.Acknowledged(), Frozen: l.Frozen, Released: t.Releasable(l.StockLevel)}
	if t.MayOversell.Load() {
		sum.MayOversell = 1
	}
	onSale := l.Left - l.Frozen + sum.Released
	if l.Frozen > 0 {
		if err := t.release(ctx, sum.Released, onSale); err != nil {
			return err
		}
	}
	sold, err := t.sellOut(ctx)
	if err != nil {
		return err
	}
	l, err = t.agreedLevel(ctx)
	t.MayLoseUnits = true // the release may have dropped frozen units
	return cmp.Or(err, audit.CheckSoldOut(t.Key, onSale, sold, l.Left), t.CheckBalance(l.StockLevel))
}

// agreedLevel waits until the regions have converged and report the same level, and returns that level.
func (t *stockCheck) agreedLevel(ctx context.Context) (l audit.StockLevel, err error) {
	err = awaitOrFail(ctx, "all regions agree on a stock", func() (string, error) {
		if _, err := t.world.AwaitReplication(ctx); err != nil {
			return "", err
		}
		said := map[string][]string{}
		for name, c := range t.world.Regions {
			l = audit.StockLevel{}
			if err := c.Get(request.Read(region.Stock.String(), t.Key).Path, &l); err != nil {
				return fmt.Sprintf("%s: %v", name, err), nil
			}
			text := fmt.Sprintf("%d left, %d frozen %v", l.Left, l.Frozen, l.FrozenIn)
			said[text] = append(said[text], name)
		}
		t.shop.log.Printf("%s: %v", t.Key, said)
		if len(said) > 1 {
			return fmt.Sprintf("%s: %v", t.Key, said), nil
		}
		return "", nil
	})
	return l, err
}

// mayFreeze reports whether the plan may freeze stock of region: by destroying or restoring its disks, damaging its
// stream, or removing it.
func (p plan) mayFreeze(region string) bool {
	return p.regionsLosingDisks()[region] || slices.ContainsFunc(p.steps, func(s step) bool {
		return strings.HasPrefix(s.command, "harm "+region+" ") || s.command == "harm "+region || s.command == worldPrefix+"remove "+region
	})
}

// release puts counted frozen units on sale, drops the other frozen units, and checks that onSale units are left.
func (t *stockCheck) release(ctx context.Context, counted, onSale int64) error {
	at := slices.Min(slices.Collect(maps.Keys(t.world.Regions)))
	r := request.ReleaseStock(t.Key, counted)
	r.IdempotencyKey = "release-" + t.Key
	err := awaitOrFail(ctx, "frozen stock can be released", func() (string, error) {
		if t.shop.sendOnce(at, r).outcome != audit.Durable && t.shop.unexpected.Load() == nil {
			return at + " does not release " + t.Key, nil
		}
		return "", nil
	})
	if err != nil {
		return err
	}
	l, err := t.agreedLevel(ctx)
	return cmp.Or(err, t.CheckReleased(l.StockLevel, onSale))
}

// sellOut takes units in all regions concurrently until each reports the stock as sold out, and returns the units
// taken.
func (t *stockCheck) sellOut(ctx context.Context) (sold audit.Units, err error) {
	before := t.Taken
	var regions errgroup.Group
	for at := range t.world.Regions {
		regions.Go(func() error {
			var result reply
			return awaitOrFail(ctx, "what is on sale can be sold", func() (string, error) {
				by := max(1, result.Here)
				result = t.shop.send(ctx, &stockRequest{region: at, ack: "local", lines: []stockLine{{t.shopStock, "take", by}}})
				if result.soldOut && result.Left == 0 {
					return "", nil
				}
				return fmt.Sprintf("%s: %s has %d of %d left", t.Key, at, result.Here, result.Left), nil
			})
		})
	}
	err = regions.Wait()
	for f := range sold {
		sold[f] = t.Taken[f] - before[f]
	}
	return sold, err
}
