package state

import (
	"fmt"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

const (
	// MaxText is how many letters a text may have.
	MaxText = 1_000_000
	// MaxRemoved bounds the runs of letters that one edit removes, as it must fit into an entry.
	MaxRemoved = 20_000
)

type texts struct{}

func (texts) want(r *Rows, w *region.Write)       { r.WantText(w.Key) }
func (texts) wantEvent(r *Rows, ev *region.Event) { r.WantText(ev.Key) }

// WantText adds a text.
func (r *Rows) WantText(key string) {
	if _, there := r.Text[key]; !there {
		r.Text[key] = nil
	}
}

func (texts) apply(c *Cycle, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	if life := c.Rows.life(region.Ref{Class: region.Text, Key: ev.Key}); !life.Begun.Admits(at, deps) {
		if at.Origin.Region == c.self && ev.Splice.Insert != "" {
			c.listDeleted(region.Text, Member{Key: ev.Key}, crdt.Register{Meta: at, Value: jsonString(ev.Splice.Insert)}, life.Begun[0].Meta)
		}
		return false
	}
	if !c.borrowed[ev.Key] {
		c.Rows.Text[ev.Key].Apply(*ev.Splice, crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, deps)
	}
	return false
}

func (texts) wantDeletion(r *Rows, key string, mayHide bool) {
	if r.WantText(key); !mayHide {
		mark(&r.whole, region.Ref{Class: region.Text, Key: key})
	}
}

func (texts) wantExistence(r *Rows, key string) { r.WantText(key) }
func (texts) missing(c *Cycle, key string) error {
	return goneUnless(c.Rows.Text[key].Len() > 0)
}

func (texts) describe(*Plan, *region.Event, func(crdt.Register)) {}

func (texts) delete(c *Cycle, d *deletion) {
	if c.borrowed[d.Key] {
		c.Rows.Text[d.Key] = text.New(nil)
	}
	if !d.begin() {
		return
	}
	doc := c.Rows.Text[d.Key]
	c.loseText(d.Key, doc, d.Saw, d.Meta)
	if !c.Rows.whole[d.Ref] && c.isWide(doc) {
		doc = text.New(nil) // of its rows, only the one that marks the start of the text is dropped now
		c.Rows.Text[d.Key] = doc
		d.life.clear(c.Rows.Basis.Applied)
	}
	doc.Replace(text.New(nil))
}

// isWide reports whether a text has more rows than the cycle may still drop. Otherwise it counts them as dropped.
func (c *Cycle) isWide(doc *text.Document) bool {
	rows, most := 0, max(c.Rows.maxDropped()-c.dropped, min(fewMembers, c.Rows.maxDropped()))
	for range doc.Runs() {
		if rows++; rows > most {
			return true
		}
	}
	c.dropped += rows
	return false
}

// loseText lists a whole text as a conflict if it has letters of this region that its deletion had not seen.
func (c *Cycle) loseText(key string, doc *text.Document, saw func(crdt.Meta) bool, by crdt.Meta) {
	for r := range doc.Runs() {
		if at := (crdt.Meta{Origin: r.Origin, Seq: r.Seq}); r.Origin.Region == c.self && len(r.Removed) == 0 && !saw(at) {
			c.listDeleted(region.Text, Member{Key: key}, crdt.Register{Meta: at, Value: jsonString(doc.String())}, by)
			return
		}
	}
}

// join merges two texts of one life, and otherwise takes that of the later life. If a side has forgotten the deletion, it has
// applied all of the earlier life, and has nothing or something new.
func (texts) join(j *joint, ours, theirs *Row) {
	now, other := text.New(ours.Runs), text.New(theirs.Runs)
	switch we, they := j.behind(); {
	case we:
		j.loseText(ours.Key, now, j.record.now.Begun.Saw, j.record.now.Begun[0].Meta)
		now.Replace(other)
	case they || j.deletions && len(ours.Runs) == 0 && other.AppliedIn(j.ours):
	case j.deletions && now.AppliedIn(j.theirs) && (len(theirs.Runs) == 0 || !other.AppliedIn(j.ours)):
		now.Replace(other)
	default:
		now = text.Join(now, other, j.ours, j.theirs)
	}
	if now.Edits() > 0 {
		j.Rows.Text[ours.Key] = now
		j.letters += now.Len()
	}
}

// plan edits a text. Its errors are those of text.Document.Splice, region.ErrTooLong and region.NotYet.
func (texts) plan(p *Plan, w *region.Write) (region.Result, error) {
	doc, at, seen := p.Rows.Text[w.Key], w.Text.At, w.Seen
	switch {
	case seen == nil:
		seen = p.Entry.Deps.Clone()
		seen[p.Entry.Origin] = p.Entry.Seq // with the edits before it in this group
	case !p.Entry.Deps.Covers(seen):
		return region.Result{}, &region.NotYet{Why: "this region has not applied the version that the edit is for"}
	case !p.isVersion(seen, w.Key) || p.mayPredateDeletion(seen, w.Key):
		return region.Result{}, text.ErrSeen
	}
	if at == region.End {
		at = doc.LenAt(seen)
	}
	op, err := doc.Splice(at, w.Text.Remove, w.Value, seen, p.Entry.Origin)
	switch {
	case err != nil:
		return region.Result{}, err
	case w.Value != "" && doc.Len()-doc.Removes(op)+utf8.RuneCountInString(w.Value) > MaxText:
		return region.Result{}, fmt.Errorf("%w: it may have %d letters", region.ErrTooLong, MaxText)
	case len(op.Remove) > MaxRemoved:
		return region.Result{}, fmt.Errorf("%w: an edit may remove %d pieces", region.ErrTooLong, MaxRemoved)
	case op.Insert == "" && len(op.Remove) == 0:
		return region.Result{Outcome: region.Done}, nil
	}
	return p.emit(region.Event{Kind: region.TextSplice, Key: w.Key, Splice: &op}), nil
}

// mayPredateDeletion reports whether a version of a text may be from before its latest deletion. If the tombstone is collected, a
// version in which the text has characters is certainly later.
func (p *Plan) mayPredateDeletion(seen crdt.Vector, key string) bool {
	if !p.Rows.life(region.Ref{Class: region.Text, Key: key}).Begun.BegunIn(seen) {
		return true
	}
	return p.Rows.Text[key].LenAt(seen) == 0 && p.Collected.MayLack(seen, key)
}

// isVersion reports whether seen, which is applied here, names exactly what a client has seen of a text. The vector of a header
// may lack former logs that others in it imply (position.View.Shorten). A version of a pinned text names the present log, if
// only at 0: an older one may have edits that were lost when the database was replaced, as no other region has them.
func (p *Plan) isVersion(seen crdt.Vector, key string) bool {
	if _, present := seen[p.Entry.Origin]; !present && p.Pins.Keep(region.Text, key) {
		return false
	}
	last := map[string]uint32{}
	for log, seq := range seen {
		if seq > 0 {
			last[log.Region] = max(last[log.Region], log.Epoch)
		}
	}
	for log, seq := range p.Entry.Deps {
		if _, named := seen[log]; !named && seq > 0 && log.Epoch < last[log.Region] {
			return false
		}
	}
	return true
}
