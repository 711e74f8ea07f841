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

// nearExpiry is a little more than a write takes to reach all regions. A region that has yet to hear that the expiry of an absent
// record was replaced or removed makes an expiry deletion when it passes, which ends a record that was begun meanwhile. So an expiry
// that is this near is not removed, and a write that begins a record makes that same deletion first.
const nearExpiry = 500 * time.Millisecond

// maxDelay is for how long after an expiry a write that carries it is recognized as a delayed write to the expired record.
const maxDelay = 2 * time.Second

// setExpiry applies an event of the kind region.ExpirySet. It ignores an expiry of an earlier generation (property 1).
func (c *Cycle) setExpiry(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	life := c.Rows.life(region.Ref{Class: ev.Of, Key: ev.Key})
	if !life.generation(ev.Of).Admits(at, deps) {
		return
	}
	winner, loss, lost := crdt.Put(life.Expiry, crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, deps)
	life.Expiry = winner
	if lost {
		life.lost(expiryField, loss)
	}
}

// admitsAdd reports whether a write to a counter or a set belongs to the record's generation (property 2). A write by a region that
// may have been restored always does, because regions that have collected the tombstone could not refuse it.
func (c *Cycle) admitsAdd(ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	return at.Origin.Unmet() || c.Rows.life(region.Ref{Class: ev.Class(), Key: ev.Key}).Expired.Admits(at, deps)
}

// writeRecord plans a write to a record that may have expired, with its condition and its expiry.
func (p *Plan) writeRecord(w *region.Write) (result region.Result, err error) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	life := p.Rows.life(ref)
	expired := life.Expires().Passed(p.Now)
	if err := p.checkExists(w, expired); err != nil {
		return result, err
	}
	result.Outcome = region.Done
	switch w.Op {
	case region.ExpireRecord:
		if life.Expiry.Value == w.Value && w.Seen[life.Expiry.Origin] >= life.Expiry.Seq {
			result = p.deleteRecord(ref, true)
		}
		return result, nil
	case region.ReclaimExpiry:
		if life.Emptied.Seq > 0 && w.Seen[life.Emptied.Origin] >= life.Emptied.Seq && !life.Expires().Passed(p.Now.Add(nearExpiry)) {
			p.removeExpiry(ref)
			life.Emptied = crdt.Meta{}
		}
		return result, nil
	case region.DeleteRecord: // The expiry stays for concurrent writes that survive the deletion (property 3).
		result = p.deleteRecord(ref, false)
		if w.Obeys != "" || !p.Rows.Basis.Generations { // an older build would let the next record inherit it
			p.removeExpiry(ref)
		}
	default:
		result, err = p.update(w, ref, expired)
	}
	marks := max(p.Rows.Basis.Format, p.Rows.Format) >= format.Generation // an older build would never drop the mark
	if err == nil && result.Position.Seq > 0 && life.Expires() != "" && marks && !p.exists(ref, w) {
		life.Emptied = crdt.Meta{Stamp: crdt.StampAt(p.Now), Origin: p.Entry.Origin, Seq: p.Entry.Seq}
	}
	return result, err
}

// update plans a write other than a deletion, and then its expiry. An absent record gets no expiry, and a new record inherits
// none (property 4).
func (p *Plan) update(w *region.Write, ref region.Ref, expired bool) (region.Result, error) {
	if p.isOfExpired(w, ref) {
		return p.tryOnEmpty(w)
	}
	plan, stored := rulesOf(ref.Class).plan, p.Rows.life(ref).Expires()
	near := p.Rows.Basis.Generations && stored.Passed(p.Now.Add(nearExpiry)) && !p.expiresBy(w, stored)
	inherits := !expired && stored != "" && (near || w.Expires == "") && creates(w) && !p.exists(ref, nil)
	if expired || inherits && near {
		if p.expiresAtOnce(w) {
			return p.writeAnew(w) // It only deletes the record, so there is no expiry to set.
		}
		plan = (*Plan).writeAnew
	}
	result, err := plan(p, w)
	switch {
	case err != nil:
	case w.Expires == region.Never || w.Expires != "" && p.exists(ref, w):
		result.Position = p.expireAt(ref, w.Expires).Position
	case inherits:
		p.removeExpiry(ref)
	}
	return result, err
}

// expiresBy reports whether a write carries an expiry that is still to come, and is not later than the stored one. Such a write begins
// no generation when the stored expiry is near: it would then show in the record that another region begins after it (property 2).
func (p *Plan) expiresBy(w *region.Write, stored region.Expiry) bool {
	return w.Expires != "" && w.Expires <= stored && !w.Expires.Passed(p.Now)
}

// expiresAtOnce reports whether a write that would begin a new record carries an expiry that has passed, as when it was sent just
// before the old one. It then begins none: that expiry would end the records that other regions have begun meanwhile.
func (p *Plan) expiresAtOnce(w *region.Write) bool {
	return p.Rows.Basis.Generations && w.Expires.Passed(p.Now)
}

// isOfExpired reports whether a write carries the very expiry that has ended the previous record, as when a later request has
// overtaken it. It then ends with that record and changes nothing: its expiry would end the new one (property 1).
func (p *Plan) isOfExpired(w *region.Write, ref region.Ref) bool {
	if !p.expiresAtOnce(w) || w.Expires.Passed(p.Now.Add(-maxDelay)) {
		return false
	}
	end, _ := w.Expires.Time()
	return slices.ContainsFunc(*p.Rows.life(ref).generation(ref.Class), func(d crdt.Deletion) bool { return d.Expiry != 0 && d.Expiry == crdt.StampAt(end) })
}

