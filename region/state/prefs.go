package state

import (
	"math"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type prefsRules struct{}

func (prefsRules) addWriteReads(r *Rows, w *region.Write) {
	for i := range w.Fields {
		addToReadSet(r.Prefs, Member{w.Key, w.Fields[i].Name})
	}
}

func (prefsRules) addEventReads(r *Rows, ev *region.Event) {
	addToReadSet(r.Prefs, Member{ev.Key, ev.Member})
}

// plan emits one event for each field that changes. Removing a missing field is a no-op. A write to a missing field is
// stamped above all tombstones that this region has garbage-collected, because a peer may still store such a tombstone
// for the field.
func (prefsRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	result := region.Result{Outcome: region.Done}
	for _, f := range w.Fields {
		p.purgeSoftDeleted(region.Prefs, Member{w.Key, f.Name})
		old := p.Rows.Prefs[Member{w.Key, f.Name}].New
		gone := old.Empty() || old.Null
		if f.Null && gone {
			continue
		}
		if gone {
			old.Stamp = max(old.Stamp, p.maxPurgedTombstoneStamp)
		}
		result = p.emit(region.Event{
			Kind: region.PrefSet, Key: w.Key, Member: f.Name, Value: f.Value, Null: f.Null, Stamp: p.nextStamp(old),
		})
	}
	return result, nil
}

func (prefsRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	c.purgeSoftDeleted(region.Prefs, Member{ev.Key, ev.Member})
	ref, cell := region.Ref{Class: region.Prefs, Key: ev.Key}, c.Rows.Prefs[Member{ev.Key, ev.Member}]
	tag, previous := c.etag(ref), cell.New
	c.putRegister(c.Rows.lifecycle(ref), cell, ev, at, deps)
	if c.Rows.WholePrefs[ev.Key].Loaded {
		c.rememberETag(ev.Key, tag.Replace(ev.Member, previous, cell.New))
	}
	return true
}

// join merges one field of a preferences object with a peer's snapshot.
//
// If the peer has removed the field and purged its tombstone, join stores a new tombstone. An empty object exists only
// as long as it has a field tombstone, so dropping the row could delete the object.
func (prefsRules) join(j *snapshotMerger, ours, theirs *Row) {
	now := j.joinRegister(ours, theirs)
	behind, _ := j.replicasMissingDeletion()
	if now.Empty() && !ours.Register.Empty() && !behind && (j.currentRecord.peerHasDataRows || !j.hasDeletions) {
		now = j.replacementTombstone(ours.Register)
	}
	setIfChanged(j.Rows.Prefs, ours.member(), ours.Register, now)
}

// replacementTombstone recreates a field's tombstone that the peer has purged. r is the removed value. The result gets
// the lowest timestamp that the original can have had, so that it cannot win against newer writes.
func (j *snapshotMerger) replacementTombstone(r crdt.Register) crdt.Register {
	switch {
	case j.hasDeletions:
		r.Stamp = 0
	case !r.Null:
		r.Stamp++
	}
	r.Value, r.Null = "", true
	return r
}

func (prefsRules) addDeletionReads(r *Rows, key string, maySoftDelete bool) {
	ref := region.Ref{Class: region.Prefs, Key: key}
	if !maySoftDelete {
		r.requestMemberListing(ref, math.MaxInt32)
	} else if !r.fullyLoadedRecords[ref] {
		addToSet(&r.pendingPrefsDeletions, ref)
	}
}

func (prefsRules) addExistenceReads(r *Rows, key string) {
	r.requestMemberListing(region.Ref{Class: region.Prefs, Key: key}, 1)
}

func (prefsRules) checkExists(c *Tx, key string) error {
	return c.checkHasLiveMember(region.Ref{Class: region.Prefs, Key: key}, func(m Member) (stored, live bool) {
		return !c.Rows.Prefs[m].Old.Empty(), !c.Rows.Prefs[m].New.Empty()
	})
}

func (prefsRules) prepareDeletion(p *Plan, ev *region.Event, notePossibleSurvivor func(crdt.Register)) {
	for _, field := range p.loadedMemberNames(region.Prefs, ev.Key) {
		notePossibleSurvivor(p.Rows.Prefs[Member{ev.Key, field}].New)
	}
}

func (prefsRules) applyDeletion(c *Tx, d *deletionInProgress) {
	c.rememberETag(d.Key, 0)
	fields := c.loadedMemberNames(region.Prefs, d.Key)
	for _, field := range fields { // finish any earlier deletion first, so that its fields are not attributed to this one
		c.purgeSoftDeleted(region.Prefs, Member{d.Key, field})
	}
	if !d.storeTombstoneIfNewest() {
		return
	}
	for _, field := range fields {
		c.applyDeletionToRegister(d, field, c.Rows.Prefs[Member{d.Key, field}])
	}
	if !c.Rows.fullyLoadedRecords[d.Ref] {
		d.lifecycle.softDeleteUpTo(c.Rows.Context.softDeletableUpTo(d.Deletion))
		d.lifecycle.LateWriteThreshold = d.remoteExpiryStamp(c.localRegion)
	}
}
