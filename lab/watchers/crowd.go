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

// connecting is how many watchers connect at a time.
const connecting = 500

// crowd is the watchers of a region, and those who write for them.
type crowd struct {
	region   *client.Client
	http     *http.Client
	url      string
	rate     float64
	watchers []watcher
	delays   samples // from when a write was due until it was told

	stop    context.CancelFunc
	reading sync.WaitGroup
}

func newCrowd(w *experiment.World, region string) *crowd {
	c := &crowd{
		region: w.Regions[region], http: trust.Direct(w.Topology), url: w.Topology.URLs()[region],
		rate: w.Float("rate"), watchers: make([]watcher, w.Int("watchers")), stop: func() {},
	}
	for i := range c.watchers {
		c.watchers[i].prefix = fmt.Sprintf("user:%d:", i)
	}
	return c
}

// open asks for a feed.
func (c *crowd) open(ctx context.Context, prefix, after string) (*http.Response, error) {
	resp, err := request.Changes([]string{prefix}, after).Open(ctx, c.http, c.url)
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

// connect returns when each watcher has been told all that the region had when it connected.
func (c *crowd) connect(ctx context.Context, resume bool) error {
	ctx, c.stop = context.WithCancel(ctx)
	var all errgroup.Group
	all.SetLimit(connecting)
	for i := range c.watchers {
		all.Go(func() error {
			w := &c.watchers[i]
			if !resume {
				w.reset()
			}
			resp, err := c.open(ctx, w.prefix, w.id)
			if err != nil {
				return err
			}
			current := make(chan error, 1)
			c.reading.Go(func() { c.read(w, resp, current) })
			return <-current
		})
	}
	return all.Wait()
}

// read notes the events of a feed. It sends to current when an id has reached the vector of the answer, or the feed has ended before.
func (c *crowd) read(w *watcher, resp *http.Response, current chan<- error) {
	defer resp.Body.Close()
	target, _ := crdt.ParseVector(resp.Header.Get("X-Version-Vector"))
	for e, err := range request.Events(resp.Body) {
		var change struct{ Key string }
		if err == nil {
			w.id = e.ID
		}
		if e.Name == "" && e.Data != "" && json.Unmarshal([]byte(e.Data), &change) == nil {
			if due, first := w.told(change.Key); first {
				c.delays.add(time.Since(due))
			}
		}
		if current == nil {
			continue
		}
		if id, _ := feed.ParseID(e.ID); err != nil || id.Covers(target) {
			current <- err
			current = nil
		}
	}
}

func (c *crowd) leave() {
	c.stop()
	c.reading.Wait()
}

// settle waits until the watchers have been told of each acknowledged write since they began, for half a minute at most.
func (c *crowd) settle(ctx context.Context) (written, missed int64) {
	for deadline := time.Now().Add(30 * time.Second); ; {
		written, missed = 0, 0
		for i := range c.watchers {
			all, untold := c.watchers[i].count()
			written, missed = written+all, missed+untold
		}
		if missed == 0 || time.Now().After(deadline) || chaos.Wait(ctx, 100*time.Millisecond) != nil {
			return written, missed
		}
	}
}

// watcher has the writes under one prefix. Each has a key of its own.
type watcher struct {
	prefix string
	id     string // of the last event; only its reader uses it

	mu     sync.Mutex
	next   int
	writes map[string]*write // since it began; nil before
}

type write struct {
	due                time.Time
	acknowledged, told bool
}

func (w *watcher) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.id, w.writes = "", map[string]*write{}
}

// begin returns the key of the next write.
func (w *watcher) begin(due time.Time) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.next++
	key := fmt.Sprint(w.prefix, w.next)
	if w.writes != nil {
		w.writes[key] = &write{due: due}
	}
	return key
}

func (w *watcher) acknowledged(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if x := w.writes[key]; x != nil {
		x.acknowledged = true
	}
}

// told returns when the write of a key was due, unless it was told before.
func (w *watcher) told(key string) (due time.Time, first bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	x := w.writes[key]
	if x == nil || x.told {
		return due, false
	}
	x.told = true
	return x.due, true
}

func (w *watcher) count() (acknowledged, untold int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.writes {
		if x.acknowledged {
			acknowledged++
		}
		if x.acknowledged && !x.told {
			untold++
		}
	}
	return acknowledged, untold
}
