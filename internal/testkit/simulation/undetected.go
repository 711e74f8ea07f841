package simulation

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// detects reports whether a restore of the backup leaves a sign: it is a dump, or the stream has entries that it lacks.
func (m *machine) detects(how string) bool {
	h, _ := m.stream.look()
	was := m.backup.tables.head
	shows := h.origin.Epoch > was.Origin.Epoch || h.origin == was.Origin && h.next() > was.Seq+1
	return how == "dump" || how == "database" && shows
}

// noteApplied records what the database has applied, before it is replaced.
func (m *machine) noteApplied() {
	if t := m.database.now(); t != nil {
		m.applied = m.applied.Clone()
		m.applied.Join(t.applied())
	}
}

// restored returns the tables of the backup. If the restore leaves no sign, they record what it has rolled back.
func (m *machine) restored(how string) *tables {
	m.noteApplied()
	t := m.backup.tables.clone()
	if !m.detects(how) && t.synced {
		t.rolledBack = m.applied
	}
	return t
}

// noteDeletions records the deletions of an entry. It excuses a record that a region writes after an undetected restore, if that
// has rolled back a deletion of the record: other regions may have garbage-collected the deletion.
func (w *World) noteDeletions(e *region.Entry) {
	var rolledBack crdt.Vector
	if t := w.machines[e.Origin.Region].database.now(); t != nil && !e.Origin.Unmet() {
		rolledBack = t.rolledBack
	}
	missed := func(d region.Position) bool {
		return d.Origin != e.Origin && e.Deps[d.Origin] < d.Seq && d.Seq <= rolledBack[d.Origin]
	}
	for _, ev := range e.Events {
		ref := region.Ref{Class: ev.Class(), Key: ev.Key}
		if slices.ContainsFunc(w.deletions[ref], missed) {
			w.diverged[ref] = true
		}
		if ev.Kind == region.RecordDelete {
			w.deletions[ref] = append(w.deletions[ref], region.Position{Origin: e.Origin, Seq: e.Seq})
		}
	}
}

// excused reports whether nothing is promised of a record.
func (w *World) excused(class, key string) bool {
	for ref := range w.diverged {
		if ref.Key == key && ref.Class.String() == class {
			return true
		}
	}
	return false
}

// checkSynced looks for an unmet epoch of a region that was synced, and has had no reason to suspect a restore since.
func (w *World) checkSynced(e *region.Entry) {
	name := e.Origin.Region
	suspects := w.replaced(name) || w.machines[name].refilling || w.mayFreeze || len(w.given) > 0
	if e.Origin.Unmet() && w.machines[name].synced && !suspects {
		w.fail("synced", "%s writes the unmet epoch %d, although it was never restored", name, e.Origin.Epoch)
	}
}

// noteStart records that a region starts with a stream that cannot confirm its database. One that is being refilled does not
// show that the database is synced either.
func (w *World) noteStart(m *machine) {
	if h, _ := m.stream.look(); h.exists {
		w.unconfirmed = w.unconfirmed || h.refill || h.origin != m.database.head().Origin
		m.refilling = m.refilling || h.refill
	}
}
