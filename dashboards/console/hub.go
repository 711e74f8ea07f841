package console

import (
	"slices"
	"sync"
	"time"
)

// encodedSnapshot is a Snapshot as JSON. A reconnecting browser uses the id to resume. The id is the Unix time in
// milliseconds, so it keeps increasing across restarts.
type encodedSnapshot struct {
	id   int64
	data []byte
}

// broadcastHub sends each snapshot to all subscribed browsers (watchers), and replays the recent snapshots to new
// subscribers.
type broadcastHub struct {
	watcherJoined chan struct{} // signals that a watcher has subscribed

	mu              sync.Mutex
	watchers        map[chan encodedSnapshot]struct{}
	recentSnapshots []encodedSnapshot
	recentBytes     int // the total size of recentSnapshots
	closed          bool
	lastPoll        time.Time // when a browser last polled for snapshots
}

const (
	maxWatchers               = 64
	maxRecentSnapshots        = 300              // five minutes of snapshots
	maxRecentBytes            = 8 << 20          // kept small, because the console shares the router's memory
	maxUnreadSnapshots        = 8                // a subscriber with more unread snapshots is disconnected
	pollingBrowserIdleTimeout = 70 * time.Second // over a minute, because a hidden browser tab may poll only once a minute
)

func newBroadcastHub() *broadcastHub {
	return &broadcastHub{watcherJoined: make(chan struct{}, 1), watchers: map[chan encodedSnapshot]struct{}{}}
}

// subscribe returns the buffered snapshots after lastSeenID, and a channel for future snapshots. The channel is closed
// if the subscriber falls behind. ok is false if there are too many subscribers or the hub is closed.
func (h *broadcastHub) subscribe(lastSeenID int64) (missed []encodedSnapshot, next chan encodedSnapshot, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed || len(h.watchers) == maxWatchers {
		return nil, nil, false
	}
	next = make(chan encodedSnapshot, maxUnreadSnapshots)
	h.watchers[next] = struct{}{}
	select {
	case h.watcherJoined <- struct{}{}:
	default:
	}
	i := slices.IndexFunc(h.recentSnapshots, func(m encodedSnapshot) bool { return m.id > lastSeenID })
	if i < 0 {
		i = len(h.recentSnapshots)
	}
	return slices.Clone(h.recentSnapshots[i:]), next, true
}

func (h *broadcastHub) unsubscribe(next chan encodedSnapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.dropWatcher(next)
}

func (h *broadcastHub) dropWatcher(next chan encodedSnapshot) {
	if _, watches := h.watchers[next]; watches {
		delete(h.watchers, next)
		close(next)
	}
}

func (h *broadcastHub) hasWatchers() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.watchers) > 0 || time.Since(h.lastPoll) < pollingBrowserIdleTimeout
}

// recordBrowserPoll notes that a browser is polling, so that the console keeps gathering snapshots.
func (h *broadcastHub) recordBrowserPoll() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lastPoll = time.Now()
}

// publish sends the snapshot to all subscribers, and disconnects those that have fallen behind.
func (h *broadcastHub) publish(m encodedSnapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.addRecentSnapshot(m)
	for next := range h.watchers {
		select {
		case next <- m:
		default:
			h.dropWatcher(next)
		}
	}
}

func (h *broadcastHub) addRecentSnapshot(m encodedSnapshot) {
	h.recentSnapshots, h.recentBytes = append(h.recentSnapshots, m), h.recentBytes+len(m.data)
	for len(h.recentSnapshots) > maxRecentSnapshots || h.recentBytes > maxRecentBytes {
		h.recentBytes -= len(h.recentSnapshots[0].data)
		h.recentSnapshots = slices.Delete(h.recentSnapshots, 0, 1) // unlike reslicing, this lets the message be garbage-collected
	}
}

// close drops all watchers, and refuses new ones.
func (h *broadcastHub) close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for next := range h.watchers {
		h.dropWatcher(next)
	}
}
