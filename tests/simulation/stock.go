package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

func (w *World) stockCheckerFor(key string) *audit.StockChecker {
	if w.stockCheckers[key] == nil {
		w.stockCheckers[key] = &audit.StockChecker{Key: key}
	}
	return w.stockCheckers[key]
}

// runStockCommand implements the schedule command "stock". Its verbs add units ("add"), buy units ("take"), buy units
// in a batch that also claims a handle ("order"), withhold a region's units from sale ("freeze"), and release or
// discard the withheld units ("drop").
func (w *World) runStockCommand(words []string) {
	at, what := words[0], words[1]
	if what == "freeze" {
		w.stockMayBeFrozen, w.machine(at).stockFrozenAt = true, time.Now()
		w.recorder.pendingRequests.Go(func() { w.sendWithoutRecording(at, request.Request{Method: "POST", Path: "/freeze"}) })
		return
	}
	key := words[2]
	n, _ := strconv.ParseInt(words[3], 10, 64)
	s := w.stockCheckerFor(key)
	ask := newStockRequest("/stock/"+key+"/"+what, n)
	switch what {
	case "order":
		ask = request.Request{Method: "POST", Path: "/batch?atomic=true", Body: fmt.Appendf(nil,
			`{"op":"stock.take","key":%q,"by":%d}`+"\n"+`{"op":"handle.put","key":"order:%s:%d","claimant":"x"}`, key, n, key, w.elapsedNanos())}
	case "drop":
		noSalesLost := len(w.lostLogs)+len(w.forceRemovedRegions) == 0 && w.lastMachineRestore.IsZero() && !w.hasUnfinishedRegionRemoval()
		w.recorder.pendingRequests.Go(func() { w.releaseOrDropFrozenStock(at, key, noSalesLost) })
		return
	}
	w.recorder.pendingRequests.Go(func() { w.sendStockWrite(at, ask, s.BeginWrite(what == "add", n)) })
}

// releaseOrDropFrozenStock puts a stock's frozen units back on sale if noSalesLost is true. Otherwise it discards them.
func (w *World) releaseOrDropFrozenStock(at, key string, noSalesLost bool) {
	var l audit.StockLevel
	if noSalesLost {
		_ = w.getJSON(at, "/stock/"+key, &l) // if the read fails, no units go back on sale
	}
	w.sendWithoutRecording(at, newStockRequest("/release/"+key, l.FrozenUnits))
}

// hasUnfinishedRegionRemoval reports whether topology.yaml omits a region that has not finished decommissioning. Its last
// sales may exist only on its own disks.
func (w *World) hasUnfinishedRegionRemoval() bool {
	names := parseTopologyArgs(w.latestTopologyArgs).RegionNames()
	for name, m := range w.machines {
		if m.voteFile == nil && !m.decommissioned && !slices.Contains(names, name) {
			return true
		}
	}
	return false
}

func newStockRequest(path string, n int64) request.Request {
	return request.Request{Method: "POST", Path: path, Body: fmt.Appendf(nil, `{"by":%d}`, n)}
}

// sendStockWrite sends req to the given region and passes the outcome to finish: Durable for status 200, Unknown for
// 504 or no response, and Refused otherwise.
func (w *World) sendStockWrite(at string, req request.Request, finish func(audit.WriteOutcome)) {
	finish(map[int]audit.WriteOutcome{200: audit.Durable, 0: audit.Unknown, 504: audit.Unknown}[w.sendWithoutRecording(at, req)])
}

// permitOverselling disables the overselling check for each stock whose sales an undetectable restore will roll back.
func (w *World) permitOverselling(m *machine, restoreKind string) {
	if m.detectsRestore(restoreKind) {
		return
	}
	was, is := m.backup.tables, m.database.currentTables()
	for key, s := range w.stockCheckers {
		s.MayOversell.Store(s.MayOversell.Load() || is == nil || is.escrowAccount != was.escrowAccount || !maps.Equal(is.stockTotalsOfRegion(m.name, key), was.stockTotalsOfRegion(m.name, key)))
	}
}

func (t *tables) stockTotalsOfRegion(name, key string) crdt.Stock {
	own := maps.Clone(t.rows.Stock(key))
	maps.DeleteFunc(own, func(line crdt.Line, _ int64) bool { return line.Till.Region != name })
	return own
}

// checkStocks sells off every stock and checks the totals. Sales must not exceed additions (I18). They may fall short
// only after a fault that loses units or withholds them from sale.
func (w *World) checkStocks() error {
	if len(w.regions()) == 0 {
		return nil // every region is lost
	}
	for _, key := range slices.Sorted(maps.Keys(w.stockCheckers)) {
		s, at := w.stockCheckers[key], w.regions()[0]
		s.MayLoseUnits = len(w.lostLogs) > 0 || len(w.machines) > len(w.regions()) || len(w.forceRemovedRegions) > 0 || w.stockMayBeFrozen || w.startedWithStaleStream
		l := w.stockLevel(at, key)
		err := s.CheckFrozenUnits(l, func(string) bool { return s.MayLoseUnits })
		// After buyAllStock nothing is on sale, so the recorded additions and sales must explain an empty stock.
		if err := cmp.Or(err, w.releaseFrozenStock(key, s.ReleasableUnits(l.StockLevel)), w.buyAllStock(at, key), s.CheckBalance(region.StockLevel{})); err != nil {
			return err
		}
	}
	return nil
}

// releaseFrozenStock puts n withheld units back on sale, retrying in all regions until none are withheld. It does
// nothing if a region is permanently lost, because a release needs every region.
func (w *World) releaseFrozenStock(key string, n int64) error {
	for begun := time.Now(); len(w.regions()) == len(parseTopologyArgs(w.latestTopologyArgs).Regions); time.Sleep(3 * time.Second) {
		l := w.stockLevel(w.regions()[0], key)
		if l.FrozenUnits == 0 {
			break
		}
		if time.Since(begun) > recoveryTimeout {
			return audit.GuaranteeViolationf("released", "%s remains frozen after all faults have ended: %+v", key, l)
		}
		var all sync.WaitGroup
		for _, name := range w.regions() {
			all.Go(func() { w.sendWithoutRecording(name, newStockRequest("/release/"+key, n)) })
		}
		all.Wait()
	}
	return nil
}

// buyAllStock buys, through the given region, all units of the stock key that the running regions hold.
func (w *World) buyAllStock(at, key string) error {
	for begun := time.Now(); ; time.Sleep(time.Second) {
		l, n := w.stockLevel(at, key), int64(0)
		for _, name := range w.regions() {
			n += l.Shares[name]
		}
		if n == 0 {
			return nil
		}
		if time.Since(begun) > recoveryTimeout {
			return audit.GuaranteeViolationf("sold out", "%s cannot sell the last %d units of %s after all faults have ended: %+v", at, n, key, l)
		}
		w.sendStockWrite(at, newStockRequest("/stock/"+key+"/take", n), w.stockCheckers[key].BeginWrite(false, n))
	}
}

func (w *World) stockLevel(at, key string) (l audit.StockLevel) {
	if err := eventually(recoveryTimeout, func() error { return w.getJSON(at, "/stock/"+key, &l) }); err != nil {
		w.withLock(func() { w.recordViolation("served again", "cannot read the stock %s: %v", key, err) })
	}
	return l
}

// transferTriggerEvents returns the trigger event "donates" if the log entry transfers stock to another region.
func transferTriggerEvents(e *region.Entry) []string {
	for _, ev := range e.Events {
		for line := range ev.Stock {
			if line.Move == crdt.Given {
				return []string{"donates"}
			}
		}
	}
	return nil
}
