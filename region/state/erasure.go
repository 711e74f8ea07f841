package state

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// These limits bound the erasures that are still deleting records: their number, and their total number of prefixes and
// keys. A region rejects new erasures while either limit is reached.
const MaxActiveErasures, MaxActiveErasurePatterns = 10_000, 200_000

// erasureRules implements classRules for region.Erasures (I17).
type erasureRules struct{}

func (erasureRules) addWriteReads(r *Rows, w *region.Write)  { r.addErasureRead(w.Key) }
func (erasureRules) addEventReads(r *Rows, ev *region.Event) { r.addErasureRead(ev.Key) }

func (r *Rows) addErasureRead(id string) {
	if r.Erasures == nil {
		r.Erasures = map[string]*RowChange[*region.Erasure]{}
	}
	addToReadSet(r.Erasures, id)
}

// plan starts an erasure or records its progress. It rejects stale progress: the erasure may have advanced to a later
// stage, or the database may have been rolled back since the caller checked it.
func (erasureRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	step, now := *w.Erasure, p.Rows.Erasures[w.Key].New
	switch {
	case w.Op == region.StartErasure && (p.ActiveErasures.Len() >= MaxActiveErasures || p.ActiveErasures.PatternCount() >= MaxActiveErasurePatterns):
		return region.Result{}, &region.RetryLaterError{Reason: fmt.Sprintf("%d erasures with %d prefixes and keys are still deleting", p.ActiveErasures.Len(), p.ActiveErasures.PatternCount())}
	case w.Op == region.StartErasure:
	case now == nil || now.Stage > step.Stage || !p.Entry.Deps.Covers(w.BaseVersion):
		return region.Result{}, region.ErrErasureStageChanged
	case w.Op == region.FinishErasureStage:
		step.StageFinishedIn = []crdt.Origin{p.Entry.Origin}
	}
	result := p.emit(region.Event{Kind: region.ErasureStep, Key: w.Key, Erasure: &step})
	result.Value = w.Key
	return result, nil
}

func (erasureRules) apply(c *Tx, ev *region.Event, _ crdt.Meta, _ crdt.Vector) bool {
	c.mergeErasureProgress(c.Rows.Erasures[ev.Key], ev.Erasure)
	return false
}

func (erasureRules) join(j *snapshotMerger, ours, theirs *Row) {
	cell := &RowChange[*region.Erasure]{Old: ours.Erasure, New: ours.Erasure}
	if theirs.Erasure == nil || ours.Erasure.InStage(region.StageErased) {
		return
	}
	j.mergeErasureProgress(cell, theirs.Erasure)
	j.Rows.addErasureRead(ours.Key)
	j.Rows.Erasures[ours.Key] = cell
}

// mergeErasureProgress merges a progress update into the stored state of an erasure.
//
// It ignores this region's own "stage finished" mark if the mark arrives from a peer. The local database was then
// restored from a backup, and must do the work again.
//
// An erasure discards its list of keys after the deletion stage. A database that missed that stage cannot determine
// which conflict records contain erased data, so it drops all of them (I17).
func (c *Tx) mergeErasureProgress(cell *RowChange[*region.Erasure], step *region.Erasure) {
	received, was := *step, cell.New
	received.StageFinishedIn = slices.DeleteFunc(slices.Clone(step.StageFinishedIn), func(log crdt.Origin) bool { return log.Region == c.localRegion && log != c.localOrigin })
	cell.New = was.Join(&received)
	if step.Stage > region.StageDeleting && (was == nil || was.InStage(region.StageDeleting) && !was.StageFinishedBy(c.localRegion)) {
		c.Ledger.DeleteAllConflicts = true
	}
}

// checkAllowedByErasures rejects a write to a key that is being erased. It also rejects a late deletion on behalf of an erasure
// whose deletion stage is over, because clients may have written new data under the key since then.
func (p *Plan) checkAllowedByErasures(w *region.Write) error {
	if w.ErasureID != "" {
		if !p.Rows.Erasures[w.ErasureID].New.InStage(region.StageDeleting) {
			return region.ErrErasureStageChanged
		}
		return nil
	}
	adds := w.Class().Deletable() && w.Op != region.ExpireRecord && w.Op != region.RemoveOrphanedExpiry || w.Op == region.ClaimHandle && !w.Handle.OnlyIfHeld
	if adds && len(p.ActiveErasures.MatchingIDs(w.Class(), w.Key, w.Value)) > 0 {
		return region.ErrErased
	}
	return nil
}

// DropErasedConflicts removes the conflict records of keys that are being erased, because these records contain the
// written values. The conflict counts are unchanged.
func (a *LedgerDelta) DropErasedConflicts(erasing *region.ErasureIndex) {
	if erasing.Len() == 0 {
		return
	}
	a.Conflicts = slices.DeleteFunc(a.Conflicts, func(c Conflict) bool {
		lost, won := c.Claimants()
		return c.Class == region.Handle && lost+won == "" || len(erasing.MatchingIDs(c.Class, c.Key, lost))+len(erasing.MatchingIDs(c.Class, c.Key, won)) > 0
	})
}

// Claimants returns the losing and the winning holder in a conflict on a handle (unique name).
//
// Both can be empty if the writes were releases or reservations. Such a conflict cannot be attributed to a person, so
// every erasure removes it.
func (c Conflict) Claimants() (loser, winner string) {
	return region.ParseHandleState(c.Loser).Claimant, region.ParseHandleState(c.Winner).Claimant
}
