package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

const (
	// idempotencyTTL is how long idempotency keys are kept.
	idempotencyTTL = 5 * time.Second
	// localGCTimeout is the time allowed for garbage collection that a region can do without its peers.
	localGCTimeout = 20 * time.Second
	// expiryGCTimeout is the time allowed for deleting an expired record while all regions are up. It includes the
	// first 30 s, during which only the region that set the expiry may delete the record.
	expiryGCTimeout = 30*time.Second + localGCTimeout
)

// checkGCProgress checks that the named regions have collected their garbage. The schedule must have been free of new
// faults for localGCTimeout, or for expiryGCTimeout if names lists all regions.
func (w *World) checkGCProgress(names []string) {
	for _, name := range names {
		t := w.machine(name).database.currentTables()
		w.checkPinnedKeyPlacement(name, t)
		if left := w.findGarbage(t, len(names) == len(w.regions())); left != "" {
			w.recordViolation("progress", "at %s, with %s up, %s still has %s", time.Since(w.startedAt), names, name, left)
		}
	}
}

// findGarbage describes an item in t that should have been deleted by now, or returns "".
func (w *World) findGarbage(t *tables, allUp bool) string {
	for key, at := range t.idempotencyKeyTimes {
		if time.Since(at) > idempotencyTTL+localGCTimeout {
			return "the idempotency key " + key
		}
	}
	for _, row := range t.rows {
		expiry := region.Expiry(row.Register.Value)
		switch {
		case memrows.IsExpiryRow(row) && t.pinnedPrefixes.IsPinned(row.Class, row.Key) && expiry.Passed(time.Now().Add(-localGCTimeout)),
			memrows.IsExpiryRow(row) && allUp && expiry.Passed(time.Now().Add(-expiryGCTimeout)):
			return fmt.Sprintf("the expired record %s %s", row.Class, row.Key)
		case row.LifecycleRowName != "" || !row.Class.Deletable():
		case !slices.ContainsFunc(t.rows.ForKey(row.Class, row.Key), func(r state.Row) bool { return memrows.Format(r) == memrows.Format(row) }):
			return "the hidden row " + memrows.Format(row)
		case w.rowAwaitsErasure(t.rows, row):
			return "the erased row " + memrows.Format(row)
		}
	}
	return ""
}

// rowAwaitsErasure reports whether the row belongs to a record that a running erasure has yet to delete.
func (w *World) rowAwaitsErasure(rows memrows.Rows, row state.Row) bool {
	name, _, _ := strings.Cut(row.Key, "/")
	p := w.dataSubjects[name]
	return p != nil && rows.Erasure(p.erasureID) != nil && rows.Erasure(p.erasureID).InStage(region.StageDeleting) &&
		rows.Read([]region.Ref{{Class: row.Class, Key: row.Key}}, nil, 1<<30, nil).Items[0].Exists
}

// checkStreamRetention checks that a rebuilt NATS stream still has the recent log entries. It applies only to a lone
// region, which has no other source for them after a database restore.
func (w *World) checkStreamRetention(m *machine, t *tables) {
	if len(w.machines) > 1 || w.maxSkew > 0 || w.violation != nil {
		return
	}
	h, _ := m.stream.snapshot()
	at, written := w.commitTimes[region.Position{Origin: h.origin, Seq: h.initialSeq - 1}]
	if written && h.origin == t.logHead.Origin && max(t.logHead.Seq+1, h.nextSeq())-h.initialSeq <= streamCapacity/2 && time.Since(at) < w.logRetention()/10 {
		w.recordViolation("stream", "the stream of %s begins with entry %d, and the one before is only %s old", m.name, h.initialSeq, time.Since(at))
	}
}
