package simulation

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/testkit/memrows"
	"github.com/pangea-db/pangea/region"
)

// SaveCompleteness implements node.Store. It records the watermark so that checkCompletenessWatermarks can verify it
// later.
func (d *simStore) SaveCompleteness(_ context.Context, c region.WriteWatermarks) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.down || d.dead || d.tables == nil {
		return errDown
	}
	if d.tables.applied().Covers(c.Applied) {
		d.watermarks = append(d.watermarks, c)
	}
	return nil
}

// checkCompletenessWatermarks checks every watermark that a region has published in the SQL view report.complete. A
// watermark is a time up to which the region claims to have all writes. The region must have applied all surviving log
// entries committed before that time, allowing for the injected clock skew.
func (w *World) checkCompleteness() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	kept := crdt.Vector{}
	for _, name := range w.regions() {
		if t := w.machine(name).database.current(); t != nil {
			kept.Join(t.applied())
		}
	}
	for m := range maps.Values(w.machines) {
		m.database.mu.Lock()
		claims := m.database.watermarks
		m.database.mu.Unlock()
		for _, c := range claims {
			if missing, at, found := w.findUncovered(c, kept); found {
				return audit.BrokenPromisef("report.complete", "%s has claimed the writes of %s until %s without entry %d of %s, which is of %s",
					m.name, missing.Origin.Region, c.CompleteUntil[missing.Origin.Region].Sub(w.begun), missing.Seq, missing.Origin, at.Sub(w.begun))
			}
		}
	}
	return nil
}

// findEntryMissingFromWatermark returns a log entry that disproves the watermark c: the entry was committed before the
// watermark's time, but was not applied. Only entries covered by the version vector kept count.
func (w *World) findUncovered(c region.WriteWatermarks, kept crdt.Vector) (next region.Position, at time.Time, found bool) {
	for log, last := range kept {
		next = region.Position{Origin: log, Seq: c.Applied[log] + 1}
		if at = w.commitTimes[next]; next.Seq <= last && !w.wasLost(next) && at.Add(2*w.maxSkew).Before(c.CompleteUntil[log.Region]) {
			return next, at, true
		}
	}
	return next, at, false
}

// noteRevived records the entries that a backup is about to bring back although no current database has them.
func (w *World) noteRevived(backup crdt.Vector) {
	known := crdt.Vector{}
	for _, m := range w.machines {
		known.Join(m.database.current().stored())
	}
	for log, seq := range backup {
		if seq > known[log] {
			w.revived = append(w.revived, region.Position{Origin: log, Seq: known[log]})
		}
	}
}

// wasLost reports whether entry existed only in a backup at some time.
func (w *World) wasLost(entry region.Position) bool {
	return slices.ContainsFunc(w.revived, func(end region.Position) bool { return end.Origin == entry.Origin && end.Seq < entry.Seq })
}

// differOnlyByRestoredRows reports whether all differences between two databases are permitted. A field or handle that
// a backup has brought back may differ, because one region may already have garbage-collected its later removal. The
// records in recordsAllowedToDiverge may differ too.
func (w *World) differByRevived(a, b *tables) bool {
	revived := map[string]bool{}
	for _, row := range slices.Concat(a.rows.Sorted(), b.rows.Sorted()) {
		removable := row.Class == region.Prefs || row.Class == region.Handle
		revived[memrows.Format(row)] = removable && w.wasLost(region.Position{Origin: row.Register.Origin, Seq: row.Register.Seq}) ||
			w.mayDiverge(row.Class.String(), row.Key)
	}
	for ref := range w.diverged {
		revived[ref.Class.String()+" "+ref.Key] = true // also ignore the extra line by which comparableRows shows that the record exists
	}
	rest := func(t *tables) []string {
		return slices.DeleteFunc(t.comparableRows(), func(row string) bool { return revived[row] })
	}
	return slices.Equal(rest(a), rest(b))
}
