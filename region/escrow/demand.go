package escrow

import (
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// salesWindow is the minimum period over which a stock's recent sales are measured. While purchases keep arriving,
	// the period is at most twice as long.
	salesWindow = 5 * time.Second
	// maxKeysPerCacheGeneration limits the stock keys in each of the sales cache's two generations.
	maxKeysPerCacheGeneration = 2048
)

// salesHistory caches earlier totals of recently sold stocks. The difference from the current totals is each escrow
// account's recent sales.
type salesHistory struct {
	mu                             sync.Mutex
	youngGeneration, oldGeneration map[string]*salesSamples // two cache generations, by stock key; when the young one is full, it replaces the old one
}

type salesSamples struct {
	older, newer crdt.Stock
	sampledAt    time.Time // when the newer sample was taken
}

// fillRecentSales records in each region's share of a stock how many units that region has sold recently. The numbers
// are 0 if no earlier sample of the stock is cached.
func (d *salesHistory) fillRecentSales(key string, s *stockShares, now time.Time) {
	then := d.stockAtWindowStart(key, s.stock, now)
	s.own.recentSales = max(0, s.stock.Sales(s.own.account)-then.Sales(s.own.account))
	for i, peer := range s.peers {
		s.peers[i].recentSales = max(0, s.stock.Sales(peer.account)-then.Sales(peer.account))
	}
}

// stockAtWindowStart returns the earlier sample of a stock against which recent sales are measured. It takes a new
// sample once per salesWindow.
func (d *salesHistory) stockAtWindowStart(key string, stock crdt.Stock, now time.Time) crdt.Stock {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.youngGeneration[key]
	if e == nil {
		if e = d.oldGeneration[key]; e == nil {
			e = &salesSamples{stock, stock, now}
		}
		if d.youngGeneration == nil || len(d.youngGeneration) == maxKeysPerCacheGeneration {
			d.youngGeneration, d.oldGeneration = map[string]*salesSamples{}, d.youngGeneration
		}
		d.youngGeneration[strings.Clone(key)] = e
	}
	if now.Sub(e.sampledAt) >= salesWindow {
		*e = salesSamples{e.newer, stock, now}
	}
	return e.older
}
