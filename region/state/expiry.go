package state

import (
	"errors"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

// setExpiry applies an event of the kind region.ExpirySet.
func (c *Cycle) setExpiry(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	life, lives := c.Rows.life(region.Ref{Class: ev.Of, Key: ev.Key}), hasLives(ev.Of)
	if lives && !life.Begun.Admits(at, deps) {
		return
	}
	winner, loss, lost := crdt.Put(life.Expiry, crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, deps)
	if life.Expiry = winner; lost && lives {
		life.lost(expiryField, loss)
	}
}

// writeRecord plans a write to a record that may have ended, with its condition and its expiry.
func (p *Plan) writeRecord(w *region.Write) (region.Result, error) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	life := p.Rows.life(ref)
	ended := life.Expires().Passed(p.Now)
	if err := p.checkExists(w, ended); err != nil {
		return region.Result{}, err
	}
	switch {
	case w.Op == region.DeleteRecord:
		return p.deleteRecord(ref, false), nil
	case w.Op == region.ExpireRecord && life.Expiry.Value == w.Value:
		return p.deleteRecord(ref, true), nil
	case w.Op == region.ExpireRecord:
		return region.Result{Outcome: region.Done}, nil
	}
	plan := rulesOf(ref.Class).plan
	if ended {
		plan = (*Plan).writeAnew
	}
	result, err := plan(p, w)
	if err == nil && w.Expires != "" {
		result.Position = p.expireAt(ref, w.Expires).Position
	}
	return result, err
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

// writeAnew deletes a record that has ended, and then plans a write to it. A write that is refused deletes nothing, as an
// extension may be on its way: so it is tried on an empty record first. One that changes nothing does delete, or an extension
// would bring back what it was to remove.
func (p *Plan) writeAnew(w *region.Write) (region.Result, error) {
	anew, rules := *w, rulesOf(w.Class())
	anew.Seen = nil
	empty := NewRows()
	empty.Want(&anew)
	empty.Text[w.Key] = text.New(nil)
	trial := NewPlan(NewCycle(p.self, empty), region.Entry{Origin: p.Entry.Origin, Seq: p.Entry.Seq}, p.floor, p.mode)
	switch result, err := rules.plan(trial, &anew); {
	case errors.Is(err, text.ErrPlace) && w.Seen != nil:
		return result, text.ErrSeen
	case err != nil:
		return result, err
	}
	deleted := p.deleteRecord(region.Ref{Class: w.Class(), Key: w.Key}, true)
	result, err := rules.plan(p, &anew)
	result.Position = deleted.Position
	return result, err
}

// deleteRecord deletes a record. If that is because it has ended, the stamp follows from the end, so that each region makes the same
// deletion. An unmet region cannot know that this stamp is above those of forgotten deletions, and takes one of its clock.
func (p *Plan) deleteRecord(ref region.Ref, ended bool) region.Result {
	life := p.Rows.life(ref)
	ev := region.Event{Kind: region.RecordDelete, Of: ref.Class, Key: ref.Key, Expired: ended && !p.Entry.Origin.Unmet()}
	ev.Stamp = max(life.Begun.Stamp(), life.Expiry.Stamp) // the least that it must exceed
	for _, shadow := range life.Shadows {
		ev.Stamp = max(ev.Stamp, shadow.Stamp)
	}
	recordsOf(ref.Class).describe(p, &ev)
	if end, _ := life.Expires().Time(); ev.Expired {
		ev.Stamp = max(ev.Stamp+1, crdt.StampAt(end))
	} else {
		ev.Stamp = max(ev.Stamp, p.floor).Next(p.Entry.CommittedAt)
	}
	result := p.emit(ev)
	if life.Expires() != "" { // of a counter or tags. By the least stamp, so that an expiry which was written later stays
		p.emit(region.Event{Kind: region.ExpirySet, Of: ref.Class, Key: ref.Key, Null: true, Stamp: life.Expiry.Stamp + 1})
	}
	return result
}

// exceed has a deletion's stamp exceed that of a write which it would spare otherwise.
func exceed(ev *region.Event, write crdt.Register) {
	if write.Origin.Unmet() {
		ev.Stamp = max(ev.Stamp, write.Stamp)
	}
}

// expireAt sets the end of a record. Never is written also if there is none: one may be on its way.
func (p *Plan) expireAt(ref region.Ref, end region.Expiry) region.Result {
	life := p.Rows.life(ref)
	ev := region.Event{Kind: region.ExpirySet, Of: ref.Class, Key: ref.Key, Null: end == region.Never}
	if ev.Stamp = max(life.Begun.Stamp(), life.Expiry.Stamp, p.floor).Next(p.Entry.CommittedAt); !ev.Null {
		ev.Value = string(end)
	}
	return p.emit(ev)
}
