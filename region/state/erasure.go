package state

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A region refuses an order while so many erasures, or so many of their prefixes and keys, are in the stage region.Deleting.
const MaxDeleting, MaxDeletingTerms = 10_000, 200_000

// erasures are the rules of region.Erasures (I17).
type erasures struct{}

func (erasures) want(r *Rows, w *region.Write)       { r.wantErasure(w.Key) }
func (erasures) wantEvent(r *Rows, ev *region.Event) { r.wantErasure(ev.Key) }

func (r *Rows) wantErasure(id string) {
	if r.Erasures == nil {
		r.Erasures = map[string]*Cell[*region.Erasure]{}
	}
	want(r.Erasures, id)
}

// plan orders an erasure, or takes a step of one.
func (erasures) plan(p *Plan, w *region.Write) (region.Result, error) {
	step, now := *w.Erasure, p.Rows.Erasures[w.Key].Now
	switch {
	case w.Op == region.OrderErasure && (p.Erasing.Len() >= MaxDeleting || p.Erasing.Terms() >= MaxDeletingTerms):
		return region.Result{}, &region.NotYet{Why: fmt.Sprintf("%d erasures with %d prefixes and keys are still deleting", p.Erasing.Len(), p.Erasing.Terms())}
	case w.Op == region.OrderErasure:
	case now == nil || now.Stage > step.Stage || !p.Entry.Deps.Covers(w.Seen):
		return region.Result{}, region.ErrMovedOn
	case w.Op == region.FinishStage:
		step.Finished = []crdt.Origin{p.Entry.Origin}
	}
	result := p.emit(region.Event{Kind: region.ErasureStep, Key: w.Key, Erasure: &step})
	result.Value = w.Key
	return result, nil
}

func (erasures) apply(c *Cycle, ev *region.Event, _ crdt.Meta, _ crdt.Vector) bool {
	c.advance(c.Rows.Erasures[ev.Key], ev.Erasure)
	return false
}

func (erasures) join(j *joint, ours, theirs *Row) {
	cell := &Cell[*region.Erasure]{Was: ours.Erasure, Now: ours.Erasure}
	if theirs.Erasure == nil || ours.Erasure.In(region.Erased) {
		return
	}
	j.advance(cell, theirs.Erasure)
	j.Rows.wantErasure(ours.Key)
	j.Rows.Erasures[ours.Key] = cell
}

// advance joins a step. That this region has finished a stage counts only if this database says so: an older copy has to finish
// it again. If the subject is forgotten before, the copy cannot tell which of its conflicts have it, and drops all.
func (c *Cycle) advance(cell *Cell[*region.Erasure], step *region.Erasure) {
	heard, was := *step, cell.Now
	heard.Finished = slices.DeleteFunc(slices.Clone(step.Finished), func(log crdt.Origin) bool { return log.Region == c.self && log != c.log })
	cell.Now = was.Join(&heard)
	if step.Stage > region.Deleting && (was == nil || was.In(region.Deleting) && !was.FinishedBy(c.self)) {
		c.Account.DropConflicts = true
	}
}

// checkErasures refuses a write to what is being erased. It also refuses one for an erasure that has ceased to delete: clients may
// have written anew since.
func (p *Plan) checkErasures(w *region.Write) error {
	if w.Obeys != "" {
		if !p.Rows.Erasures[w.Obeys].Now.In(region.Deleting) {
			return region.ErrMovedOn
		}
		return nil
	}
	adds := w.Class().Deletable() && w.Op != region.ExpireRecord && w.Op != region.ReclaimExpiry || w.Op == region.ClaimHandle && !w.Handle.OnlyIfHeld
	if adds && len(p.Erasing.Of(w.Class(), w.Key, w.Value)) > 0 {
		return region.ErrErased
	}
	return nil
}

// Unlist drops the conflicts about what is being erased. The ledger still counts them.
func (a *Account) Unlist(erasing *region.Subjects) {
	if erasing.Len() == 0 {
		return
	}
	a.Conflicts = slices.DeleteFunc(a.Conflicts, func(c Conflict) bool {
		lost, won := c.Claimants()
		return c.Class == region.Handle && lost+won == "" || len(erasing.Of(c.Class, c.Key, lost))+len(erasing.Of(c.Class, c.Key, won)) > 0
	})
}

// Claimants returns those of a conflict about a handle. One of releases or reservations may have none. Its name may be anybody's, and
// so each erasure takes it.
func (c Conflict) Claimants() (lost, won string) {
	return region.HoldingOf(c.Loser).Claimant, region.HoldingOf(c.Winner).Claimant
}
