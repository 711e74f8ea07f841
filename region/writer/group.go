package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// group holds the accepted writes that are committed together as one entry of the own log.
type group struct {
	members  []groupedWrite
	bytes    int
	logCount int        // the number of logs in the region's version vector
	mayHide  bool       // whether all regions read the format in which a deletion may hide rows instead of dropping them
	merged   mergeBatch // entries of peers, merged in the same transaction

	// entry and the log's head before it are set if the commit is in doubt, so that the next session can find its
	// outcome.
	entry *region.Entry
	head  store.Head
}

// groupedWrite is one write of a group, and the request that receives its result.
type groupedWrite struct {
	write   *region.Write
	request *request
	index   int // the index of the write in its request
	result  region.Result
	err     error
}

// formGroup takes accepted writes, in order, until the group is full.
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

// fits reports whether w may join the group. The first write always fits, so an atomic batch with a high size estimate
// forms its own group, whose exact size is checked during planning.
func (g *group) fits(w *region.Write) bool {
	return len(g.members) == 0 || g.bytes+g.estimateSize(w) <= state.MaxEventBytes
}

// noneAwaited reports whether no client waits for a peer to acknowledge a write of the group.
func (g *group) noneAwaited() bool {
	return !slices.ContainsFunc(g.members, func(m groupedWrite) bool { return m.write.Awaited || m.write.HasHandles() })
}

// estimateSize returns an upper bound of the bytes that w adds to an entry. The estimate is inflated for writes that
// may be slow to plan.
func (g *group) estimateSize(w *region.Write) int {
	if w.Op == region.Atomic && w.ReeditedTexts() != nil { // Planning this batch may take as long as a full group.
		return state.MaxEventBytes
	}
	if w.Op.Deletes() && !g.mayHide && (w.RecordClass == region.Prefs || w.RecordClass == region.Text) { // The deletion may drop any number of rows.
		return state.MaxEventBytes / 4
	}
	const perEvent = 64 // kind, lengths, stamps, and the dots of a few origins
	n := 4*perEvent + len(w.Key) + len(w.Member) + len(w.Value)
	switch w.Class() {
	case region.Counter: // The deletion of a counter lists the share of each log.
		n += 24 * max(0, g.logCount-4)
	case region.Handle: // The event may include the current claimant.
		n += 256 + len(w.Handle.ReserveFor)
	case region.Stock: // The event has a total for each escrow account.
		n += 128 * (8 + g.logCount)
	case region.Erasures:
		n += len(w.Erasure.String())
	}
	for i := range w.Lines {
		n += g.estimateSize(&w.Lines[i])
	}
	n += 12 * min(w.Text.Remove, state.MaxRemovedRanges)
	for i := range w.Fields {
		n += 24 + len(w.Fields[i].Name) + len(w.Fields[i].Value)
	}
	return n
}

// setVectors sets the version vector of the whole group in its results, and in the results that are stored under
// idempotency keys. It reports whether any idempotency key is new.
func (g *group) setVectors(p *state.Plan) (remembered bool) {
	vector := p.Vector()
	for i := range g.members {
		if g.members[i].result.Vector == nil {
			g.members[i].result.Vector = vector
		}
	}
	for _, cell := range p.Rows.Idempotency {
		if cell.New.Used() && cell.New.Result.Vector == nil {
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
