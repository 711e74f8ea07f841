package writer

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

const (
	// maxRowsStoredAhead is the number of unapplied rows of a log from which further deliveries wait.
	maxRowsStoredAhead = 200
	// blockedLogTimeout is the time without progress after which deliveries of a log no longer wait.
	blockedLogTimeout = 200 * time.Millisecond
	// maxQueuedRows limits the unapplied rows of a log in memory. Later ones are prefetched again when they are read back.
	maxQueuedRows = 4000
	// bulkShareRows is the number of rows over which the share of large batches in a log is averaged.
	bulkShareRows = 1000
	// importEndsAfter is the time without an entry of large batches after which a log no longer counts as importing.
	importEndsAfter = 10 * time.Second
)

// unappliedQueue holds entries of a remote log that are stored but not applied.
//
// Invariant: entries is consecutive, and begins with the next entry to apply. The inbox may have more.
type unappliedQueue struct {
	entries            []*region.Entry
	payloadBytes       int
	rows               int
	lastDeps           crdt.Vector // the dependencies of the last stored entry, which may be only in the inbox
	bytesPerRow        int         // the mean size of the latest rows
	isPrefetching      atomic.Bool
	lastAppliedAt      time.Time
	lastAddedAt        time.Time   // when the last entry was added
	blockedSince       time.Time   // when entries[0] was first found blocked; zero if it is not blocked
	lastAwaitedLog     crdt.Origin // the log on which an entry was last found blocked
	lastBulkSeq        uint64      // the last received entry of large batches; the inbox does not store that hint
	lastBulkAt         time.Time   // when that entry was received
	bulkShare          float64     // the share of large batches in about the last bulkShareRows rows that were received
	hasUnreadableEntry bool        // whether applying this log has stopped because a stored entry cannot be read
	meter              logMeter
}

func (w *Writer) unappliedQueueOf(o crdt.Origin) *unappliedQueue {
	if w.unappliedQueues[o] == nil {
		w.unappliedQueues[o] = &unappliedQueue{}
	}
	return w.unappliedQueues[o]
}

func (l *unappliedQueue) add(e *region.Entry) {
	l.entries, l.lastAddedAt = append(l.entries, e), time.Now()
	l.payloadBytes += len(e.Payload)
	l.rows += rowsOfEntries(e)
	l.bytesPerRow = l.payloadBytes / max(1, l.rows)
}

// noteReceived records what must be known of an entry even if it is stored only in the inbox.
func (l *unappliedQueue) noteReceived(e *region.Entry) {
	weight := min(1, float64(rowsOfEntries(e))/bulkShareRows)
	l.lastDeps, l.bulkShare = e.Deps, l.bulkShare*(1-weight)
	if e.IsBulk {
		l.lastBulkSeq, l.lastBulkAt, l.bulkShare = e.Seq, time.Now(), l.bulkShare+weight
	}
}

// isImporting reports whether the latest rows of the log are mostly from recent large batches.
func (l *unappliedQueue) isImporting() bool {
	return l.bulkShare > 0.5 && time.Since(l.lastBulkAt) < importEndsAfter
}

// queueUnappliedEntry keeps the unapplied entry e in memory if it directly follows the queued entries of its log and the
// memory limit allows. Otherwise the entry is read back from the inbox table later.
func (w *Writer) queueUnappliedEntry(e *region.Entry, p region.LogProgress) {
	log := w.unappliedQueueOf(e.Origin)
	log.noteReceived(e)
	if p.Applied+uint64(len(log.entries))+1 == e.Seq && (log.payloadBytes < w.cfg.MaxUnappliedBytesPerLog && log.rows < maxQueuedRows || len(log.entries) == 0) {
		log.add(e)
		w.spilledLogs.Delete(e.Origin)
	} else {
		w.spilledLogs.Store(e.Origin, true)
	}
}

