package writer

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// commitGroup holds the client writes of one group commit. They become one or more entries of this region's log.
type commitGroup struct {
	kind                schedule.Kind
	withRequests        bool // whether requests join this slice of batches
	rows, maxRows       int
	expectedRequests    int // see schedule.Transaction
	writes              []groupedWrite
	estimatedBytes      int
	numLogsInVector     int        // the number of logs in the region's version vector
	lazyDeletionEnabled bool       // whether all regions support lazy deletion, which hides a record's rows and removes them later
	piggybackedMerge    mergeBatch // entries of peers, merged in the same transaction

	// If the commit's outcome is unknown, these fields hold its log entries and the end of the log before them. The
	// writer uses them to look up the outcome after it reconnects.
	inDoubtEntries   []*region.Entry
	headBeforeCommit store.LogHead
}

// groupedWrite is one write in a group commit, with the request that receives its result.
type groupedWrite struct {
	write          *region.Write
	request        *request
	indexInRequest int // the index of the write in its request
	result         region.Result
	err            error
}

// fillGroup moves queued writes of a kind into g, in order, until g is full or a task is next.
func (w *Writer) fillGroup(g *commitGroup, kind schedule.Kind) {
	g.numLogsInVector, g.lazyDeletionEnabled = len(w.applied), w.txContext().GenerationsEnabled
	now := time.Now()
	for r := w.queues.first(kind); r != nil && r.task == nil; r = w.queues.first(kind) {
		if kind == schedule.Requests && !r.hasBegun() && w.queues.adaptLimit(r, now) {
			r.failRemaining(region.ErrOverloaded)
		}
		i, ok, more := r.takeNextWrite(g.fits)
		if ok && i == 0 {
			w.recordQueueTime(kind, max(0, now.Sub(r.admittedAt)))
		}
		for ; ok; i, ok, more = r.takeNextWrite(g.fits) {
			g.writes = append(g.writes, groupedWrite{write: &r.writes[i], request: r, indexInRequest: i})
			g.estimatedBytes += g.estimateSize(&r.writes[i])
			g.rows += rowsOf(&r.writes[i])
		}
		if more {
			return
		}
		w.queues.pop(kind)
	}
}

// fits reports whether w fits within the group commit's size limit. The first write always fits, so an oversized write
// gets a group to itself.
func (g *commitGroup) fits(w *region.Write) bool {
	return len(g.writes) == 0 || g.rows < g.maxRows && g.estimatedBytes+g.estimateSize(w) <= state.MaxEventBytes
}

// numRequests returns the number of requests that have writes in the group. The writes of a request are adjacent.
func (g *commitGroup) numRequests() (n int) {
	for i := range g.writes {
		if i == 0 || g.writes[i].request != g.writes[i-1].request {
			n++
		}
	}
	return n
}

// needsNoPeerAck reports whether no client waits for a peer to acknowledge a write of the group.
func (g *commitGroup) needsNoPeerAck() bool {
	return !slices.ContainsFunc(g.writes, func(m groupedWrite) bool { return m.write.AwaitsReplication || m.write.ChangesHandles() })
}

// estimateSize returns an upper bound of the bytes that the write w adds to a log entry. Writes that may be slow to
// process get an inflated estimate, so that fewer of them share a transaction.
func (g *commitGroup) estimateSize(w *region.Write) int {
	if w.Op == region.AtomicBatch && w.TextKeysWrittenAgainInBatch() != nil { // A batch that edits a text repeatedly is slow, so it is committed alone.
		return state.MaxEventBytes
	}
	if w.Op.Deletes() && !g.lazyDeletionEnabled && (w.RecordClass == region.Prefs || w.RecordClass == region.Text) { // Deleting a multi-row record may be slow, so allow only a few per commit.
		return state.MaxEventBytes / 4
	}
	const perEvent = 64 // bytes for an event's kind, lengths, timestamps and a few event IDs
	n := 4*perEvent + len(w.Key) + len(w.Member) + len(w.Value)
	switch w.Class() {
	case region.Counter: // An event that deletes a counter lists the subtotal that each log has contributed.
		n += 24 * max(0, g.numLogsInVector-4)
	case region.Handle: // The event may also name the handle's current holder.
		n += 256 + len(w.Handle.ReserveFor)
	case region.Stock: // A stock event carries one total for each escrow account.
		n += 128 * (8 + g.numLogsInVector)
	case region.Erasures:
		n += len(w.Erasure.String())
	}
	if w.IfMatch != nil && w.Class() == region.Prefs { // The condition may examine thousands of fields.
		n += state.MaxEventBytes / 128
	}
	for i := range w.BatchWrites {
		n += g.estimateSize(&w.BatchWrites[i])
	}
	n += 12 * min(w.Text.RemoveCount, state.MaxRemovedRanges)
	for i := range w.Fields {
		n += 24 + len(w.Fields[i].Name) + len(w.Fields[i].Value)
	}
	return n
}

func (g *commitGroup) sendResults() {
	for i := range g.writes {
		m := &g.writes[i]
		m.request.setResult(m.indexInRequest, m.result, m.err)
	}
}

// fail reports err as the result of every write of the group.
func (g *commitGroup) fail(err error) {
	for i := range g.writes {
		g.writes[i].result, g.writes[i].err = region.Result{}, err
	}
	g.sendResults()
}
