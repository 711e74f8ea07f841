package state

import (
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// This file implements the expiry (TTL) of records. Comments cite "expiry property" 1 to 5, which docs/guarantees.md
// defines and model_test.go checks.

// nearExpiryWindow is the period before an expiry in which cancelling it may not reach all regions in time.
//
// A deleted record can leave its expiry behind. Within this window, that expiry is not cancelled. A write that
// recreates the record carries out the expiry first. If another region carries it out too, that deletion is a
// duplicate, and spares the new record.
const nearExpiryWindow = 500 * time.Millisecond

// delayedWriteWindow is how long after a record's expiry late client writes to it are still detected and discarded.
const delayedWriteWindow = 2 * time.Second

// applyExpiry applies an event that sets or removes a record's expiry. It ignores an expiry that was set without
// knowledge of the record's latest deletion, so that an old TTL cannot delete a recreated record (expiry property 1).
func (c *Tx) applyExpiry(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	ref := region.Ref{Class: ev.RecordClass, Key: ev.Key}
	lifecycle := c.Rows.lifecycle(ref)
	if !lifecycle.winningTombstones(ev.RecordClass).Admits(at, deps) {
		return
	}
	winner, loss, lost := crdt.Put(lifecycle.Expiry, crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, deps)
	if winner.Meta == at {
		c.noteExpiry(ref, region.Expiry(ev.Value), at, deps)
	}
	lifecycle.Expiry = winner
	if lost {
		lifecycle.keepLoserIfRevivable(expiryPseudoField, loss)
	}
}

// survivesLastExpiry reports whether a write to a counter or a set survives the record's latest expiry. Normally the
// write must causally follow that expiry (expiry property 2).
//
// A write from a region that may be running on an old backup always survives. Regions that have purged the tombstone
// cannot reject that write, and all regions must agree.
func (c *Tx) survivesLastExpiry(ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	return at.Origin.Unsynced() || c.Rows.lifecycle(region.Ref{Class: ev.Class(), Key: ev.Key}).LastExpiryDeletion.Admits(at, deps)
}

// planRecordWrite plans a write to a deletable record. It checks the write's precondition, and handles both the stored and
// the requested expiry.
func (p *Plan) planRecordWrite(w *region.Write) (result region.Result, err error) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	lifecycle := p.Rows.lifecycle(ref)
	expired := lifecycle.Expires().Passed(p.now())
	if err := p.checkConditions(w, ref, expired); err != nil {
		return result, err
	}
	result.Outcome = region.Done
	switch w.Op {
	case region.ExpireRecord:
		if lifecycle.Expiry.Value == w.Value && w.BaseVersion[lifecycle.Expiry.Origin] >= lifecycle.Expiry.Seq {
			result = p.deleteRecord(ref, true)
		}
		return result, nil
	case region.RemoveOrphanedExpiry:
		if lifecycle.EmptiedBy.Seq > 0 && w.BaseVersion[lifecycle.EmptiedBy.Origin] >= lifecycle.EmptiedBy.Seq && !lifecycle.Expires().Passed(p.now().Add(nearExpiryWindow)) {
			p.removeExpiry(ref)
			lifecycle.EmptiedBy = crdt.Meta{}
		}
		return result, nil
	case region.DeleteRecord: // The expiry is kept, so that concurrent writes that survive the deletion still expire (expiry property 3).
		result = p.deleteRecord(ref, false)
		if w.ErasureID != "" || !p.Rows.Context.GenerationsEnabled { // Remove the expiry too: an erasure must leave no trace, and older builds mishandle leftover expiries.
			p.removeExpiry(ref)
		}
	case region.SetExpiry:
		if w.Expires != "" && !p.isLateWriteToExpiredRecord(w, ref) {
			result = p.emitExpiry(ref, w.Expires)
		}
	default:
		result, err = p.planUpdate(w, ref, expired)
	}
	if tag := p.etag(ref); tag != 0 && !lifecycle.Expires().Passed(p.now()) {
		result.ETag = tag
	}
	supportsEmptiedBy := max(p.Rows.Context.Format, p.Rows.NewestAppliedFormat) >= format.Generation // older builds would never clean up Lifecycle.EmptiedBy
	if err == nil && result.Position.Seq > 0 && lifecycle.Expires() != "" && supportsEmptiedBy && !p.recordExists(ref, w) {
		lifecycle.EmptiedBy = crdt.Meta{Stamp: crdt.StampAt(p.now()), Origin: p.Entry.Origin, Seq: p.Entry.Seq}
	}
	return result, err
}

// planUpdate plans a write other than a deletion, and then any change to the record's expiry. It sets no expiry on a
// record that does not exist. A recreated record does not inherit the expiry of the deleted one (expiry property 4).
func (p *Plan) planUpdate(w *region.Write, ref region.Ref, expired bool) (region.Result, error) {
	if p.isLateWriteToExpiredRecord(w, ref) {
		return p.dryRunOnEmptyRecord(w)
	}
	plan, stored := rulesOf(ref.Class).plan, p.Rows.lifecycle(ref).Expires()
	if p.onlyRemovesExpiredData(w, stored) {
		return p.removeFromExpiredRecord(w)
	}
	near := p.Rows.Context.GenerationsEnabled && stored.Passed(p.now().Add(nearExpiryWindow)) && !p.expiresNoLaterThan(w, stored)
	inherits := !expired && stored != "" && (near || w.Expires == "") && guaranteesRecordExists(w) && !p.recordExists(ref, nil)
	if expired || inherits && near {
		if p.setsExpiryInPast(w) {
			return p.recreateExpiredRecord(w) // the write's own expiry has passed too, so the record is deleted but not recreated
		}
		plan = (*Plan).recreateExpiredRecord
	}
	result, err := plan(p, w)
	switch {
	case err != nil:
	case w.Expires == region.NeverExpires || w.Expires != "" && p.recordExists(ref, w):
		result.Position = p.emitExpiry(ref, w.Expires).Position
	case inherits:
		p.removeExpiry(ref)
	}
	return result, err
}

