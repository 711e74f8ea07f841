package feed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Resume has the watcher begin after the entries in told. It returns region.ErrTrimmed if the logs do not reach back so far.
//
// Entries in told that the region has not applied are told again when it does. So the feed goes on while a region that has them is
// away, and its ids name nothing that cannot be read here.
func (w *Watcher) Resume(ctx context.Context, told crdt.Vector) error {
	told = w.feed.cfg.Positions.Lengthen(told)
	if w.told = (crdt.Vector{}); !w.began.Covers(told) {
		w.ahead = told
	}
	for log, applied := range w.began {
		if w.told[log] = min(told[log], applied); w.told[log] == applied {
			continue
		}
		if _, err := w.feed.history.page(ctx, log, w.told[log]+1); err != nil {
			return err
		}
	}
	return nil
}

// noticeLoss sends the event start if the watcher knows entries that are permanently lost: the records that they changed are as before.
func (w *Watcher) noticeLoss(reached crdt.Vector) {
	switch positions := w.feed.cfg.Positions; {
	case reached.Covers(w.ahead):
		w.ahead = nil
	case !positions.WithoutLost(w.ahead).Covers(w.ahead):
		id := positions.Shorten(reached).String()
		w.out.start(id, fmt.Appendf(nil, `{"version_vector":%q}`, id))
		w.ahead = positions.WithoutLost(w.ahead)
	}
}

// catchUp tells what the logs have between the watcher's vector and the beginning of its backlog, one log after the other.
func (w *Watcher) catchUp(ctx context.Context) error {
	for _, log := range w.began.Origins() {
		for w.told[log] < w.began[log] {
			p, err := w.feed.history.page(ctx, log, w.told[log]+1)
			if err != nil {
				return err
			}
			if err := w.tellPage(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Watcher) tellPage(p *page) error {
	after, to := w.told[p.log], min(p.to, w.began[p.log])
	changes := slices.DeleteFunc(w.wanted.of(p.keys), func(c change) bool { return c.seq <= after || c.seq > to })
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.seq, b.seq) })
	w.feed.metrics.told.Add(float64(len(changes)))
	for len(changes) > 0 {
		seq := changes[0].seq
		n := slices.IndexFunc(changes, func(c change) bool { return c.seq != seq })
		if n < 0 {
			n = len(changes)
		}
		w.told[p.log] = seq
		w.out.entry(changes[:n], idsOf(w.resumed(), p.log, seq))
		changes = changes[n:]
	}
	if w.told[p.log] = to; time.Since(w.beaten) >= w.feed.cfg.Heartbeat {
		return w.beat(w.resumed())
	}
	return w.out.send()
}

// resumed is the short form of how far catchUp has come. It names each log that is not told to its end: that a later entry depends
// on it does not mean that it was told.
func (w *Watcher) resumed() crdt.Vector {
	short := w.feed.cfg.Positions.Shorten(w.told).Clone()
	for log, seq := range w.told {
		if seq < w.began[log] {
			short[log] = seq
		}
	}
	return short
}
