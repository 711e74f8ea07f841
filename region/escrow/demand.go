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
	lately = 5 * time.Second
	// generationKeys is the number of stocks in each of the two generations of the salesHistory cache.
	generationKeys = 2048
)

// salesHistory caches earlier totals of recently sold stocks. The difference from the current totals is each escrow
// account's recent sales.
type demand struct {
	mu         sync.Mutex
	young, old map[string]*earlier // two cache generations, by stock key; when young is full, it replaces old
}

type earlier struct {
	first, second crdt.Stock
	at            time.Time // when the newer sample was taken
}

// fillRecentSales sets recentSales in every share of s. The values are 0 if the stock was not in the cache.
func (d *demand) weigh(key string, s *shares, now time.Time) {
	then := d.since(key, s.stock, now)
	s.own.sold = max(0, s.stock.Sales(s.own.till)-then.Sales(s.own.till))
	for i, peer := range s.near {
		s.near[i].sold = max(0, s.stock.Sales(peer.till)-then.Sales(peer.till))
	}
}

// baseline returns the earlier totals from which recent sales of key are measured. It stores stock as a new sample once
// per salesWindow.
func (d *demand) since(key string, stock crdt.Stock, now time.Time) crdt.Stock {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.young[key]
	if e == nil {
		if e = d.old[key]; e == nil {
			e = &earlier{stock, stock, now}
		}
		if d.young == nil || len(d.young) == generationKeys {
			d.young, d.old = map[string]*earlier{}, d.young
		}
		d.young[strings.Clone(key)] = e
	}
	if now.Sub(e.at) >= lately {
		*e = earlier{e.second, stock, now}
	}
	return e.first
}
