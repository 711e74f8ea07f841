package simulation

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// detectsRestore reports whether the region can detect a restore without its peers. It always detects a restored dump.
// It detects restored database files if its NATS stream is ahead of them.
func (m *machine) detectsRestore(restoreKind string) bool {
	h, _ := m.stream.snapshot()
	was := m.backup.tables.logHead
	shows := h.origin.Epoch > was.Origin.Epoch || h.origin == was.Origin && h.nextSeq() > was.Seq+1
	return restoreKind == "dump" || restoreKind == "database" && shows
}

// noteAppliedVector records what the database has applied, before it is replaced.
func (m *machine) noteAppliedVector() {
	if t := m.database.currentTables(); t != nil {
		m.appliedByPreviousDatabases = m.appliedByPreviousDatabases.Clone()
		m.appliedByPreviousDatabases.Join(t.appliedVector())
	}
}

// restoredTables returns a copy of the backup's tables. For an undetectable restore, the copy also records which
// entries were rolled back, for the checks.
func (m *machine) restoredTables(restoreKind string) *tables {
	m.noteAppliedVector()
	t := m.backup.tables.clone()
	if !m.detectsRestore(restoreKind) && t.syncedWithPeer {
		t.appliedBeforeRollback = m.appliedByPreviousDatabases
	}
	return t
}

// noteDeletions records the deletions in a new log entry. It also permits a record to diverge if the entry writes it
// after an undetected restore undid its deletion. Some peers may have purged the tombstone by then, and others not.
func (w *World) noteDeletions(e *region.Entry) {
	var rolledBack crdt.Vector
	if t := w.machines[e.Origin.Region].database.currentTables(); t != nil && !e.Origin.Unsynced() {
		rolledBack = t.appliedBeforeRollback
	}
	missed := func(d region.Position) bool {
		return d.Origin != e.Origin && e.Deps[d.Origin] < d.Seq && d.Seq <= rolledBack[d.Origin]
	}
	for _, ev := range e.Events {
		ref := region.Ref{Class: ev.Class(), Key: ev.Key}
		if slices.ContainsFunc(w.deletionPositions[ref], missed) {
			w.recordsAllowedToDiverge[ref] = true
		}
		if ev.Kind == region.RecordDelete {
			w.deletionPositions[ref] = append(w.deletionPositions[ref], region.Position{Origin: e.Origin, Seq: e.Seq})
		}
	}
}

// recordMayDiverge reports whether the record is exempt from all checks, because a restore undid its deletion.
func (w *World) recordMayDiverge(class, key string) bool {
	for ref := range w.recordsAllowedToDiverge {
		if ref.Key == key && ref.Class.String() == class {
			return true
		}
	}
	return false
}

// checkUnsyncedEpochJustified checks that a synced region becomes unsynced again only after a fault such as a restore.
func (w *World) checkUnsyncedEpochJustified(e *region.Entry) {
	name := e.Origin.Region
	suspects := w.disksReplaced(name) || w.machines[name].startedDuringStreamRefill || w.stockMayBeFrozen || len(w.forceRemovedRegions) > 0
	if e.Origin.Unsynced() && w.machines[name].everSyncedWithPeer && !suspects {
		w.recordViolation("synced", "%s writes the unsynced epoch %d, although it was never restored", name, e.Origin.Epoch)
	}
}

// noteStreamAtStart records whether the machine starts with an incomplete or outdated NATS stream. A region detects a
// database rollback by comparing the database with its stream. Without a current stream it may suspect one.
func (w *World) noteStreamAtStart(m *machine) {
	if h, _ := m.stream.snapshot(); h.exists {
		w.startedWithStaleStream = w.startedWithStaleStream || h.isBeingRefilled || h.origin != m.database.logHead().Origin
		m.startedDuringStreamRefill = m.startedDuringStreamRefill || h.isBeingRefilled
	}
}