// expiresNoLaterThan reports whether w sets a future expiry that is not later than the stored one. The data of such a
// write must expire together with the old record, so the write must not start a new record (expiry property 2).
func (p *Plan) expiresNoLaterThan(w *region.Write, stored region.Expiry) bool {
	return w.Expires != "" && w.Expires <= stored && !w.Expires.Passed(p.now())
}

// setsExpiryInPast reports whether w sets an expiry that has already passed. Such a write must not create a record.
// Its expiry would also delete data that other regions have since written under the same key.
func (p *Plan) setsExpiryInPast(w *region.Write) bool {
	return p.Rows.Context.GenerationsEnabled && w.Expires.Passed(p.now())
}

// isLateWriteToExpiredRecord reports whether w is a delayed write to a record that has just expired. Such a write carries
// the same expiry time as that record. It must be discarded, or that expiry would delete a recreated record (expiry
// property 1).
func (p *Plan) isLateWriteToExpiredRecord(w *region.Write, ref region.Ref) bool {
	if !p.setsExpiryInPast(w) || w.Expires.Passed(p.now().Add(-delayedWriteWindow)) {
		return false
	}
	expiry, _ := w.Expires.Time()
	return slices.ContainsFunc(*p.Rows.lifecycle(ref).winningTombstones(ref.Class), func(d crdt.Deletion) bool { return d.Expiry != 0 && d.Expiry == crdt.StampAt(expiry) })
}

// guaranteesRecordExists reports whether the record is certain to exist after w.
func guaranteesRecordExists(w *region.Write) bool {
	switch w.Op {
	case region.PutProfile, region.IncrCounter, region.SetCounter, region.AddTag:
		return true
	case region.PatchPrefs:
		return slices.ContainsFunc(w.Fields, func(f region.Field) bool { return !f.Null })
	}
	return w.Op == region.SpliceText && w.Value != ""
}

// recordExists reports whether a record exists after lastWrite, which may be nil. Call it only for records that have or
// receive an expiry; otherwise the necessary rows are not loaded.
//
// Too many soft-deleted rows can make the check inconclusive. The record then counts as existing, unless its expiry
// predates its deletion.
func (p *Plan) recordExists(ref region.Ref, lastWrite *region.Write) bool {
	if lastWrite != nil && (guaranteesRecordExists(lastWrite) || lastWrite.Op.Deletes() || lastWrite.Op == region.RemoveOrphanedExpiry) {
		return guaranteesRecordExists(lastWrite)
	}
	err, lifecycle := deletionRulesOf(ref.Class).checkExists(p.Tx, ref.Key), p.Rows.lifecycle(ref)
	return err == nil || !errors.Is(err, region.ErrNotFound) && !lifecycle.IsFieldSoftDeleted(lifecycle.Expiry)
}

// withAbsoluteExpiry returns w, or a copy in which Expires is set from ExpiresAfter. The duration counts from the
// latest time that it may be, so that a slow clock shortens no TTL.
func (b *TxContext) withAbsoluteExpiry(w *region.Write) *region.Write {
	if w.ExpiresAfter == 0 {
		return w
	}
	resolved := *w
	resolved.Expires = region.ExpiryAt(b.Now.Add(b.ClockUncertainty).Add(w.ExpiresAfter))
	return &resolved
}

// removeExpiry removes the record's stored expiry, if any. It uses the lowest possible stamp, so that a concurrently
// written expiry wins.
func (p *Plan) removeExpiry(ref region.Ref) {
	if lifecycle := p.Rows.lifecycle(ref); lifecycle.Expires() != "" {
		p.emit(region.Event{Kind: region.ExpirySet, RecordClass: ref.Class, Key: ref.Key, Null: true, Stamp: lifecycle.Expiry.Stamp + 1})
	}
}

// emitExpiry emits an event that sets or removes a record's expiry. It emits a removal even if no expiry is stored,
// because another region may have set one concurrently.
func (p *Plan) emitExpiry(ref region.Ref, expiry region.Expiry) region.Result {
	lifecycle := p.Rows.lifecycle(ref)
	ev := region.Event{Kind: region.ExpirySet, RecordClass: ref.Class, Key: ref.Key, Null: expiry == region.NeverExpires, UsesGenerationFormat: p.Rows.Context.GenerationsEnabled}
	ev.Stamp = max(lifecycle.winningTombstones(ref.Class).Start(), lifecycle.Expiry.Stamp+1, p.maxPurgedTombstoneStamp).Next(p.Entry.CommittedAt)
	if !ev.Null {
		ev.Value = string(expiry)
	}
	return p.emit(ev)
}
