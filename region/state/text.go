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
	c.Rows.Text[ev.Key].Apply(*ev.Splice, crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, deps)
	return false
}

func (texts) join(j *joint, ours, theirs *Row) {
	now := text.Join(text.New(ours.Runs), text.New(theirs.Runs), j.ours, j.theirs)
	if now.Edits() > 0 {
		j.Rows.Text[ours.Key] = now
		j.letters += now.Len()
	}
}

// plan edits a text. Its errors are those of text.Document.Splice, region.ErrTooLong and region.NotYet.
func (texts) plan(p *Plan, w *region.Write) (region.Result, error) {
	doc, at, seen := p.Rows.Text[w.Key], w.At, w.Seen
	switch {
	case seen == nil:
		seen = p.Entry.Deps.Clone()
		seen[p.Entry.Origin] = p.Entry.Seq // with the edits before it in this group
	case !p.Entry.Deps.Covers(seen):
		return region.Result{}, &region.NotYet{Why: "this region has not applied the version that the edit is for"}
	case !p.isVersion(seen, w.Key):
		return region.Result{}, text.ErrSeen
	}
	if at == region.End {
		at = doc.LenAt(seen)
	}
	op, err := doc.Splice(at, w.Remove, w.Value, seen, p.Entry.Origin)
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
