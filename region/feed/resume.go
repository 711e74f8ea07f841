package feed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Resume makes the watcher start after the entries that the vector sent covers. It returns region.ErrTrimmed if the
// logs no longer reach back that far.
//
// If sent covers entries that this region has not applied, they are sent again when it applies them. The feed thus
// continues while the region that has those entries is unreachable, and event ids cover only what can be read here.
func (w *Watcher) Resume(ctx context.Context, sent crdt.Vector) error {
	sent = w.feed.cfg.Positions.Lengthen(sent)
	if w.sent = (crdt.Vector{}); !w.startVector.Covers(sent) {
		w.clientVector = sent
	}
	for log, applied := range w.startVector {
		if w.sent[log] = min(sent[log], applied); w.sent[log] == applied {
			continue
		}
		if _, err := w.feed.history.page(ctx, log, w.sent[log]+1); err != nil {
			return err
		}
	}
	return nil
}

// restartIfEntriesLost sends a new "start" event if the client has seen entries that are now permanently lost. Their
// changes are undone, so the client must read its records again.
func (w *Watcher) restartIfEntriesLost(reached crdt.Vector) {
	switch positions := w.feed.cfg.Positions; {
	case reached.Covers(w.clientVector):
		w.clientVector = nil
	case !positions.WithoutLost(w.clientVector).Covers(w.clientVector):
		id := positions.Shorten(reached).String()
		w.out.writeStart(id, fmt.Appendf(nil, `{"version_vector":%q}`, id))
		w.clientVector = positions.WithoutLost(w.clientVector)
	}
}

// catchUp reads the entries between w.sent and w.startVector from the logs, one log at a time, and sends their changes.
func (w *Watcher) catchUp(ctx context.Context) error {
	for _, log := range w.startVector.Origins() {
		for w.sent[log] < w.startVector[log] {
			p, err := w.feed.history.page(ctx, log, w.sent[log]+1)
			if err != nil {
				return err
			}
			if err := w.sendPage(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Watcher) sendPage(p *page) error {
	after, to := w.sent[p.log], min(p.to, w.startVector[p.log])
	changes := slices.DeleteFunc(w.filter.matching(p.changes), func(c change) bool { return c.seq <= after || c.seq > to })
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.seq, b.seq) })
	w.feed.metrics.changesSent.Add(float64(len(changes)))
	for len(changes) > 0 {
		seq := changes[0].seq
		n := slices.IndexFunc(changes, func(c change) bool { return c.seq != seq })
		if n < 0 {
			n = len(changes)
		}
		w.sent[p.log] = seq
		w.out.writeChanges(changes[:n], newEventIDs(w.catchUpPosition(), p.log, seq))
		changes = changes[n:]
	}
	if w.sent[p.log] = to; time.Since(w.lastHeartbeat) >= w.feed.cfg.Heartbeat {
		return w.sendHeartbeat(w.catchUpPosition())
	}
	return w.out.flush()
}

// catchUpPosition returns the progress of catchUp as a shortened vector. It always lists the logs that are not
// completely sent. Shortening omits a log that later entries depend on, but catchUp does not send in causal order.
func (w *Watcher) catchUpPosition() crdt.Vector {
	short := w.feed.cfg.Positions.Shorten(w.sent).Clone()
	for log, seq := range w.sent {
		if seq < w.startVector[log] {
			short[log] = seq
		}
	}
	return short
}
