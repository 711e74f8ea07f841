package text

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// Join returns the document that has applied what a or b has, where no log leads from one to the other. a has
// applied av, and b bv. It is made of a and b, which must not be used any more.
//
// One of them gets what it lacks as if it came by the log. That takes what Collect forgets. So if a lacks
// something that b has forgotten, it is b that gets what it lacks from a. Changes then has all rows.
func Join(a, b *Document, av, bv crdt.Vector) *Document {
	if !av.Covers(b.start.Seen) {
		b.replace(a)
		a, b, av, bv = b, a, bv, av
	}
	var missing []Run
	for r := range b.Runs() {
		if av[r.Origin] < r.Seq {
			missing = append(missing, r)
		}
	}
	slices.SortFunc(missing, func(r, s Run) int { return cmp.Or(cmp.Compare(r.entries(bv), s.entries(bv)), r.Compare(s.ID)) })
	for _, r := range missing {
		a.take(r)
	}
	for r := range b.Runs() {
		for o, seq := range r.Removed {
			if av[o] < seq {
				a.remove(Letters{r.ID, utf8.RuneCountInString(r.Text)}, o, seq)
			}
		}
	}
	return a
}

// replace has Changes return the rows that make a table of d's from one of e's.
func (d *Document) replace(e *Document) {
	for n := d.start; n != nil; n = n.next {
		d.mark(n)
	}
	for r := range e.Runs() {
		d.gone = append(d.gone, r.ID)
	}
}

// entries is how many entries the writer of r had seen, of those in v: other ones are permanently lost, and some rows do not
// name them. It is more than for any run that he had seen, so runs are in the order of their causes by it.
func (r *Run) entries(v crdt.Vector) (n uint64) {
	for o, seq := range r.Seen {
		n += min(seq, v[o])
	}
	return n
}

// Replace makes d the text that e is, of which it may have another life: the same IDs may name other letters. e must not be
// used any more.
func (d *Document) Replace(e *Document) {
	gone, edits := d.gone, d.edits+1
	if len(e.runs) > 0 {
		e.replace(d)
	} else {
		for r := range d.Runs() {
			e.gone = append(e.gone, r.ID)
		}
	}
	*d = *e
	d.gone, d.edits = append(gone, d.gone...), d.edits+edits
}

// AppliedIn reports whether v covers all edits of which d shows a trace.
func (d *Document) AppliedIn(v crdt.Vector) bool {
	for r := range d.Runs() {
		if v[r.Origin] < r.Seq || !v.Covers(r.Removed) {
			return false
		}
	}
	return v.Covers(d.start.Seen)
}
