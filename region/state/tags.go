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
	p.purge(region.Tags, Member{w.Key, w.Member})
	ev := region.Event{Kind: region.TagAdd, Key: w.Key, Member: w.Member, Dots: p.Rows.Tags[Member{w.Key, w.Member}].Now}
	if w.Op == region.RemoveTag {
		if ev.Kind = region.TagRemove; len(ev.Dots) == 0 {
			return region.Result{Outcome: region.Done}, nil
		}
	}
	return p.emit(ev), nil
}

func (tags) apply(c *Cycle, ev *region.Event, at crdt.Meta, deps crdt.Vector) (named bool) {
	c.purge(region.Tags, Member{ev.Key, ev.Member})
	var (
		cell    = c.Rows.Tags[Member{ev.Key, ev.Member}]
		gone    crdt.Dots
		verdict = crdt.Removed
	)
	if named = ev.Kind == region.TagAdd && c.admitsAdd(ev, at, deps); named {
		verdict = crdt.Superseded
		cell.Now, gone = cell.Now.Add(crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, ev.Dots)
	} else {
		cell.Now, gone = cell.Now.Remove(ev.Dots)
	}
	c.endAdds(gone, verdict)
	return named
}

// recordDroppedAdds counts this region's adds among gone in the ledger, with the given verdict.
func (c *Cycle) endAdds(gone crdt.Dots, verdict crdt.Verdict) {
	for _, d := range gone {
		if d.Origin.Region == c.self {
			c.Account.tally(d.Origin, region.Tags).End(verdict, 1)
		}
	}
}

// dropAdds removes the adds from cell for which deleted returns true, and records them in the ledger.
func (c *Cycle) dropAdds(cell *Cell[crdt.Dots], deleted func(crdt.Dot) bool) {
	gone := slices.DeleteFunc(slices.Clone(cell.Now), func(d crdt.Dot) bool { return !deleted(d) })
	cell.Now, gone = cell.Now.Remove(gone)
	c.endAdds(gone, crdt.Removed)
}

func (tags) join(j *joint, ours, theirs *Row) {
	we, they := j.behind()
	now := crdt.JoinDots(addsLeft(ours.Dots, we), addsLeft(theirs.Dots, they), j.ours, j.theirs)
	if !slices.Equal(now, ours.Dots) {
		j.Rows.Tags[ours.member()] = &Cell[crdt.Dots]{Was: ours.Dots, Now: now}
	}
}

// survivingAdds returns adds unchanged unless expired is true. Only adds from unsynced epochs can survive an expiry.
func addsLeft(adds crdt.Dots, expired bool) crdt.Dots {
	if expired {
		return slices.DeleteFunc(slices.Clone(adds), func(add crdt.Dot) bool { return !add.Origin.Unmet() })
	}
	return adds
}

func (tags) wantDeletion(r *Rows, key string, _ bool) {
	mark(&r.clearing, region.Ref{Class: region.Tags, Key: key})
}

func (tags) wantExistence(r *Rows, key string) {
	r.wantMembers(region.Ref{Class: region.Tags, Key: key}, 1)
}

func (tags) missing(c *Cycle, key string) error {
	return c.missingMembers(region.Ref{Class: region.Tags, Key: key}, func(m Member) (stored, left bool) {
		return len(c.Rows.Tags[m].Was) > 0, len(c.Rows.Tags[m].Now) > 0
	})
}

func (tags) describe(*Plan, *region.Event, func(crdt.Register)) {}

// applyDeletion drops the deleted adds that the transaction has loaded, and hides the rest for the garbage collector.
func (tags) delete(c *Cycle, d *deletion) {
	begins, taken := d.endsGeneration() && d.begin(), d.Deps.Clone()
	for log, seq := range c.Rows.Basis.Applied {
		if begins && !log.Unmet() {
			taken[log] = seq
		}
	}
	d.life.clear(taken)
	for _, tag := range c.membersOf(region.Tags, d.Key) {
		c.dropAdds(c.Rows.Tags[Member{d.Key, tag}], func(add crdt.Dot) bool {
			return begins && !add.Origin.Unmet() || d.Saw(crdt.Meta{Origin: add.Origin, Seq: add.Seq})
		})
	}
}
