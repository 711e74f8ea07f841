package writer

import (
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// ErrGap: the entries delivered do not continue the stored log.
var ErrGap = errors.New("entries do not continue the stored log")

// arrivals is what one transaction stores of other regions' logs, and what it applies of them.
type arrivals struct {
	deliveries []*delivery
	fresh      []*region.Entry                 // their entries that are not stored yet
	moved      map[crdt.Origin]region.Progress // the logs that fresh continues
	run        []*region.Entry                 // stored or fresh, to be applied
}

func (a arrivals) empty() bool { return len(a.fresh) == 0 && len(a.run) == 0 }

func events(entries []*region.Entry) (n int) {
	for _, e := range entries {
		n += len(e.Events)
	}
	return n
}

// admit takes what was delivered. A delivery that does not continue a log is refused.
func (w *Writer) admit() arrivals {
	a := arrivals{moved: map[crdt.Origin]region.Progress{}}
	for _, d := range w.arrived {
		entries, err := w.check(d.entries, a.moved)
		if err != nil || len(entries) == 0 { // all of it is stored
			d.answer(err)
			continue
		}
		a.fresh, a.deliveries = append(a.fresh, entries...), append(a.deliveries, d)
	}
	w.arrived = nil
	return a
}

// answer tells the callers of Deliver how the commit ended.
func (w *Writer) answer(a arrivals, err error) {
	if errors.Is(err, store.ErrUnknownOutcome) {
		w.tracker.CommitInDoubt()
	}
	for _, d := range a.deliveries {
		d.answer(err)
	}
}

// check returns the entries of a delivery that are not stored yet. They must continue the stored log, whose
// new end it records in moved.
func (w *Writer) check(entries []*region.Entry, moved map[crdt.Origin]region.Progress) ([]*region.Entry, error) {
	log := entries[0].Origin
	if log == w.session.Head().Origin {
		return nil, fmt.Errorf("deliver %s %d: that is this region's own log", log, entries[0].Seq)
	}
	p := w.progress(log, moved)
	fresh, err := w.unseen(entries, p)
	if err != nil {
		return nil, err
	}
	for i, e := range fresh {
		if want := p.Stored + 1 + uint64(i); e.Origin != log || e.Seq != want {
			return nil, fmt.Errorf("%w: %s %d where %s %d is next", ErrGap, e.Origin, e.Seq, log, want)
		}
	}
	for _, e := range fresh {
		p.Stored, p.Checksum = e.Seq, e.Checksum
		w.queue(e, p)
		moved[log] = p
	}
	return fresh, nil
}

// unseen drops the entries that are stored already: two callers may deliver one log at a time. Where
// the entries meet the stored log they must belong to the same history (I14); within a delivery the
// caller has checked that.
func (w *Writer) unseen(entries []*region.Entry, p region.Progress) ([]*region.Entry, error) {
	for len(entries) > 0 && entries[0].Seq <= p.Stored {
		if e := entries[0]; e.Seq == p.Stored && e.Checksum != p.Checksum {
			return nil, forked(e, p)
		}
		w.metrics.duplicates.Inc()
		entries = entries[1:]
	}
	if len(entries) > 0 && entries[0].Seq == p.Stored+1 && !entries[0].Follows(p.Checksum) {
		return nil, forked(entries[0], p)
	}
	return entries, nil
}

func forked(e *region.Entry, p region.Progress) error {
	return fmt.Errorf("%w: entry %d of %s does not continue what is stored up to %d with checksum %s",
		region.ErrFork, e.Seq, e.Origin, p.Stored, p.Checksum)
}

// progress is that of a log within this cycle.
func (w *Writer) progress(log crdt.Origin, moved map[crdt.Origin]region.Progress) region.Progress {
	if p, ok := moved[log]; ok {
		return p
	}
	return w.session.Positions()[log]
}
