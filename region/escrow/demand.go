package escrow

import (
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

const (
	// lately is the time over which sales are compared: at least this, and twice as long at most while takes keep coming.
	lately = 5 * time.Second
	// generationKeys is how many stocks are remembered at least, and half of how many at most.
	generationKeys = 2048
)

// demand remembers earlier totals of the stocks that were taken from last. They tell what each till has sold since.
type demand struct {
	mu         sync.Mutex
	young, old map[string]*earlier // when the young one is full, it replaces the old one
}

type earlier struct {
	first, second crdt.Stock
	at            time.Time // of the second
}

// weigh sets what each till has sold lately. That is nothing if the stock is not remembered.
func (d *demand) weigh(key string, s *shares, now time.Time) {
	then := d.since(key, s.stock, now)
	s.own.sold = max(0, s.stock.Sales(s.own.till)-then.Sales(s.own.till))
	for i, peer := range s.near {
		s.near[i].sold = max(0, s.stock.Sales(peer.till)-then.Sales(peer.till))
	}
}

// since notes the present totals, and returns those to compare them with.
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
