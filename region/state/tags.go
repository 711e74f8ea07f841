package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type tags struct{}

func (tags) want(r *Rows, w *region.Write)       { want(r.Tags, Member{w.Key, w.Member}) }
func (tags) wantEvent(r *Rows, ev *region.Event) { want(r.Tags, Member{ev.Key, ev.Member}) }

func (tags) plan(p *Plan, w *region.Write) (region.Result, error) {
	p.Purge(Member{w.Key, w.Member})
	ev := region.Event{Kind: region.TagAdd, Key: w.Key, Member: w.Member, Dots: p.Rows.Tags[Member{w.Key, w.Member}].Now}
	if w.Op == region.RemoveTag {
		if ev.Kind = region.TagRemove; len(ev.Dots) == 0 {
			return region.Result{Outcome: region.Done}, nil
		}
	}
	return p.emit(ev), nil
}

func (tags) apply(c *Cycle, ev *region.Event, at crdt.Meta, _ crdt.Vector) (named bool) {
	c.Purge(Member{ev.Key, ev.Member})
	var (
		cell    = c.Rows.Tags[Member{ev.Key, ev.Member}]
		gone    crdt.Dots
		verdict = crdt.Removed
	)
	if named = ev.Kind == region.TagAdd; named {
		verdict = crdt.Superseded
		cell.Now, gone = cell.Now.Add(crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, ev.Dots)
	} else {
		cell.Now, gone = cell.Now.Remove(ev.Dots)
	}
	c.endAdds(gone, verdict)
	return named
}

// endAdds records how adds of this region have ended.
func (c *Cycle) endAdds(gone crdt.Dots, verdict crdt.Verdict) {
	for _, d := range gone {
		if d.Origin.Region == c.self {
			c.Account.tally(d.Origin, region.Tags).End(verdict, 1)
		}
	}
}

// dropAdds removes the adds of a tag that are deleted.
func (c *Cycle) dropAdds(cell *Cell[crdt.Dots], deleted func(crdt.Dot) bool) {
	gone := slices.DeleteFunc(slices.Clone(cell.Now), func(d crdt.Dot) bool { return !deleted(d) })
	cell.Now, gone = cell.Now.Remove(gone)
	c.endAdds(gone, crdt.Removed)
}

func (tags) join(j *joint, ours, theirs *Row) {
	now := crdt.JoinDots(ours.Dots, theirs.Dots, j.ours, j.theirs)
	if !slices.Equal(now, ours.Dots) {
		j.Rows.Tags[ours.member()] = &Cell[crdt.Dots]{Was: ours.Dots, Now: now}
	}
}

func (tags) wantRecord(r *Rows, key string, all bool) {
	switch {
	case !all:
		r.wantMembers(region.Ref{Class: region.Tags, Key: key}, 1)
	case r.clearing == nil:
		r.clearing = map[string]bool{key: true}
	default:
		r.clearing[key] = true
	}
}

// maxHidden is how many deleted tags the writer reads to find one that is not.
const maxHidden = 1000

func (tags) missing(c *Cycle, key string) error {
	rows := 0
	for _, tag := range c.membersOf(region.Tags, key) {
		cell := c.Rows.Tags[Member{key, tag}]
		if c.Purge(Member{key, tag}); len(cell.Now) > 0 {
			return nil
		}
		rows += min(len(cell.Was), 1)
	}
	if rows >= maxHidden && len(c.Rows.life(region.Ref{Class: region.Tags, Key: key}).Cleared) > 0 {
		return &region.NotYet{Why: "the rows of the deleted set are still being dropped, and may hide newer tags"}
	}
	return region.ErrGone
}

func (tags) describe(*Plan, *region.Event) {}

// delete hides the adds of earlier entries, whose rows Purge drops later. Those of its own entry are among the cycle's rows.
func (tags) delete(c *Cycle, d *deletion) {
	d.life.clear(d.Deps)
	for _, tag := range c.membersOf(region.Tags, d.Key) {
		c.dropAdds(c.Rows.Tags[Member{d.Key, tag}], func(add crdt.Dot) bool { return d.Saw(crdt.Meta{Origin: add.Origin, Seq: add.Seq}) })
	}
}
