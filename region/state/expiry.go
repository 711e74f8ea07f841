package state

import (
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// This file enforces the four properties of expiry. They are cited by their numbers in docs/guarantees.md, and model_test.go checks them.

// nearExpiryWindow is slightly longer than a write takes to reach all regions. It guards against the following race. An
// absent record's expiry is replaced or removed just before it passes. A region that has not yet received that change
// writes an expiry deletion, which would delete a record created in the meantime. An expiry within this window is
// therefore never removed, and a write that creates the record first writes the equivalent expiry deletion itself.
const nearExpiryWindow = 500 * time.Millisecond

// delayedWriteWindow is how long after an expiry a write that carries the same expiry is treated as a delayed write to
// the expired record.
const delayedWriteWindow = 2 * time.Second

// applyExpiry applies a region.ExpirySet event. It ignores an expiry that was set for an earlier generation of the
// record, so that the expiry cannot delete the current generation (expiry property 1).
func (c *Tx) applyExpiry(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	lifecycle := c.Rows.lifecycle(region.Ref{Class: ev.RecordClass, Key: ev.Key})
	if !lifecycle.generation(ev.RecordClass).Admits(at, deps) {
		return
	}
	winner, loss, lost := crdt.Put(lifecycle.Expiry, crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, deps)
	lifecycle.Expiry = winner
	if lost {
		lifecycle.shadowLoser(expiryField, loss)
	}
}

// admitsAdd reports whether a write to a counter or a set belongs to the record's current generation (expiry property
// 2). A write from an unsynced epoch always does, because regions that have collected the tombstone could not reject
// it, and all regions must agree.
func (c *Tx) admitsAdd(ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	return at.Origin.Unsynced() || c.Rows.lifecycle(region.Ref{Class: ev.Class(), Key: ev.Key}).LastExpiryDeletion.Admits(at, deps)
}

// writeRecord plans a write to a deletable record. It checks the write's precondition, and handles both the stored and
// the requested expiry.
func (p *Plan) writeRecord(w *region.Write) (result region.Result, err error) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	lifecycle := p.Rows.lifecycle(ref)
	expired := lifecycle.Expires().Passed(p.Now)
	if err := p.checkMustExist(w, expired); err != nil {
		return result, err
	}
	result.Outcome = region.Done
	switch w.Op {
	case region.ExpireRecord:
		if lifecycle.Expiry.Value == w.Value && w.Seen[lifecycle.Expiry.Origin] >= lifecycle.Expiry.Seq {
			result = p.deleteRecord(ref, true)
		}
		return result, nil
	case region.ReclaimExpiry:
		if lifecycle.Emptied.Seq > 0 && w.Seen[lifecycle.Emptied.Origin] >= lifecycle.Emptied.Seq && !lifecycle.Expires().Passed(p.Now.Add(nearExpiryWindow)) {
			p.removeExpiry(ref)
			lifecycle.Emptied = crdt.Meta{}
		}
		return result, nil
	case region.DeleteRecord: // The expiry is kept for concurrent writes that survive the deletion (expiry property 3).
		result = p.deleteRecord(ref, false)
		if w.ErasureID != "" || !p.Rows.Context.GenerationsEnabled { // an older build would let the next record inherit the expiry
			p.removeExpiry(ref)
		}
	default:
		result, err = p.planUpdate(w, ref, expired)
	}
	marks := max(p.Rows.Context.Format, p.Rows.Format) >= format.Generation // an older build would never remove Lifecycle.Emptied
	if err == nil && result.Position.Seq > 0 && lifecycle.Expires() != "" && marks && !p.exists(ref, w) {
		lifecycle.Emptied = crdt.Meta{Stamp: crdt.StampAt(p.Now), Origin: p.Entry.Origin, Seq: p.Entry.Seq}
	}
	return result, err
}

// planUpdate plans a write other than a deletion, followed by the change to its expiry. An absent record gets no
// expiry, and a new record does not inherit the expiry of its predecessor (expiry property 4).
func (p *Plan) planUpdate(w *region.Write, ref region.Ref, expired bool) (region.Result, error) {
	if p.targetsExpiredGeneration(w, ref) {
		return p.tryOnEmpty(w)
	}
	plan, stored := rulesOf(ref.Class).plan, p.Rows.lifecycle(ref).Expires()
	near := p.Rows.Context.GenerationsEnabled && stored.Passed(p.Now.Add(nearExpiryWindow)) && !p.expiresBy(w, stored)
	inherits := !expired && stored != "" && (near || w.Expires == "") && ensuresExistence(w) && !p.exists(ref, nil)
	if expired || inherits && near {
		if p.expiresAtOnce(w) {
			return p.recreateExpired(w) // This call only deletes the record, so there is no expiry to set.
		}
		plan = (*Plan).recreateExpired
	}
	result, err := plan(p, w)
	switch {
	case err != nil:
	case w.Expires == region.Never || w.Expires != "" && p.exists(ref, w):
		result.Position = p.emitExpiry(ref, w.Expires).Position
	case inherits:
		p.removeExpiry(ref)
	}
	return result, err
}

