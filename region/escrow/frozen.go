package escrow

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/watchdog"
)

const (
	// stocksPerPage and bytesPerPage bound one read of a count.
	stocksPerPage, bytesPerPage = 1000, 4 << 20
	// pageTimeout bounds the time of that read.
	pageTimeout = 30 * time.Second
	// recountInterval is how often a FrozenCounter checks whether its result is outdated.
	recountInterval = time.Second
)

// FrozenTotal is the amount of frozen stock in a region's database.
type FrozenTotal struct {
	Stocks int
	Units  float64 // The sum over all stocks may exceed an int64.
}

// A FrozenCounter counts frozen stock in the background. Freezing writes no rows (decision 036), so it has to read all
// stocks. It does so only when the result may have changed, and uses one connection for a quarter of that time.
type FrozenCounter struct {
	// List reads a page of records. See package store.
	List func(ctx context.Context, r region.Range, maxBytes int) (region.Page, error)
	// Accounts returns the current escrow accounts, and whether the region is ready.
	Accounts func() (accounts region.EscrowAccounts, ready bool)

	accounts atomic.Pointer[region.EscrowAccounts] // those of the latest count
	outdated atomic.Bool                           // whether frozen units may have changed since the latest count began
	total    atomic.Pointer[FrozenTotal]
}

// frozenScan is the position and the subtotal of a count.
type frozenScan struct {
	after string
	found FrozenTotal
	done  bool
}

// Total returns the result of the last complete count, or the subtotal of a later one if that is higher.
func (c *FrozenCounter) Total() FrozenTotal {
	if total := c.total.Load(); total != nil {
		return *total
	}
	return FrozenTotal{}
}

// Problems returns a problem if any units are frozen. It names no key, because keys may be pinned (I11).
func (c *FrozenCounter) Problems() []region.Problem {
	total := c.Total()
	if total.Stocks == 0 {
		return nil
	}
	return []region.Problem{{
		Kind:   region.FrozenStockWarning,
		Detail: fmt.Sprintf("stock is frozen and cannot be sold (units: %.0f, stocks: %d)", total.Units, total.Stocks),
		Remedy: "List the frozen units with `pangea stock`. A sale can be lost without any report. " +
			"If your own records show that no sale was lost, run `pangea stock release --all`. Otherwise see \"Frozen stock\" in the runbook.",
	}}
}

// NotifyCommit starts a new count if a commit has changed frozen units. If rows is nil, any row may have changed.
func (c *FrozenCounter) NotifyCommit(rows *state.Rows) {
	accounts := c.accounts.Load()
	if rows == nil || accounts == nil {
		c.outdated.Store(true)
		return
	}
	for _, stock := range rows.Stock {
		if changesFrozenUnits(accounts, stock.Old, stock.New) {
			c.outdated.Store(true)
			return
		}
	}
}

// changesFrozenUnits runs on the writer's goroutine, so it computes balances only if a total of a frozen account differs.
func changesFrozenUnits(accounts *region.EscrowAccounts, before, after crdt.Stock) bool {
	for line, total := range after {
		if total != before[line] && (accounts.IsFrozen(line.Till) || line.Other != (crdt.Origin{}) && accounts.IsFrozen(line.Other)) {
			return accounts.StockLevel(before.Units()).FrozenUnits != accounts.StockLevel(after.Units()).FrozenUnits
		}
	}
	return false
}

// Run keeps the total up to date until ctx is cancelled.
func (c *FrozenCounter) Run(ctx context.Context, loop *watchdog.Loop) error {
	var scan frozenScan
	for pause := time.Duration(0); poll.Sleep(ctx, pause); {
		pause = recountInterval
		accounts, ready := c.Accounts()
		if !ready {
			continue
		}
		if previous := c.accounts.Swap(&accounts); c.outdated.Swap(false) || previous == nil || !sameAccounts(*previous, accounts) {
			scan = frozenScan{}
		}
		if scan.done {
			continue
		}
		begun := time.Now()
		if err := loop.Do(func() error { return c.countPage(ctx, accounts, &scan) }); err == nil && !scan.done {
			pause = min(3*time.Since(begun), recountInterval)
		}
	}
	return nil
}

// sameAccounts reports whether a and b agree in everything that determines which accounts are frozen.
func sameAccounts(a, b region.EscrowAccounts) bool {
	return a.Own == b.Own && slices.EqualFunc(a.Peers, b.Peers, func(p, q region.PeerAccount) bool { return p.Name == q.Name && p.Epoch == q.Epoch })
}

// countPage adds the next page of stocks to scan. After an error, scan is unchanged.
func (c *FrozenCounter) countPage(ctx context.Context, accounts region.EscrowAccounts, scan *frozenScan) error {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	page, err := c.List(ctx, region.Range{Class: region.Stock, After: scan.after, Limit: stocksPerPage, Now: time.Now(), MaxSkippedRows: stocksPerPage}, bytesPerPage)
	if err != nil {
		return err
	}
	found := scan.found
	for _, item := range page.Items {
		stock, err := crdt.ParseStock(item.Value())
		if err != nil {
			return err
		}
		if units := accounts.StockLevel(stock.Units()).FrozenUnits; units > 0 {
			found.Stocks++
			found.Units += float64(units)
		}
	}
	*scan = frozenScan{after: page.Next, found: found, done: !page.More}
	if scan.done || found.Units > c.Total().Units {
		c.total.Store(&found)
	}
	return nil
}
