package state

import (
	"cmp"
	"fmt"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

const (
	// MaxTextChars is the maximum number of characters in a text.
	MaxTextChars = 1_000_000
	// MaxRemovedRanges is the maximum number of character ranges that one edit may remove, so that the edit fits into
	// an entry.
	MaxRemovedRanges = 20_000
)

type textRules struct{}

func (textRules) addWriteReads(r *Rows, w *region.Write)  { r.AddTextRead(w.Key) }
func (textRules) addEventReads(r *Rows, ev *region.Event) { r.AddTextRead(ev.Key) }

// AddTextRead adds the text with the given key to the read set.
func (r *Rows) AddTextRead(key string) {
	if _, there := r.Text[key]; !there {
		r.Text[key] = nil
	}
}

func (textRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	if lifecycle := c.Rows.lifecycle(region.Ref{Class: region.Text, Key: ev.Key}); !lifecycle.LastDeletion.Admits(at, deps) {
		if at.Origin.Region == c.localRegion && ev.Splice.Insert != "" {
			c.addDeletionConflict(region.Text, Member{Key: ev.Key}, crdt.Register{Meta: at, Value: jsonString(ev.Splice.Insert)}, lifecycle.LastDeletion[0].Meta)
		}
		return false
	}
	if !c.readOnlyTexts[ev.Key] {
		c.Rows.Text[ev.Key].Apply(*ev.Splice, crdt.Dot{Origin: at.Origin, Ordinal: at.Ordinal, Seq: at.Seq}, deps)
	}
	return false
}

func (textRules) addDeletionReads(r *Rows, key string, maySoftDelete bool) {
	if r.AddTextRead(key); !maySoftDelete {
		addToSet(&r.fullyLoadedRecords, region.Ref{Class: region.Text, Key: key})
	}
}

func (textRules) addExistenceReads(r *Rows, key string) { r.AddTextRead(key) }
func (textRules) checkExists(c *Tx, key string) error {
	return notFoundUnless(c.Rows.Text[key].Len() > 0)
}

func (textRules) prepareDeletion(*Plan, *region.Event, func(crdt.Register)) {}

func (textRules) applyDeletion(c *Tx, d *deletionInProgress) {
	if c.readOnlyTexts[d.Key] {
		c.Rows.Text[d.Key] = text.New(nil)
	}
	if !d.storeTombstoneIfNewest() {
		return
	}
	doc := c.Rows.Text[d.Key]
	c.addTextConflict(d.Key, doc, d.Saw, d.Meta)
	if !c.Rows.fullyLoadedRecords[d.Ref] && c.exceedsRowPurgeBudget(doc) {
		doc = text.New(nil) // the text is too large for one transaction, so leave its rows to the garbage collector
		c.Rows.Text[d.Key] = doc
		d.lifecycle.softDeleteUpTo(c.Rows.Context.Applied)
	}
	doc.Replace(text.New(nil))
}

// exceedsRowPurgeBudget reports whether doc has more rows than the transaction may still drop. If not, it charges the rows
// to that budget.
func (c *Tx) exceedsRowPurgeBudget(doc *text.Document) bool {
	rows, limit := 0, max(c.Rows.purgedRowLimit()-c.droppedTextRows, min(minPurgedRowsPerRecord, c.Rows.purgedRowLimit()))
	for range doc.Runs() {
		if rows++; rows > limit {
			return true
		}
	}
	c.droppedTextRows += rows
	return false
}

// addTextConflict records the whole text as a conflict if its deletion discards characters that this region inserted
// concurrently.
func (c *Tx) addTextConflict(key string, doc *text.Document, seenByDeletion func(crdt.Meta) bool, by crdt.Meta) {
	for r := range doc.Runs() {
		if at := (crdt.Meta{Origin: r.Origin, Seq: r.Seq}); r.Origin.Region == c.localRegion && len(r.Removed) == 0 && !seenByDeletion(at) {
			lost := crdt.Register{Meta: at, Value: jsonString(doc.String())}
			if before := c.Rows.recordCopies[region.Ref{Class: region.Text, Key: key}]; before != nil {
				lost.Value = cmp.Or(before.value(), lost.Value) // The merge may have added a peer's expired characters to doc.
			}
			c.addDeletionConflict(region.Text, Member{Key: key}, lost, by)
			return
		}
	}
}

// join merges a text with its copy in a peer's snapshot. If only one replica has applied the text's latest deletion,
// that replica's text wins outright, because a recreated text reuses character IDs.
//
// The deletion's tombstone may already be garbage-collected. The deletion is then inferred: one replica has applied all
// edits of the other's text, yet stores no text or a newer one.
func (textRules) join(j *snapshotMerger, ours, theirs *Row) {
	now, other := text.New(ours.Runs), text.New(theirs.Runs)
	switch we, they := j.replicasMissingDeletion(); {
	case we:
		j.addTextConflict(ours.Key, now, j.currentRecord.joinedLifecycle.LastDeletion.Saw, j.currentRecord.joinedLifecycle.LastDeletion[0].Meta)
		now.Replace(other)
	case they || j.hasDeletions && len(ours.Runs) == 0 && other.AppliedIn(j.ourVersion):
	case j.hasDeletions && now.AppliedIn(j.theirVersion) && (len(theirs.Runs) == 0 || !other.AppliedIn(j.ourVersion)):
		now.Replace(other)
	default:
		now = text.Join(now, other, j.ourVersion, j.theirVersion)
	}
	if now.Edits() > 0 {
		j.Rows.Text[ours.Key] = now
		j.pendingTextChars += now.Len()
	}
}

// plan edits a text. It returns the errors of text.Document.Splice, region.ErrEditTooLarge or a region.RetryLaterError.
func (textRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	doc, at, seen := p.Rows.Text[w.Key], w.Text.Offset, w.BaseVersion
	switch {
	case seen == nil:
		seen = p.Entry.Deps.Clone()
		seen[p.Entry.Origin] = p.Entry.Seq // include the earlier edits of this group commit
	case !p.Entry.Deps.Covers(seen):
		return region.Result{}, &region.RetryLaterError{Reason: "this region has not applied the version that the edit is for"}
	case !p.isUnambiguousTextVersion(seen, w.Key) || p.mayPredateDeletion(seen, w.Key):
		return region.Result{}, text.ErrSeen
	}
	if at == region.EndOfText {
		at = doc.LenAt(seen)
	}
	op, err := doc.Splice(at, w.Text.RemoveCount, w.Value, seen, p.Entry.Origin)
	switch {
	case err != nil:
		return region.Result{}, err
	case w.Value != "" && doc.Len()-doc.Removes(op)+utf8.RuneCountInString(w.Value) > MaxTextChars:
		return region.Result{}, fmt.Errorf("%w: a text may have at most %d characters", region.ErrEditTooLarge, MaxTextChars)
	case len(op.Remove) > MaxRemovedRanges:
		return region.Result{}, fmt.Errorf("%w: an edit may remove at most %d separate ranges", region.ErrEditTooLarge, MaxRemovedRanges)
	case op.Insert == "" && len(op.Remove) == 0:
		return region.Result{Outcome: region.Done}, nil
	}
	return p.emit(region.Event{Kind: region.TextSplice, Key: w.Key, Splice: &op}), nil
}

// mayPredateDeletion reports whether an edit's base version may be older than the text's latest deletion. False
// positives are possible, but only if the text is empty at that version.
func (p *Plan) mayPredateDeletion(baseVersion crdt.Vector, key string) bool {
	if !p.Rows.lifecycle(region.Ref{Class: region.Text, Key: key}).LastDeletion.CoveredBy(baseVersion) {
		return true
	}
	return p.Rows.Text[key].LenAt(baseVersion) == 0 && p.PurgedTextDeletions.MayPredateDeletion(baseVersion, key)
}

// isUnambiguousTextVersion reports whether a client's version vector identifies exactly the text that the client read. The
// offsets of an edit are meaningless otherwise. This region must have applied the vector. It is inexact in two cases:
//
//   - It omits a region's earlier logs, as the shortened vectors in response headers do (position.View.ShortenVector).
//   - The text is pinned to this region, and the vector does not mention the current log. Pinned texts are not
//     replicated, so the client may have read edits that were lost with the previous database.
func (p *Plan) isUnambiguousTextVersion(baseVersion crdt.Vector, key string) bool {
	if _, present := baseVersion[p.Entry.Origin]; !present && p.Pins.IsPinned(region.Text, key) {
		return false
	}
	last := map[string]uint32{}
	for log, seq := range baseVersion {
		if seq > 0 {
			last[log.Region] = max(last[log.Region], log.Epoch)
		}
	}
	for log, seq := range p.Entry.Deps {
		if _, named := baseVersion[log]; !named && seq > 0 && log.Epoch < last[log.Region] {
			return false
		}
	}
	return true
}
