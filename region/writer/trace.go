package writer

import (
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// traces returns the traces of the requests that have trace logging enabled and contributed a write to the log entry e.
func (g *commitGroup) traces(e *region.Entry) (all []*trace.Request) {
	for i := range g.writes {
		m := &g.writes[i]
		if t := m.request.trace; t.ShouldLog() && m.err == nil && m.result.Position == positionOf(e) && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all
}

func positionOf(e *region.Entry) region.Position {
	return region.Position{Origin: e.Origin, Seq: e.Seq}
}

// markTraced marks the log entry e if it contains a write of a traced request. It must run before the commit, because
// the shipper may read the entry from the database immediately afterwards.
func (w *Writer) markTraced(g *commitGroup, e *region.Entry) {
	if e.Traced = g.traces(e) != nil; e.Traced {
		w.tracedEntries.Add(positionOf(e))
	}
}

// IsEntryTraced reports whether the entry at position p of this region's log contains a write of a traced request. Only recent
// entries are remembered.
func (w *Writer) IsEntryTraced(p region.Position) bool { return w.tracedEntries.Has(p) }

// logCommitted logs the positions of the committed entries for each traced request in the group commit.
func (g *commitGroup) logCommitted(entries []*region.Entry) {
	for _, e := range entries {
		if !e.Traced {
			continue
		}
		for _, t := range g.traces(e) {
			t.LogCommit(e)
		}
	}
}
