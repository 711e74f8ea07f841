package state

import (
	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// records are the rules of a class whose records can be deleted.
type records interface {
	// wantRecord adds the rows that a deletion needs or, unless all is set, those that tell whether the record exists.
	wantRecord(r *Rows, key string, all bool)
	// missing returns nil if a record exists as in region.Item, and otherwise region.ErrGone; a region.NotYet if that is not known.
	missing(c *Cycle, key string) error
	// describe adds what the deletion of a record in its present state has to say.
	describe(p *Plan, ev *region.Event)
	// delete applies a deletion.
	delete(c *Cycle, d *deletion)
}

func goneUnless(exists bool) error {
	if exists {
		return nil
	}
	return region.ErrGone
}

// deletion is an event of the kind region.RecordDelete that is being applied.
type deletion struct {
	region.Ref
	crdt.Deletion
	taken crdt.Counter
	life  *Life // of the record
	ended Life  // the life that it has ended; set by begin
}

func (c *Cycle) delete(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	ref := region.Ref{Class: ev.Of, Key: ev.Key}
	recordsOf(ev.Of).delete(c, &deletion{
		Ref: ref, Deletion: crdt.Deletion{Meta: at, Expired: ev.Expired, Deps: deps}, taken: ev.Taken, life: c.Rows.life(ref),
	})
}

// begin makes d the start of the record's life, unless a later deletion or the same one is. It reports whether the life is new.
func (d *deletion) begin() bool {
	next := crdt.Life{d.Deletion}
	if next.Compare(d.life.Begun) <= 0 {
		d.life.Begun = d.life.Begun.Join(next)
		return false
	}
	d.ended, *d.life = *d.life, Life{Begun: next}
	d.life.Expiry = d.survivor(expiryField, d.ended.Expiry)
	return true
}

// survivor returns what the new life keeps of a field that had r.
func (d *deletion) survivor(field string, r crdt.Register) crdt.Register {
	if kept := d.ended.survivor(field, r, d.life.Begun); !d.Saw(kept.Meta) {
		return kept
	}
	return crdt.Register{}
}

// meant reports whether d was meant to take a write: its region had seen it, and no other region than the one that
// set the end wrote it after the end.
func (d *deletion) meant(write crdt.Meta) bool {
	late := d.Expired && write.Stamp.Time().After(d.Stamp.Time()) && write.Origin.Region != d.ended.Expiry.Origin.Region
	return d.Saw(write) && !late
}

// clear applies a deletion that has begun a life to a register.
func (c *Cycle) clear(d *deletion, field string, cell *Cell[crdt.Register]) {
	was := cell.Now
	if cell.Now = d.survivor(field, was); cell.Now == was {
		return
	}
	switch {
	case was.Empty():
	case d.meant(was.Meta):
		c.Collect(d.Class, was)
	default:
		c.loseToDeletion(d.Class, Member{d.Key, field}, was, d.Meta)
	}
	if back := cell.Now.Origin; back.Region == c.self { // a shadow, which has its verdict already
		c.Account.tally(back, d.Class).Committed++
	}
}

// loseToDeletion records a write that a deletion has taken without having seen it.
func (c *Cycle) loseToDeletion(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if write.Origin.Region == c.self {
		c.Account.tally(write.Origin, class).End(crdt.Concurrent, 1)
		c.listDeleted(class, m, write, by)
	}
}

// entryOfKey names what one entry has written to one record.
type entryOfKey struct {
	key string
	region.Position
}

// maxListed is the size from which the fields of an entry go on in another conflict, in bytes.
const maxListed = 64 << 10

// listDeleted lists a write of this region that lost to a deletion. The fields that one entry has written to an object are one conflict.
func (c *Cycle) listDeleted(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if c.Pins.Keep(class, m.Key) {
		return
	}
	if class == region.Prefs {
		entry, member := entryOfKey{m.Key, region.Position{Origin: write.Origin, Seq: write.Seq}}, jsonMember(m.Name, write)
		if at, listed := c.listed[entry]; listed && len(c.Account.Conflicts[at].Loser.Value) < maxListed {
			object := &c.Account.Conflicts[at].Loser.Value
			*object = (*object)[:len(*object)-1] + "," + member + "}"
			return
		}
		if c.listed == nil {
			c.listed = map[entryOfKey]int{}
		}
		c.listed[entry] = len(c.Account.Conflicts)
		write.Value, write.Null = "{"+member+"}", false
	}
	loss := crdt.Loss{Loser: write, Winner: crdt.Register{Meta: by, Null: true}, Verdict: crdt.Concurrent}
	c.Account.Conflicts = append(c.Account.Conflicts, Conflict{Class: class, Member: Member{Key: m.Key}, Loss: loss})
}

func jsonMember(name string, r crdt.Register) string {
	if r.Null {
		return jsonString(name) + ":null"
	}
	return jsonString(name) + ":" + r.Value
}

func jsonString(s string) string {
	quoted, _ := jsontext.AppendQuote(nil, s) // the error is invalid UTF-8, which it replaces
	return string(quoted)
}