// expiresBy reports whether w carries a future expiry that is not later than stored. Such a write must not begin a new
// generation when stored is about to pass. Otherwise it would remain visible in the generation that another region
// begins after the expiry (expiry property 2).
func (p *Plan) expiresBy(w *region.Write, stored region.Expiry) bool {
	return w.Expires != "" && w.Expires <= stored && !w.Expires.Passed(p.Now)
}

// expiresAtOnce reports whether the expiry of w has already passed, for example because w was sent just before the
// record expired. Such a write must not create a new record, because its expiry would also delete the records that
// other regions have created in the meantime.
func (p *Plan) expiresAtOnce(w *region.Write) bool {
	return p.Rows.Context.GenerationsEnabled && w.Expires.Passed(p.Now)
}

// targetsExpiredGeneration reports whether w carries exactly the expiry that ended the record's previous generation, as
// happens when a later request overtakes w. The write then counts as part of that generation and changes nothing,
// because its expiry would otherwise delete the new generation (expiry property 1).
func (p *Plan) targetsExpiredGeneration(w *region.Write, ref region.Ref) bool {
	if !p.expiresAtOnce(w) || w.Expires.Passed(p.Now.Add(-delayedWriteWindow)) {
		return false
	}
	expiry, _ := w.Expires.Time()
	return slices.ContainsFunc(*p.Rows.lifecycle(ref).generation(ref.Class), func(d crdt.Deletion) bool { return d.Expiry != 0 && d.Expiry == crdt.StampAt(expiry) })
}

// ensuresExistence reports whether the record is certain to exist after w.
func ensuresExistence(w *region.Write) bool {
	switch w.Op {
	case region.PutProfile, region.IncrCounter, region.AddTag:
		return true
	case region.PatchPrefs:
		return slices.ContainsFunc(w.Fields, func(f region.Field) bool { return !f.Null })
	}
	return w.Op == region.SpliceText && w.Value != ""
}

// exists reports whether a record exists. It is valid only for a record that has or receives an expiry, because the
// necessary rows are loaded only then. last is the write that was just planned, or nil. If too many hidden rows make
// the check inconclusive, the record counts as existing unless its expiry predates the deletion that hid the rows.
func (p *Plan) exists(ref region.Ref, last *region.Write) bool {
	if last != nil && (ensuresExistence(last) || last.Op.Deletes() || last.Op == region.ReclaimExpiry) {
		return ensuresExistence(last)
	}
	err, lifecycle := deletionRulesOf(ref.Class).checkExists(p.Tx, ref.Key), p.Rows.lifecycle(ref)
	return err == nil || !errors.Is(err, region.ErrNotFound) && !lifecycle.HidesField(lifecycle.Expiry)
}

func (p *Plan) checkMustExist(w *region.Write, expired bool) error {
	switch {
	case !w.MustExist:
		return nil
	case expired:
		return region.ErrNotFound
	}
	return deletionRulesOf(w.Class()).checkExists(p.Tx, w.Key)
}

// recreateExpired deletes an expired record, and then plans w unless w expires at once. A rejected write must not
// delete the record, because an extension of the expiry may still arrive, so w is first tried on an empty record. A
// no-op write does delete the record, because an extension would otherwise restore the data that w was meant to remove.
func (p *Plan) recreateExpired(w *region.Write) (region.Result, error) {
	result, err := p.tryOnEmpty(w)
	if err != nil {
		return result, err
	}
	deleted := p.deleteRecord(region.Ref{Class: w.Class(), Key: w.Key}, true)
	if !p.expiresAtOnce(w) {
		anew := *w
		anew.Seen = nil
		result, err = rulesOf(w.Class()).plan(p, &anew)
	}
	result.Position = deleted.Position
	return result, err
}

// tryOnEmpty returns the result that a write would have on an empty record. It changes nothing.
func (p *Plan) tryOnEmpty(w *region.Write) (region.Result, error) {
	anew := *w
	anew.Seen = nil
	empty := NewRows()
	empty.AddWriteReads(&anew)
	empty.Text[w.Key] = text.New(nil)
	trial := NewPlan(NewTx(p.localRegion, empty), region.Entry{Origin: p.Entry.Origin, Seq: p.Entry.Seq}, p.stampFloor, p.mode)
	result, err := rulesOf(w.Class()).plan(trial, &anew)
	if errors.Is(err, text.ErrPlace) && w.Seen != nil {
		err = text.ErrSeen
	}
	result.Position = region.Position{}
	return result, err
}

