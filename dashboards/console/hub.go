package console

import (
	"slices"
	"sync"
	"time"
)

// message is an encoded snapshot. Its id is the Unix time in milliseconds, which keeps increasing across restarts, so
// that a reconnecting browser can ask for the messages that it missed.
type message struct {
	id   int64
	data []byte
}

// broadcastHub sends each snapshot to all subscribed browsers (watchers), and replays the recent snapshots to new
// subscribers.
type hub struct {
	wake chan struct{} // signals that a watcher has subscribed

	mu          sync.Mutex
	watchers    map[chan message]struct{}
	recent      []message
	recentBytes int // the total size of the messages in recent
	closed      bool
	lastPoll    time.Time // when a browser last polled for snapshots
}

const (
	maxWatchers    = 64
	maxRecent      = 300              // five minutes of snapshots
	maxRecentBytes = 8 << 20          // kept small, because the console shares the router's memory
	maxUnread      = 8                // a watcher with more unread messages is dropped
	pollTimeout    = 70 * time.Second // how long a polling browser counts as watching; a hidden tab may poll only once a minute
)

func newHub() *hub {
	return &hub{wake: make(chan struct{}, 1), watchers: map[chan message]struct{}{}}
}

// subscribe returns the buffered snapshots whose id is greater than last, and a channel for future snapshots. The
// channel is closed if the subscriber falls behind. ok is false if there are too many subscribers or the hub is closed.
func (h *hub) subscribe(last int64) (missed []message, next chan message, ok bool) {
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

func (h *hub) unsubscribe(next chan message) {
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

func (h *hub) hasWatchers() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.watchers) > 0 || time.Since(h.lastPoll) < pollTimeout
}

// recordBrowserPoll records that a browser has polled, so that snapshots are gathered for another pollTimeout even
// without a subscriber.
func (h *hub) notePoll() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lastPoll = time.Now()
}

// publish sends the snapshot to all subscribers, and disconnects those that have fallen behind.
func (h *hub) publish(m message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.addRecent(m)
	for next := range h.watchers {
		select {
		case next <- m:
		default:
			h.drop(next)
		}
	}
}

func (h *hub) addRecent(m message) {
	h.recent, h.recentBytes = append(h.recent, m), h.recentBytes+len(m.data)
	for len(h.recent) > maxRecent || h.recentBytes > maxRecentBytes {
		h.recentBytes -= len(h.recent[0].data)
		h.recent = slices.Delete(h.recent, 0, 1) // unlike reslicing, this lets the message be garbage-collected
	}
}

// close drops all watchers, and refuses new ones.
func (h *hub) close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for next := range h.watchers {
		h.drop(next)
	}
}
