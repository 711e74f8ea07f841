package writer

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/store"
)

// ErrGap is returned when delivered entries do not continue the stored log.
var ErrGap = errors.New("entries do not continue the stored log")

// mergeBatch holds the entries of other regions' logs that one transaction stores and applies.
type mergeBatch struct {
	deliveries []*delivery
	toStore    []*region.Entry                    // the delivered entries that are not stored yet
	progress   map[crdt.Origin]region.LogProgress // the progress of each log once toStore is stored
	toApply    []*region.Entry                    // the entries to apply, in causal order
}

func (a mergeBatch) empty() bool { return len(a.toStore) == 0 && len(a.toApply) == 0 }

func (a mergeBatch) hasBulkEntry() bool {
	return slices.ContainsFunc(a.toApply, func(e *region.Entry) bool { return e.IsBulk })
}

// isBulkMerge reports whether a merge applies a peer's large batches, or a backlog, whose entries may lack hints.
func (w *Writer) isBulkMerge(a mergeBatch) bool {
	return a.hasBulkEntry() || w.lastMergeHitLimit || rowsOfEntries(a.toApply...) > w.scheduler.SmallMergeRows()
}

// rowsOfEntries estimates the cost of applying entries, in rows.
func rowsOfEntries(entries ...*region.Entry) (n int) {
	for _, e := range entries {
		n += len(e.Events) + len(e.Payload)/bytesPerRow
	}
	return n
}

func (w *Writer) hasEntriesToMerge() bool {
	return w.acceptsDeliveries && (slices.ContainsFunc(w.pendingDeliveries, w.mayStore) || w.mayHaveEntriesToApply)
}

// canPiggybackMerge reports whether the pending merge is small enough to share a transaction with local writes.
func (w *Writer) canPiggybackMerge() bool {
	if !w.hasEntriesToMerge() || w.lastMergeHitLimit || w.mergePauseReason != "" || !w.disk.fullSince.IsZero() {
		return false
	}
	for origin, p := range w.session.Positions() {
		if log := w.unappliedQueueOf(origin); p.Stored > p.Applied+uint64(len(log.entries)) && log.blockedSince.IsZero() && !log.hasUnreadableEntry {
			return false // Some entries would first have to be read back from the database.
		}
	}
	n := 0
	for _, d := range w.pendingDeliveries {
		n += d.rows
	}
	return n <= w.scheduler.SmallMergeRows()
}

// mayStore reports whether the next merge should store d. While a log is being applied, storing must not run far
// ahead, or the prefetched rows would be evicted before their use. A log that is blocked is stored without a limit.
func (w *Writer) mayStore(d *delivery) bool {
	log := w.unappliedQueues[d.entries[0].Origin]
	return log == nil || log.rows < maxRowsStoredAhead || time.Since(log.lastAppliedAt) > blockedLogTimeout
}

// takeDeliveries moves the queued entries from peers into a batch for the next transaction. It refuses entries that do
// not continue the stored part of their log.
func (w *Writer) takeDeliveries() mergeBatch {
	a := mergeBatch{progress: map[crdt.Origin]region.LogProgress{}}
	pending := w.pendingDeliveries
	w.pendingDeliveries = nil
	for _, d := range pending {
		if !w.mayStore(d) {
			w.pendingDeliveries = append(w.pendingDeliveries, d)
			continue
		}
		w.recordQueueTime(schedule.Merges, time.Since(d.receivedAt))
		entries, err := w.checkDelivery(d.entries, a.progress)
		if err != nil || len(entries) == 0 { // The delivery is invalid, or has only duplicates.
			d.finish(err)
			continue
		}
		a.toStore, a.deliveries = append(a.toStore, entries...), append(a.deliveries, d)
	}
	return a
}

// finishDeliveries reports err, the outcome of the commit, to the callers of Deliver.
func (w *Writer) finishDeliveries(a mergeBatch, err error) {
	if errors.Is(err, store.ErrUnknownOutcome) {
		w.tracker.MarkCommitInDoubt()
	}
	for _, d := range a.deliveries {
		d.finish(err)
	}
}

// checkDelivery returns the received entries that are not stored yet, and records the log's new end in pendingProgress.
// It fails unless the entries continue the stored log without a gap (I5).
func (w *Writer) checkDelivery(entries []*region.Entry, pendingProgress map[crdt.Origin]region.LogProgress) ([]*region.Entry, error) {
	log := entries[0].Origin
	if log == w.session.Head().Origin {
		return nil, fmt.Errorf("deliver %s %d: that is this region's own log", log, entries[0].Seq)
	}
	p := w.progressOfLog(log, pendingProgress)
	fresh, err := w.dropDuplicates(entries, p)
	if err != nil {
		return nil, err
	}
	for i, e := range fresh {
		if want := p.Stored + 1 + uint64(i); e.Origin != log || e.Seq != want {
			return nil, fmt.Errorf("%w: %s %d where %s %d is next", ErrGap, e.Origin, e.Seq, log, want)
		}
	}
	for _, e := range fresh {
		p.Stored, p.Checksum = e.Seq, e.Checksum
		w.queueUnappliedEntry(e, p)
		pendingProgress[log] = p
	}
	return fresh, nil
}

// dropDuplicates removes the entries that are stored already, since two callers may deliver the same log. It verifies
// the checksum chain where entries join the stored log (I14). The caller of Deliver has verified the rest of the chain.
func (w *Writer) dropDuplicates(entries []*region.Entry, p region.LogProgress) ([]*region.Entry, error) {
	for len(entries) > 0 && entries[0].Seq <= p.Stored {
		if e := entries[0]; e.Seq == p.Stored && e.Checksum != p.Checksum {
			return nil, forkError(e, p)
		}
		w.metrics.duplicateEntries.Inc()
		entries = entries[1:]
	}
	if len(entries) > 0 && entries[0].Seq == p.Stored+1 && !entries[0].ExtendsChecksumChain(p.Checksum) {
		return nil, forkError(entries[0], p)
	}
	return entries, nil
}

func forkError(e *region.Entry, p region.LogProgress) error {
	return fmt.Errorf("%w: entry %d of %s does not continue what is stored up to %d with checksum %s",
		region.ErrFork, e.Seq, e.Origin, p.Stored, p.Checksum)
}

// progressOfLog returns how far log is stored and applied, including the uncommitted pendingProgress.
func (w *Writer) progressOfLog(log crdt.Origin, pendingProgress map[crdt.Origin]region.LogProgress) region.LogProgress {
	if p, ok := pendingProgress[log]; ok {
		return p
	}
	return w.session.Positions()[log]
}
