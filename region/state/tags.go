package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type tagRules struct{}

func (tagRules) addWriteReads(r *Rows, w *region.Write) {
	addToReadSet(r.Tags, Member{w.Key, w.Member})
}

func (tagRules) addEventReads(r *Rows, ev *region.Event) {
	addToReadSet(r.Tags, Member{ev.Key, ev.Member})
}

func (tagRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	p.purgeSoftDeleted(region.Tags, Member{w.Key, w.Member})
	ev := region.Event{Kind: region.TagAdd, Key: w.Key, Member: w.Member, Dots: p.Rows.Tags[Member{w.Key, w.Member}].New}
	if w.Op == region.RemoveTag {
		if ev.Kind = region.TagRemove; len(ev.Dots) == 0 {
			return region.Result{Outcome: region.Done}, nil
		}
	}
	result := p.emit(ev)
	result.Changed = w.Op == region.RemoveTag || len(ev.Dots) == 0
	return result, nil
}

func (tagRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) (remainsIdentifiable bool) {
	c.purgeSoftDeleted(region.Tags, Member{ev.Key, ev.Member})
	var (
		cell    = c.Rows.Tags[Member{ev.Key, ev.Member}]
		gone    crdt.Dots
		verdict = crdt.Removed
	)
	if remainsIdentifiable = ev.Kind == region.TagAdd && c.survivesLastExpiry(ev, at, deps); remainsIdentifiable {
		verdict = crdt.Superseded
		cell.New, gone = cell.New.Add(crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, ev.Dots)
	} else {
		cell.New, gone = cell.New.Remove(ev.Dots)
	}
	c.recordDroppedTagAdds(gone, verdict)
	return remainsIdentifiable
}

// HasLiveAdd reports whether one of a tag's additions is not soft-deleted, so that the tag is in its set.
func (l *Lifecycle) HasLiveAdd(adds crdt.Dots) bool {
	return slices.ContainsFunc(adds, func(add crdt.Dot) bool { return !l.IsSoftDeleted(add) })
}

// recordDroppedTagAdds counts dropped additions of a tag in the ledger, under the given reason. It ignores additions
// that other regions made.
func (c *Tx) recordDroppedTagAdds(dropped crdt.Dots, verdict crdt.Verdict) {
	for _, d := range dropped {
		if d.Origin.Region == c.localRegion {
			c.Ledger.countsFor(d.Origin, region.Tags).Add(verdict, 1)
		}
	}
}

// dropTagAdds removes those additions of a tag that match the predicate, and counts them as removed in the ledger.
func (c *Tx) dropTagAdds(cell *RowChange[crdt.Dots], deleted func(crdt.Dot) bool) {
	gone := slices.DeleteFunc(slices.Clone(cell.New), func(d crdt.Dot) bool { return !deleted(d) })
	cell.New, gone = cell.New.Remove(gone)
	c.recordDroppedTagAdds(gone, crdt.Removed)
}

func (tagRules) join(j *snapshotMerger, ours, theirs *Row) {
	we, they := j.replicasMissingDeletion()
	now := crdt.JoinDots(tagAddsSurvivingExpiry(ours.Dots, we), tagAddsSurvivingExpiry(theirs.Dots, they), j.ourVersion, j.theirVersion)
	if !slices.Equal(now, ours.Dots) {
		j.Rows.Tags[ours.member()] = &RowChange[crdt.Dots]{Old: ours.Dots, New: now}
	}
}

// tagAddsSurvivingExpiry returns the additions of a tag that survive the set's expiry, or all additions if expired is false.
// Only additions from a possibly restored region (crdt.Origin.Unsynced) can survive.
func tagAddsSurvivingExpiry(adds crdt.Dots, expired bool) crdt.Dots {
	if expired {
		return slices.DeleteFunc(slices.Clone(adds), func(add crdt.Dot) bool { return !add.Origin.Unsynced() })
	}
	return adds
}

func (tagRules) addDeletionReads(r *Rows, key string, _ bool) {
	addToSet(&r.pendingSetDeletions, region.Ref{Class: region.Tags, Key: key})
}

func (tagRules) addExistenceReads(r *Rows, key string) {
	r.requestMemberListing(region.Ref{Class: region.Tags, Key: key}, 1)
}

func (tagRules) checkExists(c *Tx, key string) error {
	return c.checkHasLiveMember(region.Ref{Class: region.Tags, Key: key}, func(m Member) (stored, live bool) {
		return len(c.Rows.Tags[m].Old) > 0, len(c.Rows.Tags[m].New) > 0
	})
}

func (tagRules) prepareDeletion(*Plan, *region.Event, func(crdt.Register)) {}

// applyDeletion deletes a set. It drops the affected tags that the transaction has loaded, and soft-deletes the rest
// for the garbage collector to drop later.
func (tagRules) applyDeletion(c *Tx, d *deletionInProgress) {
	begins, taken := d.removesConcurrentWrites() && d.storeTombstoneIfNewest(), d.Deps.Clone()
	for log, seq := range c.Rows.Context.Applied {
		if begins && !log.Unsynced() {
			taken[log] = seq
		}
	}
	d.lifecycle.softDeleteUpTo(taken)
	for _, tag := range c.loadedMemberNames(region.Tags, d.Key) {
		c.dropTagAdds(c.Rows.Tags[Member{d.Key, tag}], func(add crdt.Dot) bool {
			return begins && !add.Origin.Unsynced() || d.Saw(crdt.Meta{Origin: add.Origin, Seq: add.Seq})
		})
	}
}
