package watchers

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/region/trust"
)

// maxConcurrentConnects is how many watchers connect at a time.
const maxConcurrentConnects = 500

// watcherPool manages the watchers of one region's change feed, and sends the writes that they watch.
type watcherPool struct {
	region            *client.Client
	http              *http.Client
	url               string
	writesPerSecond   float64
	watchers          []watcher
	deliveryLatencies latencySamples // times from a write's scheduled start until its watcher received the event

	stop        context.CancelFunc
	feedReaders sync.WaitGroup
}

func newWatcherPool(w *experiment.World, region string) *watcherPool {
	c := &watcherPool{
		region: w.Regions[region], http: trust.NewUnproxiedClient(w.Topology), url: w.Topology.URLs()[region],
		writesPerSecond: w.Float("rate"), watchers: make([]watcher, w.Int("watchers")), stop: func() {},
	}
	for i := range c.watchers {
		c.watchers[i].prefix = fmt.Sprintf("user:%d:", i)
	}
	return c
}

// openFeed requests the change feed for prefix, starting after the given event ID.
func (c *watcherPool) openFeed(ctx context.Context, prefix, afterEventID string) (*http.Response, error) {
	resp, err := request.Changes([]string{prefix}, afterEventID).Open(ctx, c.http, c.url)
	if err == nil && resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		problem, _ := io.ReadAll(io.LimitReader(resp.Body, 1000))
		err = fmt.Errorf("%s: %s", resp.Status, problem)
	}
	if err != nil {
		return nil, fmt.Errorf("watch %s: %w", prefix, err)
	}
	return resp, nil
}

// connect connects all watchers and waits until each has caught up with the region. If resume is set, each continues
// from its last event ID.
func (c *watcherPool) connect(ctx context.Context, resume bool) error {
	ctx, c.stop = context.WithCancel(ctx)
	var all errgroup.Group
	all.SetLimit(maxConcurrentConnects)
	for i := range c.watchers {
		all.Go(func() error {
			w := &c.watchers[i]
			if !resume {
				w.reset()
			}
			resp, err := c.openFeed(ctx, w.prefix, w.lastEventID)
			if err != nil {
				return err
			}
			current := make(chan error, 1)
			c.feedReaders.Go(func() { c.readFeed(w, resp, current) })
			return <-current
		})
	}
	return all.Wait()
}

// readFeed consumes the change feed of w and records delivery latencies. It sends nil on caughtUp once the feed has
// delivered its backlog, or an error if the feed fails first.
func (c *watcherPool) readFeed(w *watcher, resp *http.Response, caughtUp chan<- error) {
	defer resp.Body.Close()
	target, _ := crdt.ParseVector(resp.Header.Get("X-Version-Vector"))
	for e, err := range request.Events(resp.Body) {
		var change struct{ Key string }
		if err == nil {
			w.lastEventID = e.ID
		}
		if e.Name == "" && e.Data != "" && json.Unmarshal([]byte(e.Data), &change) == nil {
			if due, first := w.markDelivered(change.Key); first {
				c.deliveryLatencies.add(time.Since(due))
			}
		}
		if caughtUp == nil {
			continue
		}
		if id, _ := feed.ParseEventID(e.ID); err != nil || id.Covers(target) {
			caughtUp <- err
			caughtUp = nil
		}
	}
}

func (c *watcherPool) disconnect() {
	c.stop()
	c.feedReaders.Wait()
}

// awaitDelivery waits up to 30 s until the watchers have received every acknowledged write. It returns the numbers of
// acknowledged and of undelivered writes.
func (c *watcherPool) awaitDelivery(ctx context.Context) (written, missed int64) {
	for deadline := time.Now().Add(30 * time.Second); ; {
		written, missed = 0, 0
		for i := range c.watchers {
			all, undelivered := c.watchers[i].countWrites()
			written, missed = written+all, missed+undelivered
		}
		if missed == 0 || time.Now().After(deadline) || chaos.Sleep(ctx, 100*time.Millisecond) != nil {
			return written, missed
		}
	}
}

// watcher tracks the delivery of the writes under one key prefix. Each write uses a new key.
type watcher struct {
	prefix      string
	lastEventID string // ID of the last event; used only by the goroutine that reads the feed

	mu            sync.Mutex
	lastKeyNumber int
	writes        map[string]*trackedWrite // writes by key since the last reset; nil before the first connection
}

type trackedWrite struct {
	scheduledAt             time.Time
	acknowledged, delivered bool
}

func (w *watcher) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastEventID, w.writes = "", map[string]*trackedWrite{}
}

// beginWrite registers a write that is scheduled for due, and returns its key.
func (w *watcher) beginWrite(due time.Time) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastKeyNumber++
	key := fmt.Sprint(w.prefix, w.lastKeyNumber)
	if w.writes != nil {
		w.writes[key] = &trackedWrite{scheduledAt: due}
	}
	return key
}

func (w *watcher) markAcknowledged(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if x := w.writes[key]; x != nil {
		x.acknowledged = true
	}
}

// markDelivered records that the feed delivered the change of key. On the first delivery it returns the write's
// scheduled time and true.
func (w *watcher) markDelivered(key string) (due time.Time, first bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	x := w.writes[key]
	if x == nil || x.delivered {
		return due, false
	}
	x.delivered = true
	return x.scheduledAt, true
}

func (w *watcher) countWrites() (acknowledged, undelivered int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.writes {
		if x.acknowledged {
			acknowledged++
		}
		if x.acknowledged && !x.delivered {
			undelivered++
		}
	}
	return acknowledged, undelivered
}
