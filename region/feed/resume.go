package feed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Resume makes the watcher continue after the version vector that the client has already received. It returns
// region.ErrTrimmed if the logs no longer reach back that far.
//
// A client that comes from another region may be ahead of this one. Resume does not wait, because that region may be
// unreachable. The client gets those changes again once they are readable here.
func (w *Watcher) Resume(ctx context.Context, received crdt.Vector) error {
	received = w.feed.cfg.Positions.ExpandVector(received)
	if w.sentUpTo = (crdt.Vector{}); !w.startVector.Covers(received) {
		w.clientResumeVector = received
	}
	for log, applied := range w.startVector {
		if w.sentUpTo[log] = min(received[log], applied); w.sentUpTo[log] == applied {
			continue
		}
		if _, err := w.feed.logPages.pageContaining(ctx, log, w.sentUpTo[log]+1); err != nil {
			return err
		}
	}
	return nil
}

// restartIfEntriesLost sends a new "start" event if the client has seen entries that are now permanently lost. Their
// changes are undone, so the client must read its records again.
func (w *Watcher) restartIfEntriesLost(reached crdt.Vector) {
	switch positions := w.feed.cfg.Positions; {
	case reached.Covers(w.clientResumeVector):
		w.clientResumeVector = nil
	case !positions.WithoutLostEntries(w.clientResumeVector).Covers(w.clientResumeVector):
		id := positions.ShortenVector(reached).String()
		w.out.writeStartEvent(id, fmt.Appendf(nil, `{"version_vector":%q}`, id))
		w.clientResumeVector = positions.WithoutLostEntries(w.clientResumeVector)
	}
}

// catchUp sends a resuming client the changes that it missed before this watcher was created. It reads them from the
// stored logs, one log at a time.
func (w *Watcher) catchUp(ctx context.Context) error {
	for _, log := range w.startVector.Origins() {
		for w.sentUpTo[log] < w.startVector[log] {
			p, err := w.feed.logPages.pageContaining(ctx, log, w.sentUpTo[log]+1)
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

func (w *Watcher) sendPage(p *logPage) error {
	after, to := w.sentUpTo[p.log], min(p.lastSeq, w.startVector[p.log])
	changes := slices.DeleteFunc(w.filter.matching(p.changes), func(c change) bool { return c.seq <= after || c.seq > to })
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.seq, b.seq) })
	w.feed.metrics.changesSent.Add(float64(len(changes)))
	for len(changes) > 0 {
		seq := changes[0].seq
		n := slices.IndexFunc(changes, func(c change) bool { return c.seq != seq })
		if n < 0 {
			n = len(changes)
		}
		w.sentUpTo[p.log] = seq
		w.out.writeChanges(changes[:n], newEntryEventIDs(w.catchUpPosition(), p.log, seq))
		changes = changes[n:]
	}
	if w.sentUpTo[p.log] = to; time.Since(w.lastHeartbeat) >= w.feed.cfg.HeartbeatInterval {
		return w.sendHeartbeat(w.catchUpPosition())
	}
	return w.out.flush()
}

// catchUpPosition returns the version vector to use as an event id while a client is catching up. Event ids normally
// omit older logs, which implies that they were fully sent. This vector therefore lists every partly sent log.
func (w *Watcher) catchUpPosition() crdt.Vector {
	short := w.feed.cfg.Positions.ShortenVector(w.sentUpTo).Clone()
	for log, seq := range w.sentUpTo {
		if seq < w.startVector[log] {
			short[log] = seq
		}
	}
	return short
}
