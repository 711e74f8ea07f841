package feed

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// A watcher is disconnected when its backlog exceeds maxBacklogKeys keys, or when the oldest entry in it has waited for
// maxBacklogAge.
const (
	maxBacklogKeys = 1 << 16
	maxBacklogAge  = 30 * time.Second
)

// heartbeatStagger is how much earlier each watcher gets its first heartbeat than the previous watcher. Thousands that
// connect together would otherwise get all their heartbeats together, and writes would wait behind them.
const heartbeatStagger = 7 * time.Millisecond

// endReason says why a watcher's feed has ended. Its values are metric labels.
type endReason string

const (
	endDisconnected   endReason = "left"    // the client has disconnected, or the region is stopping
	endTooSlow        endReason = "slow"    // the backlog was too long
	endEntriesSkipped endReason = "skipped" // the region's state changed without the feed seeing the log entries
	endLogUnreadable  endReason = "log"     // a log could not be read
	endAccessRevoked  endReason = "refused" // the region is not ready, the client's credentials are no longer valid, or data residency rules have changed
)

// Error implements error.
func (r endReason) Error() string { return "the feed has ended: " + string(r) }

// Watcher is one client of the feed. Its methods are called by one goroutine.
type Watcher struct {
	// HeartbeatsAsEvents sends heartbeats as events named "heartbeat", which a browser's EventSource needs. Set it before
	// calling Send.
	HeartbeatsAsEvents bool

	feed        *Feed
	filter      keyFilter
	startVector crdt.Vector   // applied vector when Watch was called; later entries go to the backlog
	wake        chan struct{} // signalled when the backlog grows or the feed ends

	sentUpTo            crdt.Vector // entries sent so far while catching up from the logs; nil unless Resume was called
	clientResumeVector  crdt.Vector // the client's resume vector while it is ahead of this region; otherwise nil
	out                 eventWriter
	checkStillAllowed   func() error
	lastHeartbeat       time.Time
	firstHeartbeatAfter time.Duration

	// Feed.mu guards the remaining fields.
	backlog               []*notification
	backlogKeyCount       int         // total number of keys in backlog
	endReason             endReason   // why the feed has ended; "" while the watcher is active
	finalDispatchedVector crdt.Vector // position up to which changes were queued when the feed ended; nil if the backlog was dropped
}

// Watch begins to collect the changes of keys with one of the prefixes, or of all keys if there is none. The caller must call Close.
func (f *Feed) Watch(prefixes []string) *Watcher {
	w := &Watcher{feed: f, filter: newKeyFilter(prefixes), wake: make(chan struct{}, 1)}
	w.firstHeartbeatAfter = f.cfg.HeartbeatInterval - time.Duration(f.addWatcherCount(1)-1)*heartbeatStagger%f.cfg.HeartbeatInterval
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dispatchQueue() // drain the queue, so that the watcher starts after every acknowledged write
	w.startVector = f.dispatchedUpTo
	f.watchersByPrefix.add(w)
	return w
}

// StartVector returns the region's applied vector at the time of Watch. The caller must not modify it.
func (w *Watcher) StartVector() crdt.Vector { return w.startVector }

// Close releases the watcher.
func (w *Watcher) Close() {
	w.feed.addWatcherCount(-1)
	w.stop(endDisconnected)
}

func (w *Watcher) stop(why endReason) {
	w.feed.mu.Lock()
	defer w.feed.mu.Unlock()
	w.feed.endWatcher(w, why)
}

// enqueue appends a notification to the watcher's backlog, unless it is already there. If the watcher has fallen too
// far behind, enqueue ends its feed instead. The caller must hold f.mu.
func (f *Feed) enqueue(w *Watcher, n *notification) {
	switch last := len(w.backlog) - 1; {
	case last >= 0 && w.backlog[last] == n:
	case last >= 0 && (w.backlogKeyCount > maxBacklogKeys || n.createdAt.Sub(w.backlog[0].createdAt) > maxBacklogAge):
		f.endWatcher(w, endTooSlow)
		w.backlog, w.finalDispatchedVector = nil, nil
	default:
		w.backlog, w.backlogKeyCount = append(w.backlog, n), w.backlogKeyCount+len(n.changes)
		w.wakeSender()
	}
}

