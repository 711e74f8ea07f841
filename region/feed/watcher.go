package feed

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// A watcher is disconnected when its backlog exceeds maxBacklog keys, or when the oldest entry in it has waited for
// maxDelay.
const (
	maxBacklog = 1 << 16
	maxDelay   = 30 * time.Second
)

// endReason says why a watcher's feed has ended. Its values are metric labels.
type reason string

const (
	left    reason = "left"    // the client has disconnected, or the region is stopping
	slow    reason = "slow"    // the backlog was too long
	skipped reason = "skipped" // the applied vector changed without the entries being published
	unread  reason = "log"     // a log could not be read
	refused reason = "refused" // the region is not ready, the client's credentials are no longer valid, or pins have changed
)

// Error implements error.
func (r reason) Error() string { return "the feed has ended: " + string(r) }

// Watcher is one client of the feed. Its methods are called by one goroutine.
type Watcher struct {
	// NamedHeartbeats sends heartbeats as events named "heartbeat", which a browser's EventSource needs. Set it before
	// calling Send.
	NamedHeartbeats bool

	feed   *Feed
	wanted selection
	began  crdt.Vector   // applied vector when Watch was called; later entries go to the backlog
	wake   chan struct{} // signalled when backlog or ended changes

	told   crdt.Vector // entries sent so far while catching up from the logs; nil unless Resume was called
	ahead  crdt.Vector // the client's resume vector while it is ahead of this region; otherwise nil
	out    events
	check  func() error
	beaten time.Time

	// Feed.mu guards the remaining fields.
	backlog []*news
	keys    int         // total number of keys in backlog
	ended   reason      // why the feed has ended; "" while the watcher is active
	reached crdt.Vector // Feed.dispatched at the time the feed ended; nil if the backlog was dropped
}

// Watch begins to collect the changes of keys with one of the prefixes, or of all keys if there is none. The caller must call Close.
func (f *Feed) Watch(prefixes []string) *Watcher {
	w := &Watcher{feed: f, wanted: selectionOf(prefixes), wake: make(chan struct{}, 1)}
	f.count(1)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dispatch() // drain the queue, so that the watcher starts after every acknowledged write
	w.began = f.at
	f.index.add(w)
	return w
}

// StartVector returns the region's applied vector at the time of Watch. The caller must not modify it.
func (w *Watcher) Began() crdt.Vector { return w.began }

// Close releases the watcher.
func (w *Watcher) Close() {
	w.feed.count(-1)
	w.stop(left)
}

func (w *Watcher) stop(why reason) {
	w.feed.mu.Lock()
	defer w.feed.mu.Unlock()
	w.feed.end(w, why)
}

// enqueue appends n to w's backlog unless it is already there, or ends w's feed if w is too slow. The caller must hold
// mu.
func (f *Feed) give(w *Watcher, n *news) {
	switch last := len(w.backlog) - 1; {
	case last >= 0 && w.backlog[last] == n:
	case last >= 0 && (w.keys > maxBacklog || n.at.Sub(w.backlog[0].at) > maxDelay):
		f.end(w, slow)
		w.backlog, w.reached = nil, nil
	default:
		w.backlog, w.keys = append(w.backlog, n), w.keys+len(n.keys)
		w.signal()
	}
}

// endWatcher removes w from the index and records why its feed has ended. The caller must hold mu.
func (f *Feed) end(w *Watcher, why reason) {
	if w.ended == "" {
		w.ended, w.reached = why, f.at
		f.index.remove(w)
		f.metrics.ended.WithLabelValues(string(why)).Inc()
		w.signal()
	}
}

func (w *Watcher) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Send writes events until ctx or the feed ends. Unless the watcher is resuming, the first event is named "start" and
// has start as its data. Send calls check before each heartbeat, and ends the feed if check fails. It returns an error
// only if a write has failed.
func (w *Watcher) Send(ctx context.Context, to io.Writer, start []byte, check func() error) error {
	w.out, w.check, w.beaten = events{to: to, named: w.NamedHeartbeats}, check, time.Now()
	err := w.open(ctx, start)
	for timer := time.NewTimer(w.feed.cfg.Heartbeat); err == nil; {
		select {
		case <-ctx.Done():
			return nil
		case <-w.wake:
			err = w.tell(false)
		case <-timer.C:
			err = w.tell(true)
			timer.Reset(w.feed.cfg.Heartbeat)
		}
	}
	if why, ok := errors.AsType[reason](err); ok {
		w.stop(why)
	}
	return w.out.send()
}

// sendInitial sends the "start" event or, to a resuming watcher, the changes that it has missed.
func (w *Watcher) open(ctx context.Context, start []byte) error {
	if w.out.begin(); w.told == nil {
		w.out.start(w.feed.cfg.Positions.Shorten(w.began).String(), start)
		return w.out.send()
	}
	w.out.heartbeat(w.resumed().String())
	if err := w.out.send(); err != nil || w.told.Covers(w.began) {
		return err
	}
	err := w.catchUp(ctx)
	w.out.heartbeat(w.resumed().String())
	if _, known := errors.AsType[reason](err); err == nil || known {
		return errors.Join(err, w.out.send())
	}
	if w.out.err != nil || ctx.Err() != nil {
		return left
	}
	return unread
}

// sendBacklog sends the backlog, followed by a heartbeat if heartbeat is true or the feed has ended.
func (w *Watcher) tell(heartbeat bool) error {
	backlog, reached, ended := w.take()
	for _, n := range backlog {
		if time.Since(n.at) > maxDelay {
			return slow
		}
		changes := w.wanted.of(n.keys)
		w.feed.metrics.told.Add(float64(len(changes)))
		w.out.entry(changes, n.ids())
	}
	if reached != nil && (heartbeat || ended != "") {
		w.noticeLoss(reached)
		if err := w.beat(w.feed.cfg.Positions.Shorten(reached)); err != nil {
			return err
		}
	}
	if ended != "" {
		return ended
	}
	return w.out.send()
}

// takeBacklog removes and returns the backlog, with the vector up to which it is complete and the reason if the feed
// has ended.
func (w *Watcher) take() (backlog []*news, reached crdt.Vector, ended reason) {
	w.feed.mu.Lock()
	defer w.feed.mu.Unlock()
	backlog, w.backlog, w.keys = w.backlog, nil, 0
	if w.ended != "" {
		return backlog, w.reached, w.ended
	}
	return backlog, w.feed.at, ""
}

// sendHeartbeat sends a heartbeat with sent as its id. This advances an idle watcher's resume position, which would
// otherwise fall behind log retention.
func (w *Watcher) beat(told crdt.Vector) error {
	if w.check() != nil {
		return refused
	}
	w.beaten = time.Now()
	w.out.heartbeat(told.String())
	return w.out.send()
}
