package simulation

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// SaveWriteWatermarks implements node.Store. It records the watermark so that checkCompletenessWatermarks can verify it
// later.
func (d *simStore) SaveWriteWatermarks(_ context.Context, c region.WriteWatermarks) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.down || d.processKilled || d.tables == nil {
		return errDatabaseDown
	}
	if d.tables.appliedVector().Covers(c.Applied) {
		d.publishedWatermarks = append(d.publishedWatermarks, c)
	}
	return nil
}

// checkCompletenessWatermarks checks every published watermark, the time up to which a region claims to have all
// writes. The region must have applied every surviving log entry from before that time, allowing for clock skew.
func (w *World) checkCompletenessWatermarks() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	kept := crdt.Vector{}
	for _, name := range w.regions() {
		if t := w.machine(name).database.currentTables(); t != nil {
			kept.Join(t.appliedVector())
		}
	}
	for m := range maps.Values(w.machines) {
		m.database.mu.Lock()
		claims := m.database.publishedWatermarks
		m.database.mu.Unlock()
		for _, c := range claims {
			if missing, at, found := w.findEntryMissingFromWatermark(c, kept); found {
				return audit.GuaranteeViolationf("report.complete", "%s has claimed the writes of %s until %s without entry %d of %s, which is of %s",
					m.name, missing.Origin.Region, c.CompleteUntil[missing.Origin.Region].Sub(w.startedAt), missing.Seq, missing.Origin, at.Sub(w.startedAt))
			}
		}
	}
	return nil
}

// findEntryMissingFromWatermark returns a log entry that was committed before watermark c, but was not applied. It
// ignores entries beyond survivingVector.
func (w *World) findEntryMissingFromWatermark(c region.WriteWatermarks, survivingVector crdt.Vector) (next region.Position, at time.Time, found bool) {
	for log, last := range survivingVector {
		next = region.Position{Origin: log, Seq: c.Applied[log] + 1}
		if at = w.commitTimes[next]; next.Seq <= last && !w.existedOnlyInBackup(next) && at.Add(2*w.maxSkew).Before(c.CompleteUntil[log.Region]) {
			return next, at, true
		}
	}
	return next, at, false
}

// noteBackupOnlyEntries records the entries that a backup is about to bring back although no current database has them.
func (w *World) noteBackupOnlyEntries(backup *tables) {
	known := crdt.Vector{}
	for _, m := range w.machines {
		known.Join(m.database.currentTables().storedVector())
	}
	for log, seq := range backup.storedVector() {
		if seq > known[log] {
			w.logEndsBeforeRestore = append(w.logEndsBeforeRestore, region.Position{Origin: log, Seq: known[log]})
			w.permitDivergenceOfDeletedRecords(backup.entriesFrom(log, known[log]+1))
		}
	}
}

// permitDivergenceOfDeletedRecords exempts the records that revived entries change, if another entry has deleted them.
// Only some regions may still have that tombstone.
func (w *World) permitDivergenceOfDeletedRecords(revived []*region.Entry) {
	for _, e := range revived {
		for _, ev := range e.Events {
			ref := region.Ref{Class: ev.Class(), Key: ev.Key}
			if slices.ContainsFunc(w.deletionPositions[ref], func(d region.Position) bool { return d.Origin != e.Origin && d.Seq > e.Deps[d.Origin] }) {
				w.recordsAllowedToDiverge[ref] = true
			}
		}
	}
}

// existedOnlyInBackup reports whether entry existed only in a backup at some time.
func (w *World) existedOnlyInBackup(entry region.Position) bool {
	return slices.ContainsFunc(w.logEndsBeforeRestore, func(end region.Position) bool { return end.Origin == entry.Origin && end.Seq < entry.Seq })
}

// differOnlyByRestoredRows reports whether two databases differ only in rows that a restore brought back. Such rows may
// diverge, because some regions may already have purged the tombstones that would delete them.
func (w *World) differOnlyByRestoredRows(a, b *tables) bool {
	revived := map[string]bool{}
	for _, row := range slices.Concat(a.rows.Sorted(), b.rows.Sorted()) {
		removable := row.Class == region.Prefs || row.Class == region.Handle
		revived[memrows.Format(row)] = removable && w.existedOnlyInBackup(region.Position{Origin: row.Register.Origin, Seq: row.Register.Seq}) ||
			w.recordMayDiverge(row.Class.String(), row.Key)
	}
	for ref := range w.recordsAllowedToDiverge {
		revived[ref.Class.String()+" "+ref.Key] = true // also ignore whether the record exists at all
	}
	rest := func(t *tables) []string {
		return slices.DeleteFunc(t.comparableRows(), func(row string) bool { return revived[row] })
	}
	return slices.Equal(rest(a), rest(b))
}
