package watchers

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// While a feed client has stopped reading, at most stalledKeys keys are written, with batchLines writes in each
// request.
const stalledKeys, batchLines = 500_000, 2000

// slowReader holds the results of the test with a watcher that stops reading.
type slowReader struct {
	Written      int  `json:"written"` // keys written until the region disconnected the watcher
	CutOff       bool `json:"cut_off"`
	BeforeResume int  `json:"before"` // keys received on the first connection
	AfterResume  int  `json:"after"`  // additional keys received after resuming
}

// testSlowReader writes until the region disconnects a watcher that does not read. The watcher then reads its buffered
// events and resumes.
func (t *trial) testSlowReader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	first, err := t.pool.openFeed(ctx, "slow:", "")
	if err != nil {
		return err
	}
	defer first.Body.Close()
	if err := t.writeUntilDisconnect(); err != nil || !t.Slow.CutOff {
		return err
	}
	delivered := map[string]bool{}
	id := collectKeys(first.Body, delivered, t.Slow.Written)
	t.Slow.BeforeResume = len(delivered)
	second, err := t.pool.openFeed(ctx, "slow:", id)
	if err != nil {
		return err
	}
	defer second.Body.Close()
	collectKeys(second.Body, delivered, t.Slow.Written)
	t.Slow.AfterResume = len(delivered) - t.Slow.BeforeResume
	return nil
}

func (t *trial) writeUntilDisconnect() error {
	before, err := t.readUsage()
	for s := &t.Slow; err == nil && !s.CutOff && s.Written < stalledKeys; s.Written += batchLines {
		var lines bytes.Buffer
		for i := range batchLines {
			fmt.Fprintf(&lines, "{\"op\":\"counter.incr\",\"key\":\"slow:%d\"}\n", s.Written+i)
		}
		if a, err := t.pool.region.Do(request.Atomic(lines.Bytes()), nil); err != nil || a.Status != http.StatusOK {
			return fmt.Errorf("write for the slow reader: status %d, error %v", a.Status, err)
		}
		var now usage
		now, err = t.readUsage()
		s.CutOff = now.slowDisconnects > before.slowDisconnects
	}
	return err
}

// collectKeys adds the keys of the feed's events to the set delivered, until the set's size reaches limit or the feed
// ends. It returns the last event ID.
func collectKeys(feed io.Reader, delivered map[string]bool, limit int) (id string) {
	for e, err := range request.Events(feed) {
		if err != nil {
			break
		}
		var change struct{ Key string }
		if id = e.ID; json.Unmarshal([]byte(e.Data), &change) == nil && change.Key != "" {
			delivered[change.Key] = true
		}
		if len(delivered) == limit {
			break
		}
	}
	return id
}