// endWatcher removes w from the index and records why its feed has ended. The caller must hold mu.
func (f *Feed) endWatcher(w *Watcher, why endReason) {
	if w.endReason == "" {
		w.endReason, w.finalDispatchedVector = why, f.dispatchedUpTo
		f.watchersByPrefix.remove(w)
		f.metrics.feedsEnded.WithLabelValues(string(why)).Inc()
		w.wakeSender()
	}
}

func (w *Watcher) wakeSender() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Send writes events until ctx or the feed ends. A new watcher first gets a "start" event with startEventData.
// checkStillAllowed runs before each heartbeat, and ends the feed if it fails. Send returns only write errors.
func (w *Watcher) Send(ctx context.Context, to io.Writer, startEventData []byte, checkStillAllowed func() error) error {
	w.out, w.checkStillAllowed, w.lastHeartbeat = eventWriter{w: to, heartbeatsAsEvents: w.HeartbeatsAsEvents}, checkStillAllowed, time.Now()
	err := w.sendStartOrCatchUp(ctx, startEventData)
	for timer := time.NewTimer(w.firstHeartbeatAfter); err == nil; {
		select {
		case <-ctx.Done():
			return nil
		case <-w.wake:
			err = w.sendBacklog(false)
		case <-timer.C:
			err = w.sendBacklog(true)
			timer.Reset(w.feed.cfg.HeartbeatInterval)
		}
	}
	if why, ok := errors.AsType[endReason](err); ok {
		w.stop(why)
	}
	return w.out.flush()
}

// sendStartOrCatchUp sends the "start" event or, to a resuming watcher, the changes that it has missed.
func (w *Watcher) sendStartOrCatchUp(ctx context.Context, startEventData []byte) error {
	if w.out.writeReconnectDelay(); w.sentUpTo == nil {
		w.out.writeStartEvent(w.feed.cfg.Positions.ShortenVector(w.startVector).String(), startEventData)
		return w.out.flush()
	}
	w.out.writeHeartbeat(w.catchUpPosition().String())
	if err := w.out.flush(); err != nil || w.sentUpTo.Covers(w.startVector) {
		return err
	}
	err := w.catchUp(ctx)
	w.out.writeHeartbeat(w.catchUpPosition().String())
	if _, known := errors.AsType[endReason](err); err == nil || known {
		return errors.Join(err, w.out.flush())
	}
	if w.out.err != nil || ctx.Err() != nil {
		return endDisconnected
	}
	return endLogUnreadable
}

// sendBacklog sends the backlog, followed by a heartbeat if heartbeat is true or the feed has ended.
func (w *Watcher) sendBacklog(heartbeat bool) error {
	backlog, reached, ended := w.takeBacklog()
	for _, n := range backlog {
		if time.Since(n.createdAt) > maxBacklogAge {
			return endTooSlow
		}
		changes := w.filter.matching(n.changes)
		w.feed.metrics.changesSent.Add(float64(len(changes)))
		w.out.writeChanges(changes, n.eventIDs())
	}
	if reached != nil && (heartbeat || ended != "") {
		w.restartIfEntriesLost(reached)
		if err := w.sendHeartbeat(w.feed.cfg.Positions.ShortenVector(reached)); err != nil {
			return err
		}
	}
	if ended != "" {
		return ended
	}
	return w.out.flush()
}

// takeBacklog removes and returns the watcher's pending notifications. ended is "" while the feed is active.
func (w *Watcher) takeBacklog() (backlog []*notification, positionAfterBacklog crdt.Vector, ended endReason) {
	w.feed.mu.Lock()
	defer w.feed.mu.Unlock()
	backlog, w.backlog, w.backlogKeyCount = w.backlog, nil, 0
	if w.endReason != "" {
		return backlog, w.finalDispatchedVector, w.endReason
	}
	return backlog, w.feed.dispatchedUpTo, ""
}

// sendHeartbeat sends a heartbeat with sentUpTo as its event id. This advances an idle client's resume position, which
// would otherwise fall behind log retention.
func (w *Watcher) sendHeartbeat(sentUpTo crdt.Vector) error {
	if w.checkStillAllowed() != nil {
		return endAccessRevoked
	}
	w.lastHeartbeat = time.Now()
	w.out.writeHeartbeat(sentUpTo.String())
	return w.out.flush()
}
