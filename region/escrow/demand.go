package escrow

import (
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// salesWindow is the minimum period over which recent sales are measured. While takes keep arriving, the period is
	// at most twice as long.
	salesWindow = 5 * time.Second
	// generationKeys is the number of stocks in each of the two generations of the salesHistory cache.
	generationKeys = 2048
)

// salesHistory caches earlier totals of recently sold stocks. The difference from the current totals is each escrow
// account's recent sales.
type salesHistory struct {
	mu         sync.Mutex
	young, old map[string]*salesSamples // two cache generations, by stock key; when young is full, it replaces old
}

type salesSamples struct {
	older, newer crdt.Stock
	sampledAt    time.Time // when the newer sample was taken
}

// fillRecentSales sets recentSales in every share of s. The values are 0 if the stock was not in the cache.
func (d *salesHistory) fillRecentSales(key string, s *shares, now time.Time) {
	then := d.baseline(key, s.stock, now)
	s.own.recentSales = max(0, s.stock.Sales(s.own.account)-then.Sales(s.own.account))
	for i, peer := range s.peers {
		s.peers[i].recentSales = max(0, s.stock.Sales(peer.account)-then.Sales(peer.account))
	}
}

// baseline returns the earlier totals from which recent sales of key are measured. It stores stock as a new sample once
// per salesWindow.
func (d *salesHistory) baseline(key string, stock crdt.Stock, now time.Time) crdt.Stock {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.young[key]
	if e == nil {
		if e = d.old[key]; e == nil {
			e = &salesSamples{stock, stock, now}
		}
		if d.young == nil || len(d.young) == generationKeys {
			d.young, d.old = map[string]*salesSamples{}, d.young
		}
		d.young[strings.Clone(key)] = e
	}
	if now.Sub(e.sampledAt) >= salesWindow {
		*e = salesSamples{e.newer, stock, now}
	}
	return e.older
}
