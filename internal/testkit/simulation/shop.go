package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// shelf is what clients know of a stock. It is in no history: the simulation counts.
type shelf struct {
	added, sold pieces
	silent      bool // a region was put back without a sign, and may sell pieces again
}

// pieces are those of writes that were acknowledged, and of those that may have been made.
type pieces struct{ least, most int64 }

func (w *World) shelf(key string) *shelf {
	if w.shelves[key] == nil {
		w.shelves[key] = new(shelf)
	}
	return w.shelves[key]
}

// stock has a region add or take pieces, or take them in a batch with a name. It may also release what is frozen, or freeze all that it has.
func (w *World) stock(words []string) {
	at, what := words[0], words[1]
	if what == "freeze" {
		w.mayFreeze, w.machine(at).frozen = true, time.Now()
		w.record.running.Go(func() { w.call(at, request.Request{Method: "POST", Path: "/freeze"}) })
		return
	}
	key := words[2]
	n, _ := strconv.ParseInt(words[3], 10, 64)
	s := w.shelf(key)
	ask, count := stockWrite("/stock/"+key+"/"+what, n), &s.sold
	switch what {
	case "add":
		count = &s.added
	case "order":
		ask = request.Request{Method: "POST", Path: "/batch?atomic=true", Body: fmt.Appendf(nil,
			`{"op":"stock.take","key":%q,"by":%d}`+"\n"+`{"op":"handle.put","key":"order:%s:%d","claimant":"x"}`, key, n, key, w.now())}
	case "drop":
		whole := len(w.lost)+len(w.given) == 0 && w.restored.IsZero() && !w.missing()
		w.record.running.Go(func() { w.thaw(at, key, whole) })
		return
	}
	w.record.running.Go(func() { w.count(count, n, w.call(at, ask)) })
}

// thaw releases all frozen pieces if no write was lost, and else drops them.
func (w *World) thaw(at, key string, whole bool) {
	var l level
	if whole {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		_, body, _ := request.Read("stock", key).Send(ctx, w.via(at), "http://"+at)
		_ = json.Unmarshal(body, &l) // without an answer the pieces are dropped
	}
	w.call(at, stockWrite("/release/"+key, l.Frozen))
}

// missing reports whether topology.yaml lacks a region that has not left: only its disks may have its last sales.
func (w *World) missing() bool {
	names := topologyOf(w.last).Names()
	for name, m := range w.machines {
		if m.slip == nil && !m.left && !slices.Contains(names, name) {
			return true
		}
	}
	return false
}

func stockWrite(path string, n int64) request.Request {
	return request.Request{Method: "POST", Path: path, Body: fmt.Appendf(nil, `{"by":%d}`, n)}
}

// count notes the outcome of a write.
func (w *World) count(p *pieces, n int64, status int) {
	w.do(func() {
		if status == 200 {
			p.least += n
		}
		if status == 200 || status == 0 || status == 504 {
			p.most += n
		}
	})
}

// putBack notes the stocks of which a restore leaves no sign.
func (w *World) putBack(m *machine, how string) {
	if m.detects(how) {
		return
	}
	was, is := m.backup.tables, m.database.now()
	for key, s := range w.shelves {
		s.silent = s.silent || is == nil || is.till != was.till || !maps.Equal(is.totalsOf(m.name, key), was.totalsOf(m.name, key))
	}
}

func (t *tables) totalsOf(name, key string) crdt.Stock {
	own := maps.Clone(t.rows.Stock(key))
	maps.DeleteFunc(own, func(line crdt.Line, _ int64) bool { return line.Till.Region != name })
	return own
}

// sellOut has a person count and release what is frozen, and clients buy all that is on sale. That must not be more than there was (I18),
// and no less unless disks were lost.
func (w *World) sellOut() error {
	for _, key := range slices.Sorted(maps.Keys(w.shelves)) {
		s, at := w.shelves[key], w.regions()[0]
		harmed := len(w.lost) > 0 || len(w.machines) > len(w.regions()) || len(w.given) > 0 || w.mayFreeze || w.unconfirmed
		l := w.level(at, key)
		if l.Frozen > 0 && !harmed {
			return broken("frozen", "%d pieces of %s are frozen, though nothing was lost", l.Frozen, key)
		}
		if err := w.release(key, min(l.Frozen, max(0, s.added.least-s.sold.most-(l.Left-l.Frozen)))); err != nil {
			return err
		}
		if err := w.buyAll(at, key); err != nil {
			return err
		}
		switch {
		case s.sold.least > s.added.most && !s.silent:
			return broken("I18", "%d pieces of %s were sold, and there were %d", s.sold.least, key, s.added.most)
		case s.sold.most < s.added.least && !harmed:
			return broken("pieces", "%d pieces of %s were sold, and there were %d", s.sold.most, key, s.added.least)
		}
	}
	return nil
}

// release sends the same release to all regions at once, until nothing is frozen. A region that is lost for good prevents it.
func (w *World) release(key string, n int64) error {
	for begun := time.Now(); len(w.regions()) == len(topologyOf(w.last).Regions); time.Sleep(3 * time.Second) {
		l := w.level(w.regions()[0], key)
		if l.Frozen == 0 {
			break
		}
		if time.Since(begun) > whole {
			return broken("released", "%s stays frozen after all faults have ended: %+v", key, l)
		}
		var all sync.WaitGroup
		for _, name := range w.regions() {
			all.Go(func() { w.call(name, stockWrite("/release/"+key, n)) })
		}
		all.Wait()
	}
	return nil
}

// buyAll has one region sell all that the regions which run have.
func (w *World) buyAll(at, key string) error {
	for begun := time.Now(); ; time.Sleep(time.Second) {
		l, n := w.level(at, key), int64(0)
		for _, name := range w.regions() {
			n += l.Shares[name]
		}
		if n == 0 {
			return nil
		}
		if time.Since(begun) > whole {
			return broken("sold out", "%s cannot sell the last %d pieces of %s after all faults have ended: %+v", at, n, key, l)
		}
		w.count(&w.shelves[key].sold, n, w.call(at, stockWrite("/stock/"+key+"/take", n)))
	}
}

type level struct {
	region.Level
	Shares map[string]int64
}

func (w *World) level(at, key string) (l level) {
	for begun := time.Now(); time.Since(begun) < whole; time.Sleep(time.Second) {
		resp, body, err := request.Read("stock", key).Send(context.Background(), w.via(at), "http://"+at)
		if err == nil && resp.StatusCode == 200 && json.Unmarshal(body, &l) == nil {
			return l
		}
	}
	w.do(func() { w.broken = cmp.Or(w.broken, broken("served again", "%s does not show the stock %s", at, key)) })
	return l
}

// gifts returns the event for traps if an entry gives pieces to another till.
func gifts(e *region.Entry) []string {
	for _, ev := range e.Events {
		for line := range ev.Stock {
			if line.Move == crdt.Given {
				return []string{"donates"}
			}
		}
	}
	return nil
}
