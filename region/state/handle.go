package state

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type handleRules struct{}

func (handleRules) addWriteReads(r *Rows, w *region.Write)  { addToReadSet(r.Handle, w.Key) }
func (handleRules) addEventReads(r *Rows, ev *region.Event) { addToReadSet(r.Handle, ev.Key) }

func (handleRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	switch reserved := region.ParseHandleState(p.Rows.Handle[w.Key].New).Reservation(w.Key); {
	case w.Op == region.UnreserveHandle:
		return p.abortReservation(w), nil
	case w.Handle.Reservation != region.Position{}:
		return p.commitReservation(w), nil
	case reserved != nil:
		return region.Result{}, reserved
	case w.Op == region.ClaimHandle:
		return p.planHandleClaim(w)
	case w.Op == region.ReleaseHandle:
		return p.planHandleRelease(w)
	}
	return region.Result{}, fmt.Errorf("unknown op %d", w.Op)
}

func (handleRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	cell := c.Rows.Handle[ev.Key]
	// If the event causally follows the stored tombstone but has a lower timestamp, its writer had already
	// garbage-collected that tombstone. Drop the tombstone here too, or it would win against the newer event.
	if was := cell.New; was.Null && was.SeenBy(at.Origin, deps) && was.Compare(at) > 0 {
		c.CollectReleasedHandle(ev.Key, was.Meta)
	}
	c.putRegister(&Lifecycle{}, cell, ev, at, deps)
	return true
}

// CollectReleasedHandle garbage-collects the tombstone of a released handle (unique name), unless the handle has been
// written again since.
func (c *Tx) CollectReleasedHandle(name string, release crdt.Meta) {
	if cell := c.Rows.Handle[name]; cell.New.Meta == release {
		c.RecordRemoval(region.Handle, cell.New)
		cell.New = crdt.Register{}
	}
}

func (handleRules) join(j *snapshotMerger, ours, theirs *Row) {
	merge := crdt.JoinRegister
	if j.hasErasures { // either replica may have garbage-collected the tombstone of a released handle
		merge = crdt.JoinField
	}
	now, loss, lost := merge(ours.Register, theirs.Register, j.ourVersion, j.theirVersion)
	if lost {
		j.recordLostWrite(region.Handle, ours.member(), loss)
	}
	setIfChanged(j.Rows.Handle, ours.Key, ours.Register, now)
}

func (p *Plan) planHandleClaim(w *region.Write) (region.Result, error) {
	current := p.Rows.Handle[w.Key].New
	switch {
	case w.Handle.OnlyIfHeld && (current.Empty() || current.Null):
		return region.Result{}, fmt.Errorf("%w: handle %q has just been released", region.ErrUnavailable, w.Key)
	case current.Empty() || current.Null:
		result, err := p.emitHandleChange(w, current, region.Event{Value: w.Value})
		result.Outcome, result.Value = region.HandleClaimed, w.Value
		return result, err
	case current.Value == w.Value && w.Handle.ReserveFor == "":
		return resultFromRow(region.HandleAlreadyHeld, p.rewriteClaimInTerm(w, current)), nil
	default:
		return resultFromRow(region.HandleTaken, p.rewriteClaimInTerm(w, current)), nil
	}
}

// rewriteClaimInTerm writes an existing claim of a handle (unique name) again in the current leader term, and returns
// the resulting register. It does so only if the write asks for it and the claim is from an earlier term.
//
// Otherwise a delayed write of a deposed leader could override the claim after a client has been shown it (I10).
func (p *Plan) rewriteClaimInTerm(w *region.Write, current crdt.Register) crdt.Register {
	stamp := current.Stamp.NextInTerm(w.Handle.Term)
	if !w.Handle.RewriteInCurrentTerm || stamp == current.Stamp+1 {
		return current
	}
	p.emit(region.Event{Kind: region.HandleSet, Key: w.Key, Value: current.Value, Stamp: stamp})
	return p.Rows.Handle[w.Key].New
}

func (p *Plan) planHandleRelease(w *region.Write) (region.Result, error) {
	current := p.Rows.Handle[w.Key].New
	switch {
	case current.Empty():
		return region.Result{Outcome: region.HandleFree}, nil
	case current.Null:
		return resultFromRow(region.HandleFree, current), nil
	case current.Value != w.Value:
		return resultFromRow(region.HandleTaken, p.rewriteClaimInTerm(w, current)), nil
	default:
		return p.emitHandleChange(w, current, region.Event{Null: true})
	}
}

// emitHandleChange emits the event that claims or releases a handle (unique name). If the write only prepares an atomic
// batch, it emits a reservation instead. Leader terms act as fencing tokens: the write fails if the handle was already
// written in a later term (I10).
func (p *Plan) emitHandleChange(w *region.Write, current crdt.Register, ev region.Event) (region.Result, error) {
	if ev.Kind = region.HandleSet; w.Handle.ReserveFor != "" {
		ev = region.Event{Kind: region.HandleReserve, Value: region.HandleState{Claimant: current.Value, ReservedFor: w.Handle.ReserveFor}.Encode()}
	}
	ev.Key, ev.Stamp = w.Key, p.nextStamp(current)
	if w.Handle.Term > 0 {
		if current.Stamp.After(w.Handle.Term) {
			return region.Result{}, &region.StaleTermError{Name: w.Key, Term: current.Stamp.Term()}
		}
		ev.Stamp = current.Stamp.NextInTerm(w.Handle.Term)
	}
	return p.emit(ev), nil
}

// resultFromRow returns a result that depends on the existing row r, such as "name taken". It includes the row's log
// position, so that the caller can wait until the row is durable (I10).
func resultFromRow(o region.Outcome, r crdt.Register) region.Result {
	return region.Result{Outcome: o, Value: r.Value, Position: region.Position{Origin: r.Origin, Seq: r.Seq}}
}
