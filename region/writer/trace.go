package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// traces returns the traces of the logged requests that have a write in e, the group's entry.
func (g *group) traces(e *region.Entry) (all []*trace.Request) {
	for i := range g.members {
		m := &g.members[i]
		if t := m.request.trace; t.Logged() && m.err == nil && m.result.Position == positionOf(e) && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all
}

func positionOf(e *region.Entry) region.Position {
	return region.Position{Origin: e.Origin, Seq: e.Seq}
}

// markTraced marks the entry e of g if it has a traced write. This precedes the commit, after which the shipper may
// read e from the outbox.
func (w *Writer) markTraced(g *group, e *region.Entry) {
	if e.Traced = g.traces(e) != nil; e.Traced {
		w.traced.Add(positionOf(e))
	}
}

// Traced reports whether a recent entry of the own log has a write of a logged request.
func (w *Writer) Traced(p region.Position) bool { return w.traced.Has(p) }

// logCommitted logs the position of the committed entry e for each traced request of g. e may be nil.
func (g *group) logCommitted(e *region.Entry) {
	if e != nil && e.Traced {
		for _, t := range g.traces(e) {
			t.LogCommit(e)
		}
	}
}
