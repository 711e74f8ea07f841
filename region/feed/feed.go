package feed

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// maxQueuedEvents limits the number of published events that are waiting to be dispatched to watchers.
const maxQueuedEvents = 1 << 17

// Config configures a Feed. ReadLog and Positions are required.
type Config struct {
	// ReadLog returns about maxBytes of log's entries, starting at sequence from, or region.ErrTrimmed.
	ReadLog   func(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	Positions VectorCompactor
	// HeartbeatInterval is the longest time without a message to a watcher. Defaults to 5s.
	HeartbeatInterval time.Duration
	Registerer        prometheus.Registerer
}

// VectorCompactor is the subset of position.View that converts version vectors to and from event ids.
type VectorCompactor interface {
	ShortenVector(crdt.Vector) crdt.Vector
	ExpandVector(crdt.Vector) crdt.Vector
	WithoutLostEntries(crdt.Vector) crdt.Vector
}

// Feed distributes one region's record changes to its watchers. It is safe for concurrent use.
type Feed struct {
	cfg      Config
	logPages *logPageCache
	metrics  *metrics

	// queueMu is the only lock that the region's writer takes. It is held only briefly, so watchers cannot delay
	// commits.
	queueMu           sync.Mutex
	queue             []publishedCommit
	queuedEventCount  int // size of the queue: one per commit, plus one per event in the commit's log entries
	watcherCount      int
	dispatcherRunning bool // a goroutine is running dispatchLoop

	mu               sync.Mutex  // guards the fields below and the watchers' backlogs
	dispatchedUpTo   crdt.Vector // position up to which log entries were handed to watchers; never modified in place
	watchersByPrefix prefixIndex
}

// publishedCommit describes one transaction of the writer: the entries that it applied, and the region's applied vector
// afterwards.
type publishedCommit struct {
	appliedVector crdt.Vector
	entries       []*region.Entry
}

// New returns a Feed and registers its metrics. It starts no goroutines.
func New(cfg Config) *Feed {
	cfg.HeartbeatInterval = cmp.Or(cfg.HeartbeatInterval, 5*time.Second)
	return &Feed{cfg: cfg, logPages: newLogPageCache(cfg.ReadLog), metrics: newMetrics(cfg.Registerer), watchersByPrefix: newPrefixIndex()}
}

// Publish queues the entries that were applied since the last call, in the order of their application. The writer calls
// it whenever the applied vector may have changed. Publish does not block. The caller must not modify the arguments
// afterwards.
func (f *Feed) Publish(applied crdt.Vector, entries []*region.Entry) {
	f.queueMu.Lock()
	defer f.queueMu.Unlock()
	if f.watcherCount == 0 || f.queuedEventCount > maxQueuedEvents {
		clear(f.queue)
		f.queue, f.queuedEventCount, entries = f.queue[:0], 0, nil
	}
	f.queue, f.queuedEventCount = append(f.queue, publishedCommit{applied, entries}), f.queuedEventCount+1
	for _, e := range entries {
		f.queuedEventCount += len(e.Events)
	}
	if f.watcherCount > 0 && !f.dispatcherRunning {
		f.dispatcherRunning = true
		go f.dispatchLoop()
	}
}

// dispatchLoop delivers queued commits to watchers until the queue is empty.
func (f *Feed) dispatchLoop() {
	for more := true; more; {
		f.mu.Lock()
		f.dispatchQueue()
		f.mu.Unlock()
		f.queueMu.Lock()
		more = len(f.queue) > 0
		f.dispatcherRunning = more
		f.queueMu.Unlock()
	}
}

// dispatchQueue moves the queued entries to the backlogs of matching watchers. The caller must hold mu.
func (f *Feed) dispatchQueue() {
	f.queueMu.Lock()
	queue := f.queue
	f.queue, f.queuedEventCount = nil, 0
	f.queueMu.Unlock()
	for _, c := range queue {
		if c.followsWithoutGap(f.dispatchedUpTo) {
			f.deliverToWatchers(c.entries)
		} else {
			for _, w := range f.watchersByPrefix.allWatchers() {
				f.endWatcher(w, endEntriesSkipped)
			}
		}
		f.dispatchedUpTo = c.appliedVector
	}
}

// followsWithoutGap reports whether the commit contains every log entry applied since the given version vector.
func (c publishedCommit) followsWithoutGap(previous crdt.Vector) bool {
	return c.appliedVector.Covers(previous) && previous.Missing(c.appliedVector) == uint64(len(c.entries))
}

func (f *Feed) deliverToWatchers(entries []*region.Entry) {
	at, now := f.dispatchedUpTo.Clone(), time.Now()
	for _, e := range entries {
		at[e.Origin] = e.Seq
		var n *notification // created when the first watcher matches
		for ref := range changedRecords(e) {
			for w := range f.watchersByPrefix.watchersOf(ref.Key) {
				if n == nil {
					n = f.newNotification(e, at.Clone(), now)
				}
				f.enqueue(w, n)
			}
		}
	}
}

// A notification holds the changed keys and event ids of one entry. All matching watchers share it.
type notification struct {
	changes   changeList
	eventIDs  func() entryEventIDs
	createdAt time.Time
}

func (f *Feed) newNotification(e *region.Entry, applied crdt.Vector, now time.Time) *notification {
	log, seq := e.Origin, e.Seq
	return &notification{changes: changeList(nil).withEntries(e), createdAt: now, eventIDs: sync.OnceValue(func() entryEventIDs {
		return newEntryEventIDs(f.cfg.Positions.ShortenVector(applied), log, seq)
	})}
}

// addWatcherCount adds delta to the number of watchers and to its gauge, and returns the new number.
func (f *Feed) addWatcherCount(delta int) int {
	f.queueMu.Lock()
	defer f.queueMu.Unlock()
	f.watcherCount += delta
	f.metrics.watchers.Add(float64(delta))
	return f.watcherCount
}