// selectEntriesToApply returns the entries to apply next, with at most limit rows unless the first has more. Each entry follows its
// predecessor and its dependencies (I6). The logs are visited repeatedly until none can proceed, because they may
// depend on each other. The log that has waited longest goes first.
func (w *Writer) selectEntriesToApply(limit int) []*region.Entry {
	var run []*region.Entry
	rows, applied, isFull := 0, w.applied.Clone(), false
	origins := slices.SortedFunc(maps.Keys(w.unappliedQueues), func(a, b crdt.Origin) int {
		return w.unappliedQueues[a].lastAppliedAt.Compare(w.unappliedQueues[b].lastAppliedAt)
	})
	for progress := true; progress && !isFull; {
		before := len(run)
		for _, origin := range origins {
			log := w.unappliedQueues[origin]
			for _, e := range log.entries[applied[origin]-w.applied[origin]:] {
				if log.isPrefetching.Load() || e.Seq != applied[origin]+1 || !w.dependenciesApplied(w.dependencies(e), applied, log.lastAddedAt) {
					break
				}
				if len(run) > 0 && rows+rowsOfEntries(e) > limit {
					isFull = true
					break
				}
				run = append(run, e)
				applied[origin] = e.Seq
				rows += rowsOfEntries(e)
			}
		}
		progress = len(run) > before
	}
	w.lastMergeHitLimit, w.mayHaveEntriesToApply = isFull, isFull
	return run
}

// dependencies returns the log positions that must be applied before the entry e. Normally that is everything that the
// writing region had applied when it wrote the entry (I6). With Config.IgnoreDeps it is only what replicas need to
// converge (I7).
func (w *Writer) dependencies(e *region.Entry) crdt.Vector {
	if w.cfg.IgnoreDeps {
		return e.RequiredDeps()
	}
	return e.Deps
}

// dependenciesApplied reports whether all of requiredDeps are applied or permanently lost. learnedAt is when this
// region learned of them.
func (w *Writer) dependenciesApplied(requiredDeps, applied crdt.Vector, learnedAt time.Time) bool {
	var lost region.Position
	for log, seq := range requiredDeps {
		have := applied[log]
		if have >= seq {
			continue
		}
		if have < w.tracker.View().LastRecoverableSeq(log, seq, learnedAt) {
			return false
		}
		lost = region.Position{Origin: log, Seq: seq}
	}
	if lost.Seq > 0 && w.lastLostDependency != lost {
		w.cfg.Logger.Warn("dependency permanently lost: entries are applied without it", region.EntryAttr(lost.Origin, lost.Seq))
		w.lastLostDependency = lost
	}
	return true
}

// pruneUnappliedQueues drops the applied entries from memory, and returns the missing dependency of each log that is blocked.
func (w *Writer) pruneUnappliedQueues() map[crdt.Origin]position.BlockedEntry {
	waiting := map[crdt.Origin]position.BlockedEntry{}
	for origin, log := range w.unappliedQueues {
		for len(log.entries) > 0 && log.entries[0].Seq <= w.applied[origin] {
			log.payloadBytes -= len(log.entries[0].Payload)
			log.rows -= rowsOfEntries(log.entries[0])
			log.entries[0] = nil
			log.entries = log.entries[1:]
			log.blockedSince, log.lastAppliedAt = time.Time{}, time.Now()
		}
		if len(log.entries) == 0 {
			log.entries = nil
			p := w.session.Positions()[origin]
			w.mayHaveEntriesToApply = w.mayHaveEntriesToApply || p.Stored > p.Applied && !log.hasUnreadableEntry // The database may hold unapplied entries that are not queued in memory.
			continue
		}
		on, blocked := firstMissingDep(w.dependencies(log.entries[0]), w.applied)
		if !blocked {
			log.blockedSince = time.Time{}
			continue
		}
		if log.blockedSince.IsZero() {
			log.blockedSince = time.Now()
		}
		log.lastAwaitedLog = on.Origin
		waiting[origin] = position.BlockedEntry{MissingDep: on, Since: log.blockedSince}
	}
	return waiting
}

// firstMissingDep returns the first position in requiredDeps that is not applied yet, and whether there is one.
func firstMissingDep(requiredDeps, applied crdt.Vector) (region.Position, bool) {
	for _, origin := range requiredDeps.Origins() {
		if applied[origin] < requiredDeps[origin] {
			return region.Position{Origin: origin, Seq: requiredDeps[origin]}, true
		}
	}
	return region.Position{}, false
}

// missingDeps returns the dependencies of unapplied entries that are not stored here. They are reported to the peers,
// because a region that has lost those entries in a rollback must learn not to reuse their sequence numbers (I14).
func (w *Writer) missingDeps(stored crdt.Vector) crdt.Vector {
	missingDeps := crdt.Vector{}
	for origin, log := range w.unappliedQueues {
		if stored[origin] == w.applied[origin] {
			continue
		}
		for o, seq := range log.lastDeps { // The last entry suffices, because dependencies only grow along a log.
			if seq > stored[o] {
				missingDeps[o] = max(missingDeps[o], seq)
			}
		}
	}
	return missingDeps
}
