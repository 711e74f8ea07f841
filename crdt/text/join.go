package text

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// Join merges the documents a and b, whose version vectors are av and bv, without using the logs. The result reuses
// their memory, so a and b must not be used afterwards.
//
// Join normally replays the missing edits of the second document onto the first. Replaying an edit needs its ordering
// metadata. If the second document has garbage-collected that metadata, Join replays in the opposite direction, and the
// next call of Changes returns all rows.
func Join(a, b *Document, av, bv crdt.Vector) *Document {
	if !av.Covers(b.startSentinel.Seen) {
		b.markAsReplacementOf(a)
		a, b, av, bv = b, a, bv, av
	}
	var missing []Run
	for r := range b.Runs() {
		if av[r.Origin] < r.Seq {
			missing = append(missing, r)
		}
	}
	slices.SortFunc(missing, func(r, s Run) int {
		return cmp.Or(cmp.Compare(r.causalHistorySize(bv), s.causalHistorySize(bv)), r.Compare(s.ID))
	})
	for _, r := range missing {
		a.insertInMergeOrder(r)
	}
	for r := range b.Runs() {
		for o, seq := range r.Removed {
			if av[o] < seq {
				a.removeRange(CharRange{r.ID, utf8.RuneCountInString(r.Text)}, o, seq)
			}
		}
	}
	return a
}

// markAsReplacementOf makes the next call of d.Changes delete all rows of the old document e, and write all rows of d.
func (d *Document) markAsReplacementOf(e *Document) {
	for n := d.startSentinel; n != nil; n = n.next {
		d.markChanged(n)
	}
	for r := range e.Runs() {
		d.deletedRows = append(d.deletedRows, r.ID)
	}
}

// causalHistorySize returns the number of log entries that causally precede the run. Sorting runs by this number yields
// a causal order. Entries beyond v are permanently lost, and are not counted.
func (r *Run) causalHistorySize(v crdt.Vector) (n uint64) {
	for o, seq := range r.Seen {
		n += min(seq, v[o])
	}
	return n
}

// Replace overwrites the document with the contents of e, which must not be used afterwards. Nothing is merged, so e
// may be a text that was recreated after a deletion and reuses character IDs.
func (d *Document) Replace(e *Document) {
	gone, edits := d.deletedRows, d.changeCount+1
	if len(e.runsByOrigin) > 0 {
		e.markAsReplacementOf(d)
	} else {
		for r := range d.Runs() {
			e.deletedRows = append(e.deletedRows, r.ID)
		}
	}
	*d = *e
	d.deletedRows, d.changeCount = append(gone, d.deletedRows...), d.changeCount+edits
}

// AppliedIn reports whether v covers every insertion and removal that is recorded in d.
func (d *Document) AppliedIn(v crdt.Vector) bool {
	for r := range d.Runs() {
		if v[r.Origin] < r.Seq || !v.Covers(r.Removed) {
			return false
		}
	}
	return v.Covers(d.startSentinel.Seen)
}
