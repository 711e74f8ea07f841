package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// sales are what became of the pieces of some stocks.
type sales struct {
	Sold     int64 `json:"sold,omitempty"` // while the faults went on
	Frozen   int64 `json:"frozen,omitempty"`
	Released int64 `json:"released,omitempty"`
	Excused  int64 `json:"excused,omitempty"` // stocks of which more may be sold than was added
}

func (s *sales) add(t sales) {
	*s = sales{s.Sold + t.Sold, s.Frozen + t.Frozen, s.Released + t.Released, s.Excused + t.Excused}
}

func (s sales) String() string {
	text := fmt.Sprintf("%d pieces sold", s.Sold)
	if s.Frozen > 0 {
		text += fmt.Sprintf(", %d frozen, %d released", s.Frozen, s.Released)
	}
	if s.Excused > 0 {
		text += fmt.Sprintf(", %d stocks excused", s.Excused)
	}
	return text
}

// finding is a broken promise, as an error.
type finding struct{ promise, proof string }

func (f *finding) Error() string { return f.promise + ": " + f.proof }

// takeStock judges each stock in a world that is whole again.
func (o *outcome) takeStock(ctx context.Context, w *experiment.World, s *shop) error {
	err := patiently(ctx, "a region freezes its stock", func() (string, error) {
		if s.closed.Load() > 0 {
			return "POST /freeze is not answered", nil
		}
		return "", nil
	})
	if err == nil {
		sold := make([]sales, len(s.accounts))
		var stocks errgroup.Group
		for i, a := range s.accounts {
			stocks.Go(func() error { return (&stocktaking{s, a, w}).run(ctx, &sold[i]) })
		}
		err = stocks.Wait()
		for _, one := range sold {
			o.sales.add(one)
		}
	}
	if odd := s.odd.Load(); odd != nil {
		return o.found("a write to a stock gets an answer that faults explain", *odd)
	}
	return o.note(err)
}

// patiently repeats a step while it returns what it waits for. If that lasts, the promise is broken.
func patiently(ctx context.Context, promise string, step func() (waits string, err error)) error {
	var waits string
	err := experiment.Until(ctx, backWithin, 50*time.Millisecond, func() (_ bool, err error) {
		waits, err = step()
		return waits == "", err
	})
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return &finding{promise, waits}
	}
	return err
}

// stocktaking is the end of one stock.
type stocktaking struct {
	shop *shop
	*account
	world *experiment.World
}

// run compares the stock with the account, releases what is frozen, sells all that is left, and compares again.
func (t *stocktaking) run(ctx context.Context, sum *sales) error {
	level, err := t.check(ctx)
	if err != nil {
		return err
	}
	*sum = sales{Sold: t.taken.acknowledged(), Frozen: level.Frozen, Released: t.counted(level)}
	if t.excused.Load() {
		sum.Excused = 1
	}
	onSale := level.Left - level.Frozen + sum.Released
	if level.Frozen > 0 {
		if err := t.release(ctx, sum.Released, onSale); err != nil {
			return err
		}
	}
	sold, err := t.sellOut(ctx)
	if err != nil {
		return err
	}
	if t.oversold != "" && !t.excused.Load() {
		return &finding{notOversold, t.oversold}
	}
	last, err := t.level(ctx)
	if err == nil && (last.Left > 0 || sold.acknowledged() > onSale || sold.possible() < onSale) {
		return &finding{"what is on sale can be sold, once", fmt.Sprintf("%s: on sale were %d; taken were %v; left are %d", t.key, onSale, sold, last.Left)}
	}
	return err
}

// level is what all regions say of a stock, but for Here.
type level struct {
	region.Level
	FrozenIn map[string]int64 `json:"frozen_in"`
}

