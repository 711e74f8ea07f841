package simulation

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// detectsRestore reports whether the region can detect a restore of kind how: the backup is a dump, or the stream has
// entries that the backup lacks.
func (m *machine) detectsRestore(how string) bool {
	h, _ := m.stream.snapshot()
	was := m.backup.tables.head
	shows := h.origin.Epoch > was.Origin.Epoch || h.origin == was.Origin && h.next() > was.Seq+1
	return how == "dump" || how == "database" && shows
}

// noteApplied records what the database has applied, before it is replaced.
func (m *machine) noteApplied() {
	if t := m.database.current(); t != nil {
		m.applied = m.applied.Clone()
		m.applied.Join(t.applied())
	}
}

// restoredTables returns the tables of the backup. If the restore is undetectable, they record the vector that it rolls
// back.
func (m *machine) restoredTables(how string) *tables {
	m.noteApplied()
	t := m.backup.tables.clone()
	if !m.detectsRestore(how) && t.synced {
		t.rolledBack = m.applied
	}
	return t
}

// noteDeletions records the deletions in e. It permits a record to diverge if e writes it after an undetected restore
// has rolled back its deletion, because other regions may have garbage-collected the tombstone.
func (w *World) noteDeletions(e *region.Entry) {
	var rolledBack crdt.Vector
	if t := w.machines[e.Origin.Region].database.current(); t != nil && !e.Origin.Unsynced() {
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

// mayDiverge reports whether the given record is exempt from all checks; see noteDeletions.
func (w *World) mayDiverge(class, key string) bool {
	for ref := range w.diverged {
		if ref.Key == key && ref.Class.String() == class {
			return true
		}
	}
	return false
}

// checkSynced checks that a region that was synced writes an unsynced epoch only if it had a reason to suspect a
// rollback.
func (w *World) checkSynced(e *region.Entry) {
	name := e.Origin.Region
	suspects := w.disksReplaced(name) || w.machines[name].refilling || w.mayFreeze || len(w.forceRemoved) > 0
	if e.Origin.Unsynced() && w.machines[name].synced && !suspects {
		w.fail("synced", "%s writes the unsynced epoch %d, although it was never restored", name, e.Origin.Epoch)
	}
}

// noteStart records whether m starts with a stream that cannot verify its database. A stream that is being refilled
// also cannot show that the database is synced.
func (w *World) noteStart(m *machine) {
	if h, _ := m.stream.snapshot(); h.exists {
		w.unconfirmed = w.unconfirmed || h.refilling || h.origin != m.database.head().Origin
		m.refilling = m.refilling || h.refilling
	}
}
