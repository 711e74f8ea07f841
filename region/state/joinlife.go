package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// record is the one whose rows are being joined. The parts of its lives come first.
type record struct {
	region.Ref
	ours, theirs Life
	now          Life
	merged       bool // now is set
	theyHave     bool // the other side has a row of it, beside its life
}

// generation returns the deletions that begin the record's generation after the join.
func (r *record) generation() crdt.Life { return *r.now.generation(r.Class) }

// mergeLives sets the record's life once both sides of it are complete. Tombstones that one side has collected are kept and collected
// in their turn, except those that begin the generation. Life.Emptied is not kept, because the other side may have added something.
func (j *joint) mergeLives() {
	r := &j.record
	if r.merged {
		return
	}
	r.merged, r.now = true, Life{Begun: r.ours.Begun.Join(r.theirs.Begun), Expired: r.ours.Expired.Join(r.theirs.Expired)}
	if collected(r.generation(), *r.ours.generation(r.Class), j.ours) || collected(r.generation(), *r.theirs.generation(r.Class), j.theirs) {
		*r.now.generation(r.Class) = nil
	}
	for _, side := range []struct {
		life *Life
		at   crdt.Vector
	}{{&r.ours, j.ours}, {&r.theirs, j.theirs}} {
		for field, shadow := range side.life.Shadows {
			if r.generation().BegunIn(side.at) {
				r.now.shade(field, shadow)
			}
		}
	}
	ours, theirs := j.alive(expiryField, r.ours.Expiry, r.theirs.Expiry)
	winner, loss, lost := crdt.JoinField(ours, theirs, j.ours, j.theirs)
	r.now.Expiry = winner
	if lost {
		r.now.lost(expiryField, loss)
	}
}

// collected reports whether a side that has applied a vector and stores these deletions has collected the tombstone of a generation.
// The join must then drop it, because that side may have collected a later one too. The next deletion would rank below that one.
func collected(generation, stored crdt.Life, applied crdt.Vector) bool {
	return len(stored) == 0 && !slices.ContainsFunc(generation, func(d crdt.Deletion) bool { return applied[d.Origin] < d.Seq })
}

// behind reports which side has not applied the deletion that begins the record's life. Its rows are those of an earlier one.
func (j *joint) behind() (ours, theirs bool) {
	return !j.record.generation().BegunIn(j.ours), !j.record.generation().BegunIn(j.theirs)
}

// alive returns the two sides of a field as they would be with that deletion.
func (j *joint) alive(field string, ours, theirs crdt.Register) (crdt.Register, crdt.Register) {
	r := &j.record
	we, they := j.behind()
	if we {
		ours = r.ours.survivor(field, ours, r.generation())
	}
	if they {
		theirs = r.theirs.survivor(field, theirs, r.generation())
	}
	return ours, theirs
}

// finish writes the life of the record whose rows have ended.
func (j *joint) finish() {
	r := &j.record
	j.mergeLives()
	for range ChangedParts(&r.ours, &r.now) {
		j.Rows.WantLife(r.Ref)
		*j.Rows.Lives[r.Class][r.Key] = Cell[Life]{Was: r.ours, Now: r.now}
		break
	}
}

// field merges two registers of a profile or prefs. The result is empty if nothing is left.
func (j *joint) field(ours, theirs *Row) crdt.Register {
	a, b := j.alive(ours.Name, ours.Register, theirs.Register)
	if was := ours.Register; a != was && !j.record.now.Begun.Saw(was.Meta) {
		j.loseToDeletion(ours.Class, ours.member(), was, j.record.now.Begun[0].Meta)
	}
	merge := crdt.JoinField
	if ours.Class == region.Profile && !j.deletions {
		merge = crdt.JoinRegister
	}
	now, loss, lost := merge(a, b, j.ours, j.theirs)
	if lost {
		j.record.now.lost(ours.Name, loss)
		if loss.Loser != a || a == ours.Register { // a shadow has its verdict already
			j.lose(ours.Class, ours.member(), loss)
		}
	}
	return now
}