// level waits until all regions have all, and say the same.
func (t *stocktaking) level(ctx context.Context) (l level, err error) {
	err = patiently(ctx, "all regions agree on a stock", func() (string, error) {
		if _, err := t.world.Settle(ctx); err != nil {
			return "", err
		}
		said := map[string][]string{}
		for name, c := range t.world.Regions {
			l = level{}
			if err := c.Get(request.Read(region.Stock.String(), t.key).Path, &l); err != nil {
				return fmt.Sprintf("%s: %v", name, err), nil
			}
			text := fmt.Sprintf("%d left, %d frozen %v", l.Left, l.Frozen, l.FrozenIn)
			said[text] = append(said[text], name)
		}
		t.shop.log.Printf("%s: %v", t.key, said)
		if len(said) > 1 {
			return fmt.Sprintf("%s: %v", t.key, said), nil
		}
		return "", nil
	})
	return l, err
}

// check returns the level after the faults, if the account and the faults explain it.
func (t *stocktaking) check(ctx context.Context) (region.Level, error) {
	l, err := t.level(ctx)
	if err != nil {
		return l.Level, err
	}
	if promise, proof := t.judge(l.Level); promise != "" {
		return l.Level, &finding{promise, proof}
	}
	var named int64
	for name, n := range l.FrozenIn {
		if named += n; !t.shop.plan.mayFreeze(name) {
			return l.Level, &finding{"stock is frozen only where disks were harmed", fmt.Sprintf("%s: %d pieces of %s are frozen", t.key, n, name)}
		}
	}
	if named != l.Frozen {
		return l.Level, &finding{"what is frozen is named", fmt.Sprintf("%s: %d pieces are frozen, and named are %v", t.key, l.Frozen, l.FrozenIn)}
	}
	return l.Level, nil
}

// mayFreeze reports whether a region loses its disks, gets older ones, has its stream harmed, or leaves the world.
func (p plan) mayFreeze(region string) bool {
	return p.lost()[region] || slices.ContainsFunc(p.steps, func(s step) bool {
		return strings.HasPrefix(s.command, "harm "+region+" ") || s.command == "harm "+region || s.command == ofWorld+"remove "+region
	})
}

// release puts the counted pieces on sale, and drops the other frozen ones.
func (t *stocktaking) release(ctx context.Context, counted, onSale int64) error {
	const promise = "a release puts on sale what was counted"
	at := slices.Min(slices.Collect(maps.Keys(t.world.Regions)))
	r := request.ReleaseStock(t.key, counted)
	r.Once = "release-" + t.key
	err := patiently(ctx, promise, func() (string, error) {
		if t.shop.ask(at, r).fate != firm && t.shop.odd.Load() == nil {
			return at + " does not release " + t.key, nil
		}
		return "", nil
	})
	if err != nil {
		return err
	}
	l, err := t.level(ctx)
	if err == nil && (l.Left != onSale || l.Frozen > 0) {
		return &finding{promise, fmt.Sprintf("%s: after a release of %d there are %d left and %d frozen, and not %d and 0", t.key, counted, l.Left, l.Frozen, onSale)}
	}
	return err
}

// sellOut has all regions take what they have, and then a piece more, until each says that nothing is left.
func (t *stocktaking) sellOut(ctx context.Context) (sold pieces, err error) {
	var sums [len(sold)]atomic.Int64
	var regions errgroup.Group
	for at := range t.world.Regions {
		regions.Go(func() error {
			var told reply
			return patiently(ctx, "what is on sale can be sold", func() (string, error) {
				by := max(1, told.Here)
				told = t.shop.send(ctx, &errand{at: at, ack: "local", lines: []line{{t.account, "take", by}}})
				if sums[told.fate].Add(by); told.soldOut && told.Left == 0 {
					return "", nil
				}
				return fmt.Sprintf("%s: %s has %d of %d left", t.key, at, told.Here, told.Left), nil
			})
		})
	}
	err = regions.Wait()
	for f := range sold {
		sold[f] = sums[f].Load()
	}
	return sold, err
}
