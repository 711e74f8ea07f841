package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// traces are those of the logged requests that have a write in e, the entry of the group.
func (g *group) traces(e *region.Entry) (all []*trace.Request) {
	for i := range g.members {
		m := &g.members[i]
		if t := m.to.trace; t.Logged() && m.err == nil && m.result.Position == placeOf(e) && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all
}

func placeOf(e *region.Entry) region.Position { return region.Position{Origin: e.Origin, Seq: e.Seq} }

// markTraced marks the entry of a group before it is committed: from then on the shipper may find it in the outbox.
func (w *Writer) markTraced(g *group, e *region.Entry) {
	if e.Traced = g.traces(e) != nil; e.Traced {
		w.traced.Add(placeOf(e))
	}
}

// Traced reports whether a recent entry of the own log has a write of a logged request.
func (w *Writer) Traced(p region.Position) bool { return w.traced.Has(p) }

// logCommitted joins the trace of each logged request to the committed entry of the group, which may be nil.
func (g *group) logCommitted(e *region.Entry) {
	if e != nil && e.Traced {
		for _, t := range g.traces(e) {
			t.Committed(e)
		}
	}
}