// creates reports whether a record certainly exists after w.
func creates(w *region.Write) bool {
	switch w.Op {
	case region.PutProfile, region.IncrCounter, region.AddTag:
		return true
	case region.PatchPrefs:
		return slices.ContainsFunc(w.Fields, func(f region.Field) bool { return !f.Null })
	}
	return w.Op == region.SpliceText && w.Value != ""
}

// exists reports whether a record that has or gets an expiry exists. last is the write that was just made, or nil. If too many hidden
// rows are in the way, the record counts as existing unless its expiry is from before the deletion that hides them.
func (p *Plan) exists(ref region.Ref, last *region.Write) bool {
	if last != nil && (creates(last) || last.Op.Deletes() || last.Op == region.ReclaimExpiry) {
		return creates(last)
	}
	err, life := recordsOf(ref.Class).missing(p.Cycle, ref.Key), p.Rows.life(ref)
	return err == nil || !errors.Is(err, region.ErrGone) && !life.HidesField(life.Expiry)
}

func (p *Plan) checkExists(w *region.Write, ended bool) error {
	switch {
	case !w.MustExist:
		return nil
	case ended:
		return region.ErrGone
	}
	return recordsOf(w.Class()).missing(p.Cycle, w.Key)
}

// writeAnew deletes an expired record, and then plans the write unless expiresAtOnce holds. A refused write must delete nothing,
// because an extension may still arrive, so the write is first tried on an empty record. A write that changes nothing does delete
// the record, because an extension would otherwise restore what the write was meant to remove.
func (p *Plan) writeAnew(w *region.Write) (region.Result, error) {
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
	empty.Want(&anew)
	empty.Text[w.Key] = text.New(nil)
	trial := NewPlan(NewCycle(p.self, empty), region.Entry{Origin: p.Entry.Origin, Seq: p.Entry.Seq}, p.floor, p.mode)
	result, err := rulesOf(w.Class()).plan(trial, &anew)
	if errors.Is(err, text.ErrPlace) && w.Seen != nil {
		err = text.ErrSeen
	}
	result.Position = region.Position{}
	return result, err
}

// deleteRecord deletes a record. An unmet region makes an explicit deletion also of a record that has expired: it cannot know which
// generation it ends, as it may lack deletions whose tombstones the others have collected.
func (p *Plan) deleteRecord(ref region.Ref, expired bool) region.Result {
	life := p.Rows.life(ref)
	ev := region.Event{Kind: region.RecordDelete, Of: ref.Class, Key: ref.Key, Expired: expired && !p.Entry.Origin.Unmet()}
	ev.Generational = p.Rows.Basis.Generations
	spared := p.describe(&ev, life)
	previous := *life.generation(ref.Class)
	above := max(previous.Start(), life.Begun.Stamp(), spared)
	switch {
	case !ev.Expired:
		ev.Stamp = max(above, life.Expiry.Stamp, p.floor).Next(p.Entry.CommittedAt)
	case !ev.Generational:
		ev.Stamp = max(above+1, life.nextStart())
	case spared > 0: // its rank has to be a stamp, which must be above that of any collected deletion
		ev.Stamp = max(above+1, life.nextStart(), p.floor+1)
	default:
		start := min(life.nextStart(), crdt.StampAt(p.Now)+1) // the expiry may only be near
		ev.Succession = &crdt.Succession{Expiry: max(start, life.Expiry.Stamp+1, previous.Start()+1)}
		if latest := previous.Latest(); len(previous) > 0 {
			ev.Stamp, ev.Succession.After = previous.Start()+1, crdt.Dot{Origin: latest.Origin, Seq: latest.Seq}
		}
	}
	result := p.emit(ev)
	if expired { // the deletion has left the expiry if it begins no generation
		p.removeExpiry(ref)
	}
	return result
}

// describe completes a deletion. It returns the highest stamp of a write that the deletion would spare unless its own is higher, or 0.
// A write that is stable does not count for an expiry deletion of format 7, since every concurrent deletion has seen it too.
func (p *Plan) describe(ev *region.Event, life *Life) (spared crdt.Stamp) {
	spare := func(write crdt.Register) {
		stable := ev.Expired && ev.Generational && p.Rows.Basis.Stable[write.Origin] >= write.Seq
		if write.Origin.Unmet() && !stable {
			spared = max(spared, write.Stamp)
		}
	}
	spare(life.Expiry)
	for _, shadow := range life.Shadows {
		spare(shadow)
	}
	recordsOf(ev.Of).describe(p, ev, spare)
	return spared
}

// nextStart is when the next generation starts, if the record expires. That is later than its expiry if this had passed when it was set.
func (l *Life) nextStart() crdt.Stamp {
	end, _ := l.Expires().Time()
	return max(crdt.StampAt(end), l.Expiry.Stamp+1)
}

// removeExpiry removes a stored expiry. It takes the least stamp for that, so that it loses to an expiry that is written concurrently.
func (p *Plan) removeExpiry(ref region.Ref) {
	if life := p.Rows.life(ref); life.Expires() != "" {
		p.emit(region.Event{Kind: region.ExpirySet, Of: ref.Class, Key: ref.Key, Null: true, Stamp: life.Expiry.Stamp + 1})
	}
}

// expireAt sets the expiry of a record. Never is written also if there is none, because one may be on its way.
func (p *Plan) expireAt(ref region.Ref, end region.Expiry) region.Result {
	life := p.Rows.life(ref)
	ev := region.Event{Kind: region.ExpirySet, Of: ref.Class, Key: ref.Key, Null: end == region.Never, Generational: p.Rows.Basis.Generations}
	ev.Stamp = max(life.generation(ref.Class).Start(), life.Expiry.Stamp+1, p.floor).Next(p.Entry.CommittedAt)
	if !ev.Null {
		ev.Value = string(end)
	}
	return p.emit(ev)
}
