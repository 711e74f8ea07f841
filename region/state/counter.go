package state

import (
	"fmt"
	"maps"
	"math/big"
	"strconv"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type counterRules struct{}

func (counterRules) addWriteReads(r *Rows, w *region.Write)  { addToReadSet(r.Counter, w.Key) }
func (counterRules) addEventReads(r *Rows, ev *region.Event) { addToReadSet(r.Counter, ev.Key) }

func (counterRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	cell := p.Rows.Counter[w.Key]
	pn, ok := cell.New.Add(p.Entry.Origin, w.Amount)
	if w.Op == region.SetCounter {
		if value := formatCounter(cell.New); cell.New.Exists() && value == strconv.FormatInt(w.Amount, 10) {
			return region.Result{Outcome: region.Done, Value: value}, nil
		}
		pn, ok = totalsForValue(cell.New, p.Entry.Origin, w.Amount)
	}
	if !ok {
		return region.Result{}, fmt.Errorf("%w: %s", region.ErrOverflow, w.Key)
	}
	result := p.emit(region.Event{Kind: region.CounterSet, Key: w.Key, PN: pn})
	result.Value, result.Changed = formatCounter(cell.New), w.Op == region.SetCounter
	return result, nil
}

// totalsForValue returns the totals of log that give the counter a new value, or false if they would overflow.
func totalsForValue(shares crdt.Shares, log crdt.Origin, value int64) (crdt.PN, bool) {
	if value == 0 && !shares.Exists() {
		return crdt.PN{P: 1, N: 1}, true // An increment and a decrement create the counter in every release.
	}
	difference := new(big.Int).Sub(big.NewInt(value), shares.Value())
	pn, ok := shares.Add(log, difference.Int64())
	return pn, ok && difference.IsInt64()
}

// formatCounter returns the counter's value in decimal. It uses a big integer only if the sum overflows.
func formatCounter(shares crdt.Shares) string {
	var sum int64
	for _, s := range shares {
		part := s.Left().P - s.Left().N
		if (sum+part > sum) != (part > 0) {
			return shares.Value().String()
		}
		sum += part
	}
	return strconv.FormatInt(sum, 10)
}

func (counterRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	cell := c.Rows.Counter[ev.Key]
	if !c.survivesLastExpiry(ev, at, deps) {
		return false
	}
	if cell.New == nil {
		cell.New = crdt.Shares{}
	}
	cell.New.Put(at, ev.PN, deps)
	return false
}

func (counterRules) join(j *snapshotMerger, ours, theirs *Row) {
	we, they := j.replicasMissingDeletion()
	now := crdt.JoinShares(sharesSurvivingExpiry(ours.Counter, we), sharesSurvivingExpiry(theirs.Counter, they), j.ourVersion, j.theirVersion)
	if !j.hasDeletions { // without deletions the per-origin totals only grow, so their maximum is the merge
		now = ours.Counter.Union(theirs.Counter)
	}
	if !maps.EqualFunc(now, ours.Counter, crdt.Share.Equal) {
		j.Rows.Counter[ours.Key] = &RowChange[crdt.Shares]{Old: ours.Counter, New: now}
	}
}

// sharesSurvivingExpiry returns the per-origin totals that a counter keeps. An expired counter keeps only the totals that a
// region wrote before it had synchronized with a peer (crdt.Origin.Unsynced).
func sharesSurvivingExpiry(shares crdt.Shares, expired bool) crdt.Shares {
	if expired {
		shares = maps.Clone(shares)
		maps.DeleteFunc(shares, func(log crdt.Origin, _ crdt.Share) bool { return !log.Unsynced() })
	}
	return shares
}

func (counterRules) addDeletionReads(r *Rows, key string, _ bool) { addToReadSet(r.Counter, key) }
func (counterRules) addExistenceReads(r *Rows, key string)        { addToReadSet(r.Counter, key) }
func (counterRules) checkExists(c *Tx, key string) error {
	return notFoundUnless(c.Rows.Counter[key].New.Exists())
}

func (counterRules) prepareDeletion(p *Plan, ev *region.Event, _ func(crdt.Register)) {
	ev.DeletedShares = sharesSurvivingExpiry(p.Rows.Counter[ev.Key].New, ev.Expired && ev.UsesGenerationFormat).Live()
}

func (counterRules) applyDeletion(c *Tx, d *deletionInProgress) {
	cell := c.Rows.Counter[d.Key]
	cell.New = sharesSurvivingExpiry(cell.New, d.removesConcurrentWrites() && d.storeTombstoneIfNewest())
	cell.New.Take(d.Meta, d.deletedShares, d.Deps)
	if len(d.deletedShares) > 0 || !d.removesConcurrentWrites() {
		d.lifecycle.LastDeletion = d.lifecycle.LastDeletion.Join(crdt.Lifecycle{{Meta: d.Meta, Expired: d.Expired, Deps: d.Deps}})
	}
}
