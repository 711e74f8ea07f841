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

// maxQueued bounds the events that the writer has published and that no watcher has been given yet.
const maxQueued = 1 << 17

// Config says what a feed reads. Log and Positions are required.
type Config struct {
	// Log reads entries from one on, up to about maxBytes of them, or returns region.ErrTrimmed.
	Log       func(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.Record, error)
	Positions Positions
	// Heartbeat is the longest time without a message to a watcher. Defaults to 5s.
	Heartbeat  time.Duration
	Registerer prometheus.Registerer
}

// Positions has these methods of position.View.
type Positions interface {
	Shorten(crdt.Vector) crdt.Vector
	Lengthen(crdt.Vector) crdt.Vector
	WithoutLost(crdt.Vector) crdt.Vector
}

// Feed is the feed of one region. It is safe for concurrent use.
type Feed struct {
	cfg     Config
	history *history
	metrics *metrics

	// The writer takes only this lock, which nobody holds for longer than an append.
	queueMu     sync.Mutex
	queue       []commit
	queued      int // events in it
	watchers    int
	dispatching bool // a goroutine empties the queue

	mu    sync.Mutex  // also guards the backlogs
	at    crdt.Vector // what all backlogs reach to; it is replaced, and never changed
	index index
}

// commit is what the region has applied after a transaction, and the entries that this has applied.
type commit struct {
	applied crdt.Vector
	entries []*region.Entry
}

// New registers the metrics. It starts nothing.
func New(cfg Config) *Feed {
	cfg.Heartbeat = cmp.Or(cfg.Heartbeat, 5*time.Second)
	return &Feed{cfg: cfg, history: newHistory(cfg.Log), metrics: newMetrics(cfg.Registerer), index: newIndex()}
}

// Publish is called whenever the region's vector may have changed, with the entries that were applied since the last call, in that
// order. It does not wait. The caller must not change its arguments afterwards.
func (f *Feed) Publish(applied crdt.Vector, entries []*region.Entry) {
	f.queueMu.Lock()
	defer f.queueMu.Unlock()
	if f.watchers == 0 || f.queued > maxQueued {
		clear(f.queue)
		f.queue, f.queued, entries = f.queue[:0], 0, nil
	}
	f.queue, f.queued = append(f.queue, commit{applied, entries}), f.queued+1
	for _, e := range entries {
		f.queued += len(e.Events)
	}
	if f.watchers > 0 && !f.dispatching {
		f.dispatching = true
		go f.run()
	}
}

// run dispatches until the queue is empty.
func (f *Feed) run() {
	for more := true; more; {
		f.mu.Lock()
		f.dispatch()
		f.mu.Unlock()
		f.queueMu.Lock()
		more = len(f.queue) > 0
		f.dispatching = more
		f.queueMu.Unlock()
	}
}

// dispatch gives what is queued to the watchers that it concerns. The caller holds mu.
func (f *Feed) dispatch() {
	f.queueMu.Lock()
	queue := f.queue
	f.queue, f.queued = nil, 0
	f.queueMu.Unlock()
	for _, c := range queue {
		if c.follows(f.at) {
			f.deliver(c.entries)
		} else {
			for _, w := range f.index.all() {
				f.end(w, skipped)
			}
		}
		f.at = c.applied
	}
}

// follows reports whether the entries of c are all that has changed since the vector before.
func (c commit) follows(before crdt.Vector) bool {
	return c.applied.Covers(before) && before.Missing(c.applied) == uint64(len(c.entries))
}

func (f *Feed) deliver(entries []*region.Entry) {
	at, now := f.at.Clone(), time.Now()
	for _, e := range entries {
		at[e.Origin] = e.Seq
		var n *news // is made for the first watcher
		for ref := range changed(e) {
			for w := range f.index.of(ref.Key) {
				if n == nil {
					n = f.newsOf(e, at.Clone(), now)
				}
				f.give(w, n)
			}
		}
	}
}

// news is an entry as the watchers that it concerns share it.
type news struct {
	keys keys
	ids  func() ids
	at   time.Time
}

func (f *Feed) newsOf(e *region.Entry, applied crdt.Vector, now time.Time) *news {
	log, seq := e.Origin, e.Seq
	return &news{keys: keys(nil).with(e), at: now, ids: sync.OnceValue(func() ids {
		return idsOf(f.cfg.Positions.Shorten(applied), log, seq)
	})}
}

// count changes the number of watchers.
func (f *Feed) count(by int) {
	f.queueMu.Lock()
	defer f.queueMu.Unlock()
	f.watchers += by
	f.metrics.watchers.Add(float64(by))
}
