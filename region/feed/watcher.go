package feed

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// A watcher is cut off when the entries in its backlog have over maxBacklog keys together, or the oldest has waited for maxDelay.
const (
	maxBacklog = 1 << 16
	maxDelay   = 30 * time.Second
)

// reason is why a feed has ended, as the metric names it.
type reason string

const (
	left    reason = "left"    // the connection has ended, or the region stops
	slow    reason = "slow"    // the backlog was too long
	skipped reason = "skipped" // positions have changed without entries
	unread  reason = "log"     // a log could not be read
	refused reason = "refused" // the region is not ready, the credentials no longer hold, or pins have changed
)

// Error implements error.
func (r reason) Error() string { return "the feed has ended: " + string(r) }

// Watcher is one client of the feed. Its methods are called by one goroutine.
type Watcher struct {
	// NamedHeartbeats makes each heartbeat an event of that name, as EventSource needs. Set it before Send.
	NamedHeartbeats bool

	feed   *Feed
	wanted selection
	began  crdt.Vector   // the backlog has what comes after it
	wake   chan struct{} // holds a value if the backlog or ended has changed

	told   crdt.Vector // nil unless it resumes
	ahead  crdt.Vector // what it resumed after, until the region has applied that
	out    events
	check  func() error
	beaten time.Time

	// Feed.mu guards the rest.
	backlog []*news
	keys    int         // of the entries in the backlog
	ended   reason      // "" while it is in the index
	reached crdt.Vector // what the backlog reaches to, once it has ended; nil if the backlog was dropped
}

// Watch begins to collect the changes of keys with one of the prefixes, or of all keys if there is none. The caller must call Close.
func (f *Feed) Watch(prefixes []string) *Watcher {
	w := &Watcher{feed: f, wanted: selectionOf(prefixes), wake: make(chan struct{}, 1)}
	f.count(1)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dispatch() // so that it begins after each write that was answered
	w.began = f.at
	f.index.add(w)
	return w
}

// Began is what the region had applied when the watcher began. Callers must not change it.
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

// give appends to the backlog of w, unless that has n. The caller holds mu.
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

// end gives w nothing more. The caller holds mu.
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

// Send writes events until ctx or the feed ends. Unless the watcher resumes, the first is the event start, with that data. Before
// each heartbeat it calls check, whose error ends the feed. It returns an error only if a write has failed.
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

// open sends the event start, or what the watcher has missed.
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

// tell sends the backlog, and a heartbeat if that is wanted or the feed has ended.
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

// take empties the backlog, and returns what it reaches to.
func (w *Watcher) take() (backlog []*news, reached crdt.Vector, ended reason) {
	w.feed.mu.Lock()
	defer w.feed.mu.Unlock()
	backlog, w.backlog, w.keys = w.backlog, nil, 0
	if w.ended != "" {
		return backlog, w.reached, w.ended
	}
	return backlog, w.feed.at, ""
}

// beat sends a heartbeat, whose id keeps the vector of a watcher without changes within the logs.
func (w *Watcher) beat(told crdt.Vector) error {
	if w.check() != nil {
		return refused
	}
	w.beaten = time.Now()
	w.out.heartbeat(told.String())
	return w.out.send()
}
