package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// group is the accepted writes that become one entry of the own log.
type group struct {
	members []member
	bytes   int
	logs    int      // that the region has applied
	mayHide bool     // all regions read the format in which a deletion may hide rows
	with    arrivals // entries of peers, merged in the same transaction

	entry *region.Entry // and the head before it, for settle
	head  store.Head
}

// member is one write of a group, and where its answer goes.
type member struct {
	write  *region.Write
	to     *request
	index  int // of the write in its request
	result region.Result
	err    error
}

// gather takes accepted writes, in order, until the group is full.
func (w *Writer) gather() *group {
	g := &group{logs: len(w.applied), mayHide: w.basis().Generations}
	w.groups.Add(1)
	for w.current != nil {
		r := w.current
		if w.late(r) {
			r.refuse(errCrowded)
		}
		i, ok, more := r.take(g.fits)
		switch {
		case ok:
			g.members = append(g.members, member{write: &r.writes[i], to: r, index: i})
			g.bytes += g.size(&r.writes[i])
		case more:
			return g
		default:
			w.current = nil
			w.drain()
		}
	}
	return g
}

// fits reports whether a write may join the group. An atomic batch whose bound is too high is alone, and the plan measures it.
func (g *group) fits(w *region.Write) bool {
	return len(g.members) == 0 || g.bytes+g.size(w) <= state.MaxEvents
}

// quiet reports whether nobody waits until peers store a write of the group.
func (g *group) quiet() bool {
	return !slices.ContainsFunc(g.members, func(m member) bool { return m.write.Awaited || m.write.HasHandles() })
}

// size is an upper bound of what a write adds to an entry, in bytes. It is higher for a write that may take long.
func (g *group) size(w *region.Write) int {
	if w.Op == region.Atomic && w.ReeditedTexts() != nil { // to plan it may take as long as a whole group
		return state.MaxEvents
	}
	if w.Op.Deletes() && !g.mayHide && (w.Of == region.Prefs || w.Of == region.Text) { // it may drop any number of rows
		return state.MaxEvents / 4
	}
	const perEvent = 64 // kind, lengths, stamps, and the dots of a few origins
	n := 4*perEvent + len(w.Key) + len(w.Member) + len(w.Value)
	switch w.Class() {
	case region.Counter: // its deletion lists each share
		n += 24 * max(0, g.logs-4)
	case region.Handle: // the event may have the present claimant
		n += 256 + len(w.Handle.ReserveFor)
	case region.Stock: // a total for each till
		n += 128 * (8 + g.logs)
	case region.Erasures:
		n += len(w.Erasure.String())
	}
	for i := range w.Lines {
		n += g.size(&w.Lines[i])
	}
	n += 12 * min(w.Text.Remove, state.MaxRemoved)
	for i := range w.Fields {
		n += 24 + len(w.Fields[i].Name) + len(w.Fields[i].Value)
	}
	return n
}

// complete adds the vector of the whole group to its results and to the answers that are remembered
// under idempotency keys. It reports whether there are new ones of these.
func (g *group) complete(p *state.Plan) (remembered bool) {
	vector := p.Vector()
	for i := range g.members {
		if g.members[i].result.Vector == nil {
			g.members[i].result.Vector = vector
		}
	}
	for _, cell := range p.Rows.Once {
		if cell.Now.Used() && cell.Now.Result.Vector == nil {
			cell.Now.Result.Vector, remembered = vector, true
		}
	}
	return remembered
}

func (g *group) answer() {
	for i := range g.members {
		m := &g.members[i]
		m.to.answer(m.index, m.result, m.err)
	}
}

// fail answers every write of the group with err.
func (g *group) fail(err error) {
	for i := range g.members {
		g.members[i].result, g.members[i].err = region.Result{}, err
	}
	g.answer()
}
