package console

import (
	"slices"
	"sync"
	"time"
)

// message is an encoded snapshot. Its id is the time in ms, which rises across restarts: a browser
// that reconnects gets what it missed.
type message struct {
	id   int64
	data []byte
}

// hub sends each message to all watchers, and the recent ones to new watchers.
type hub struct {
	wake chan struct{} // a watcher has joined

	mu       sync.Mutex
	watchers map[chan message]struct{}
	recent   []message
	held     int // bytes of recent
	closed   bool
	polled   time.Time // when a page last asked for messages
}

const (
	maxWatchers    = 64
	maxRecent      = 300              // five minutes
	maxRecentBytes = 8 << 20          // the clients' data path shares the memory
	maxUnread      = 8                // of one watcher
	pollTimeout    = 70 * time.Second // browsers run the timers of a hidden tab as rarely as once a minute
)

func newHub() *hub {
	return &hub{wake: make(chan struct{}, 1), watchers: map[chan message]struct{}{}}
}

// join returns the messages after the id last, and a channel of the next ones. The channel is closed
// if the watcher does not keep up. It fails if there are too many watchers, or the hub is closed.
func (h *hub) join(last int64) (missed []message, next chan message, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed || len(h.watchers) == maxWatchers {
		return nil, nil, false
	}
	next = make(chan message, maxUnread)
	h.watchers[next] = struct{}{}
	select {
	case h.wake <- struct{}{}:
	default:
	}
	i := slices.IndexFunc(h.recent, func(m message) bool { return m.id > last })
	if i < 0 {
		i = len(h.recent)
	}
	return slices.Clone(h.recent[i:]), next, true
}

func (h *hub) leave(next chan message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.drop(next)
}

func (h *hub) drop(next chan message) {
	if _, watches := h.watchers[next]; watches {
		delete(h.watchers, next)
		close(next)
	}
}

func (h *hub) watched() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.watchers) > 0 || time.Since(h.polled) < pollTimeout
}

// notePoll makes the hub count as watched for pollTimeout.
func (h *hub) notePoll() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.polled = time.Now()
}

// publish drops watchers that do not keep up.
func (h *hub) publish(m message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.keep(m)
	for next := range h.watchers {
		select {
		case next <- m:
		default:
			h.drop(next)
		}
	}
}

func (h *hub) keep(m message) {
	h.recent, h.held = append(h.recent, m), h.held+len(m.data)
	for len(h.recent) > maxRecent || h.held > maxRecentBytes {
		h.held -= len(h.recent[0].data)
		h.recent = slices.Delete(h.recent, 0, 1) // the array must not hold on to it
	}
}

// close drops all watchers, and lets nobody join.
func (h *hub) close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for next := range h.watchers {
		h.drop(next)
	}
}