// deleteRecord emits a deletion whose rank is above the record's current generation. In an unsynced epoch it emits an
// explicit deletion even for an expired record. The region may then lack deletions whose tombstones the other regions
// have collected, so it cannot know which generation the expiry ends.
func (p *Plan) deleteRecord(ref region.Ref, expired bool) region.Result {
	lifecycle := p.Rows.lifecycle(ref)
	ev := region.Event{Kind: region.RecordDelete, RecordClass: ref.Class, Key: ref.Key, Expired: expired && !p.Entry.Origin.Unsynced()}
	ev.Generational = p.Rows.Context.GenerationsEnabled
	spared := p.prepareDeletion(&ev, lifecycle)
	previous := *lifecycle.generation(ref.Class)
	above := max(previous.Start(), lifecycle.LastDeletion.Stamp(), spared)
	switch {
	case !ev.Expired:
		ev.Stamp = max(above, lifecycle.Expiry.Stamp, p.stampFloor).Next(p.Entry.CommittedAt)
	case !ev.Generational:
		ev.Stamp = max(above+1, lifecycle.nextGenerationStart())
	case spared > 0: // the deletion must be ranked by a stamp, above the stamp of any collected deletion
		ev.Stamp = max(above+1, lifecycle.nextGenerationStart(), p.stampFloor+1)
	default:
		start := min(lifecycle.nextGenerationStart(), crdt.StampAt(p.Now)+1) // the expiry may still lie slightly in the future
		ev.ExpiryRank = &crdt.ExpiryRank{Expiry: max(start, lifecycle.Expiry.Stamp+1, previous.Start()+1)}
		if latest := previous.Latest(); len(previous) > 0 {
			ev.Stamp, ev.ExpiryRank.Previous = previous.Start()+1, crdt.Dot{Origin: latest.Origin, Seq: latest.Seq}
		}
	}
	result := p.emit(ev)
	if expired { // a deletion that begins no new generation leaves the expiry in place
		p.removeExpiry(ref)
	}
	return result
}

// prepareDeletion completes the deletion event ev. It returns the highest stamp among the record's writes from unsynced
// epochs, or 0. The deletion needs a higher stamp, or these writes would survive it. A generational expiry deletion
// ignores stable writes, because every concurrent deletion has observed them too.
func (p *Plan) prepareDeletion(ev *region.Event, lifecycle *Lifecycle) (spared crdt.Stamp) {
	spare := func(write crdt.Register) {
		stable := ev.Expired && ev.Generational && p.Rows.Context.Stable[write.Origin] >= write.Seq
		if write.Origin.Unsynced() && !stable {
			spared = max(spared, write.Stamp)
		}
	}
	spare(lifecycle.Expiry)
	for _, shadow := range lifecycle.Shadows {
		spare(shadow)
	}
	deletionRulesOf(ev.RecordClass).prepareDeletion(p, ev, spare)
	return spared
}

// nextGenerationStart returns the stamp at which the next generation starts if the record expires. That is the expiry
// time, or the time when the expiry was set if that is later.
func (l *Lifecycle) nextGenerationStart() crdt.Stamp {
	expiry, _ := l.Expires().Time()
	return max(crdt.StampAt(expiry), l.Expiry.Stamp+1)
}

// removeExpiry removes the record's stored expiry, if any. It uses the lowest possible stamp, so that a concurrently
// written expiry wins.
func (p *Plan) removeExpiry(ref region.Ref) {
	if lifecycle := p.Rows.lifecycle(ref); lifecycle.Expires() != "" {
		p.emit(region.Event{Kind: region.ExpirySet, RecordClass: ref.Class, Key: ref.Key, Null: true, Stamp: lifecycle.Expiry.Stamp + 1})
	}
}

// emitExpiry sets the expiry of a record. It writes region.Never even if no expiry is stored, because a concurrent
// expiry may be in flight.
func (p *Plan) emitExpiry(ref region.Ref, expiry region.Expiry) region.Result {
	lifecycle := p.Rows.lifecycle(ref)
	ev := region.Event{Kind: region.ExpirySet, RecordClass: ref.Class, Key: ref.Key, Null: expiry == region.Never, Generational: p.Rows.Context.GenerationsEnabled}
	ev.Stamp = max(lifecycle.generation(ref.Class).Start(), lifecycle.Expiry.Stamp+1, p.stampFloor).Next(p.Entry.CommittedAt)
	if !ev.Null {
		ev.Value = string(expiry)
	}
	return p.emit(ev)
}
