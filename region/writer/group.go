package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// group holds the client writes of one group commit. They become one entry of this region's log.
type group struct {
	members  []groupedWrite
	bytes    int
	logCount int        // the number of logs in the region's version vector
	mayHide  bool       // whether all regions support lazy deletion, which hides a record's rows and removes them later
	merged   mergeBatch // entries of peers, merged in the same transaction

	// If the commit's outcome is unknown, these fields hold its log entry and the end of the log before that entry. The
	// writer uses them to look up the outcome after it reconnects.
	entry *region.Entry
	head  store.Head
}

// groupedWrite is one write in a group commit, with the request that receives its result.
type groupedWrite struct {
	write   *region.Write
	request *request
	index   int // the index of the write in its request
	result  region.Result
	err     error
}

// formGroup collects queued writes, in order, for the next group commit, until the size limit is reached.
func (w *Writer) formGroup() *group {
	g := &group{logCount: len(w.applied), mayHide: w.basis().GenerationsEnabled}
	w.groupCount.Add(1)
	for w.currentRequest != nil {
		r := w.currentRequest
		if w.shouldShed(r) {
			r.refuse(errQueueFull)
		}
		i, ok, more := r.takeNext(g.fits)
		switch {
		case ok:
			g.members = append(g.members, groupedWrite{write: &r.writes[i], request: r, index: i})
			g.bytes += g.estimateSize(&r.writes[i])
		case more:
			return g
		default:
			w.currentRequest = nil
			w.pollQueues()
		}
	}
	return g
}

// fits reports whether the write w stays within the size limit of the group commit. The first write always fits. An
// atomic batch whose estimate exceeds the limit is therefore committed alone, and its exact size is checked later.
func (g *group) fits(w *region.Write) bool {
	return len(g.members) == 0 || g.bytes+g.estimateSize(w) <= state.MaxEventBytes
}

// noneAwaited reports whether no client waits for a peer to acknowledge a write of the group.
func (g *group) noneAwaited() bool {
	return !slices.ContainsFunc(g.members, func(m groupedWrite) bool { return m.write.AwaitsReplication || m.write.HasHandles() })
}

// estimateSize returns an upper bound of the bytes that the write w adds to a log entry. Writes that may be slow to
// process get an inflated estimate, so that fewer of them share a transaction.
func (g *group) estimateSize(w *region.Write) int {
	if w.Op == region.AtomicBatch && w.TextsReusedAfterEdit() != nil { // A batch that edits a text repeatedly is slow, so it is committed alone.
		return state.MaxEventBytes
	}
	if w.Op.Deletes() && !g.mayHide && (w.RecordClass == region.Prefs || w.RecordClass == region.Text) { // The deletion may drop any number of rows.
		return state.MaxEventBytes / 4
	}
	const perEvent = 64 // bytes for an event's kind, lengths, timestamps and a few event IDs
	n := 4*perEvent + len(w.Key) + len(w.Member) + len(w.Value)
	switch w.Class() {
	case region.Counter: // An event that deletes a counter lists the subtotal that each log has contributed.
		n += 24 * max(0, g.logCount-4)
	case region.Handle: // The event may also name the handle's current holder.
		n += 256 + len(w.Handle.ReserveFor)
	case region.Stock: // The event has a total for each escrow account.
		n += 128 * (8 + g.logCount)
	case region.Erasures:
		n += len(w.Erasure.String())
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

// setVectors puts the version vector of the group commit into each write's result, including the results saved for
// idempotent retries. It reports whether any new idempotency key must be saved.
func (g *group) setVectors(p *state.Plan) (remembered bool) {
	vector := p.VectorAfterCommit()
	for i := range g.members {
		if g.members[i].result.Vector == nil {
			g.members[i].result.Vector = vector
		}
	}
	for _, cell := range p.Rows.Idempotency {
		if cell.New.KeyAlreadyUsed() && cell.New.Result.Vector == nil {
			cell.New.Result.Vector, remembered = vector, true
		}
	}
	return remembered
}

func (g *group) respond() {
	for i := range g.members {
		m := &g.members[i]
		m.request.setResult(m.index, m.result, m.err)
	}
}

// fail reports err as the result of every write of the group.
func (g *group) fail(err error) {
	for i := range g.members {
		g.members[i].result, g.members[i].err = region.Result{}, err
	}
	g.respond()
}
