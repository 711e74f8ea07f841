package state

import (
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// records are the rules of a class whose records can be deleted.
type records interface {
	// wantDeletion adds the rows that a deletion needs. Unless mayHide is set, it has to drop all rows of the record at once.
	wantDeletion(r *Rows, key string, mayHide bool)
	// wantExistence adds the rows that tell whether the record exists.
	wantExistence(r *Rows, key string)
	// missing returns nil if a record exists as in region.Item, and otherwise region.ErrGone; a region.NotYet if that is not known.
	missing(c *Cycle, key string) error
	// describe adds to a deletion the shares that it takes, and calls spare with each stored write that it might spare.
	describe(p *Plan, ev *region.Event, spare func(crdt.Register))
	// delete applies a deletion.
	delete(c *Cycle, d *deletion)
}

func goneUnless(exists bool) error {
	if exists {
		return nil
	}
	return region.ErrGone
}

// deletion is an event that deletes a record, while it is being applied.
type deletion struct {
	region.Ref
	crdt.Deletion
	generational bool // as in region.Event
	taken        crdt.Counter
	life         *Life // of the record
	ended        Life  // as it was before the deletion; set by begin
}

func (c *Cycle) delete(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	ref := region.Ref{Class: ev.Of, Key: ev.Key}
	d := &deletion{Ref: ref, Deletion: crdt.Deletion{Meta: at, Expired: ev.Expired, Deps: deps}, generational: ev.Generational, taken: ev.Taken, life: c.Rows.life(ref)}
	if ev.Succession != nil {
		d.Succession = *ev.Succession
	}
	recordsOf(ev.Of).delete(c, d)
}

// endsGeneration reports whether d also takes the writes that it had not seen.
func (d *deletion) endsGeneration() bool {
	return hasLives(d.Class) || d.Expired && d.generational
}

// begin makes d the start of the record's generation, unless a later deletion or the same one is. It reports whether the generation is new.
func (d *deletion) begin() bool {
	present, next := d.life.generation(d.Class), crdt.Life{d.Deletion}
	if next.Compare(*present) <= 0 {
		*present = present.Join(next)
		return false
	}
	d.ended, *present = *d.life, next
	d.life.Expiry, d.life.Shadows, d.life.Emptied = d.survivor(expiryField, d.ended.Expiry), nil, crdt.Meta{}
	return true
}

// survivor returns what the new generation keeps of a field that had r.
func (d *deletion) survivor(field string, r crdt.Register) crdt.Register {
	if kept := d.ended.survivor(field, r, crdt.Life{d.Deletion}); !d.Saw(kept.Meta) {
		return kept
	}
	return crdt.Register{}
}

// late returns the stamp after which a region has written the record without knowing that it had expired. It returns 0 if the
// record had not expired, or if that region had set the expiry.
func (d *deletion) late(name string) crdt.Stamp {
	if !d.Expired || d.ended.Expiry.Origin.Region == name {
		return 0
	}
	return crdt.StampAt(d.Start().Time().Add(time.Millisecond)) - 1
}

// clear applies a deletion that has begun a generation to a register.
func (c *Cycle) clear(d *deletion, field string, cell *Cell[crdt.Register]) {
	was := cell.Now
	if cell.Now = d.survivor(field, was); cell.Now == was {
		return
	}
	if !was.Empty() {
		c.drop(d.Class, Member{d.Key, field}, was, d.life.Begun, d.late(c.self))
	}
	if back := cell.Now.Origin; back.Region == c.self { // a shadow, which has its verdict already
		c.Account.tally(back, d.Class).Committed++
	}
}

// drop records a write that a deletion has taken. It is a conflict if the deletion had not seen it, or if its stamp is after late.
func (c *Cycle) drop(class region.Class, m Member, write crdt.Register, by crdt.Life, late crdt.Stamp) {
	if len(by) == 0 || by.Saw(write.Meta) && (late == 0 || write.Stamp <= late) {
		c.Collect(class, write)
	} else {
		c.loseToDeletion(class, m, write, by[0].Meta)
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
