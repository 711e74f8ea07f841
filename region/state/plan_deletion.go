package state

import (
	"errors"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

// recreateExpiredRecord deletes an expired record, and then applies w to the empty record. It skips w if the expiry in w has
// passed too.
//
// An invalid write deletes nothing, because another region may have extended the TTL.
func (p *Plan) recreateExpiredRecord(w *region.Write) (region.Result, error) {
	result, err := p.dryRunOnEmptyRecord(w)
	if err != nil {
		return result, err
	}
	deleted := p.deleteRecord(region.Ref{Class: w.Class(), Key: w.Key}, true)
	if !p.setsExpiryInPast(w) {
		anew := *w
		anew.BaseVersion = nil
		result, err = rulesOf(w.Class()).plan(p, &anew)
	}
	result.Position = deleted.Position
	return result, err
}

// onlyRemovesExpiredData reports whether w is an update that adds nothing to a record whose stored expiry has passed.
// A write with an expiry in the past is excepted, because it asks for the deletion of the record.
func (p *Plan) onlyRemovesExpiredData(w *region.Write, stored region.Expiry) bool {
	return w.Op != region.SetExpiry && !guaranteesRecordExists(w) && stored.Passed(p.now()) && !w.Expires.Passed(p.now())
}

// removeFromExpiredRecord removes a tag or fields from the stored rows of an expired record. If a peer has extended the
// TTL, the record returns without them. The result is that for an absent record.
func (p *Plan) removeFromExpiredRecord(w *region.Write) (region.Result, error) {
	result, err := p.dryRunOnEmptyRecord(w)
	if err != nil || w.Op == region.SpliceText { // The offsets of an edit refer to the empty text.
		return result, err
	}
	removed, err := rulesOf(w.Class()).plan(p, w)
	result.Position = removed.Position
	return result, err
}

// dryRunOnEmptyRecord returns the result that a write would have on an empty record. It changes nothing.
func (p *Plan) dryRunOnEmptyRecord(w *region.Write) (region.Result, error) {
	anew := *w
	anew.BaseVersion = nil
	empty := NewRows()
	empty.AddWriteReads(&anew)
	empty.Text[w.Key] = text.New(nil)
	trial := NewPlan(NewTx(p.localRegion, empty), region.Entry{Origin: p.Entry.Origin, Seq: p.Entry.Seq}, p.maxPurgedTombstoneStamp, p.mode)
	result, err := rulesOf(w.Class()).plan(trial, &anew)
	if errors.Is(err, text.ErrPlace) && w.BaseVersion != nil {
		err = text.ErrSeen
	}
	result.Position = region.Position{}
	return result, err
}

// deleteRecord emits a deletion event that wins against the record's previous deletions. expired is true if a TTL is
// the cause.
//
// A possibly restored region (crdt.Origin.Unsynced) emits an ordinary deletion even then. A TTL deletion is ordered
// directly after the record's previous deletion, which such a region may have missed.
func (p *Plan) deleteRecord(ref region.Ref, expired bool) region.Result {
	lifecycle := p.Rows.lifecycle(ref)
	ev := region.Event{Kind: region.RecordDelete, RecordClass: ref.Class, Key: ref.Key, Expired: expired && !p.Entry.Origin.Unsynced()}
	ev.UsesGenerationFormat = p.Rows.Context.GenerationsEnabled
	maxSurvivorStamp := p.prepareDeletion(&ev, lifecycle)
	previous := *lifecycle.winningTombstones(ref.Class)
	above := max(previous.Start(), lifecycle.LastDeletion.Stamp(), maxSurvivorStamp)
	switch {
	case !ev.Expired:
		ev.Stamp = max(above, lifecycle.Expiry.Stamp, p.maxPurgedTombstoneStamp).Next(p.Entry.CommittedAt)
	case !ev.UsesGenerationFormat:
		ev.Stamp = max(above+1, lifecycle.effectiveExpiryStamp())
	case maxSurvivorStamp > 0: // the deletion must be stamped above the stored writes that would otherwise survive it
		ev.Stamp = max(above+1, lifecycle.effectiveExpiryStamp(), p.maxPurgedTombstoneStamp+1)
	default:
		start := min(lifecycle.effectiveExpiryStamp(), crdt.StampAt(p.now())+1) // cap at the current time, because a record may be expired slightly early
		ev.ExpiryRank = &crdt.ExpiryRank{Expiry: max(start, lifecycle.Expiry.Stamp+1, previous.Start()+1)}
		if latest := previous.Latest(); len(previous) > 0 {
			ev.Stamp, ev.ExpiryRank.Previous = previous.Start()+1, crdt.Dot{Origin: latest.Origin, Seq: latest.Seq}
		}
	}
	result := p.emit(ev)
	if expired { // the deletion does not always clear the expiry, so remove it explicitly
		p.removeExpiry(ref)
	}
	return result
}

// prepareDeletion fills in the class-specific fields of a deletion event. It returns a timestamp that the deletion must
// exceed in order to remove all stored writes, or 0.
//
// Only writes from unsynced logs can survive by timestamp (crdt.Lifecycle.Spares). An expiry can ignore those that
// every region has applied, because no deletion is concurrent with them.
func (p *Plan) prepareDeletion(ev *region.Event, lifecycle *Lifecycle) (maxSurvivorStamp crdt.Stamp) {
	notePossibleSurvivor := func(write crdt.Register) {
		stable := ev.Expired && ev.UsesGenerationFormat && p.Rows.Context.Stable[write.Origin] >= write.Seq
		if write.Origin.Unsynced() && !stable {
			maxSurvivorStamp = max(maxSurvivorStamp, write.Stamp)
		}
	}
	notePossibleSurvivor(lifecycle.Expiry)
	for _, shadow := range lifecycle.RevivableWrites {
		notePossibleSurvivor(shadow)
	}
	deletionRulesOf(ev.RecordClass).prepareDeletion(p, ev, notePossibleSurvivor)
	return maxSurvivorStamp
}

// effectiveExpiryStamp returns the timestamp at which the record's expiry takes effect. That is the expiry time or, for
// an expiry in the past, the time when it was set.
func (l *Lifecycle) effectiveExpiryStamp() crdt.Stamp {
	expiry, _ := l.Expires().Time()
	return max(crdt.StampAt(expiry), l.Expiry.Stamp+1)
}
