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

// While a feed client has stopped reading, at most maxKeysWhileReaderStalls keys are written, with writesPerBatch writes in each
// request.
const maxKeysWhileReaderStalls, writesPerBatch = 500_000, 2000

// slowReaderResult holds the results of the test with a watcher that stops reading.
type slowReaderResult struct {
	KeysWritten      int  `json:"written"` // keys written until the region disconnected the watcher
	WasDisconnected  bool `json:"cut_off"`
	KeysBeforeResume int  `json:"before"` // keys received on the first connection
	KeysAfterResume  int  `json:"after"`  // additional keys received after resuming
}

// testSlowReader writes until the region disconnects a watcher that does not read. The watcher then reads its buffered
// events and resumes.
func (t *experimentRun) testSlowReader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	first, err := t.pool.openFeed(ctx, "slow:", "")
	if err != nil {
		return err
	}
	defer first.Body.Close()
	if err := t.writeUntilDisconnect(); err != nil || !t.SlowReader.WasDisconnected {
		return err
	}
	delivered := map[string]bool{}
	id := collectKeys(first.Body, delivered, t.SlowReader.KeysWritten)
	t.SlowReader.KeysBeforeResume = len(delivered)
	second, err := t.pool.openFeed(ctx, "slow:", id)
	if err != nil {
		return err
	}
	defer second.Body.Close()
	collectKeys(second.Body, delivered, t.SlowReader.KeysWritten)
	t.SlowReader.KeysAfterResume = len(delivered) - t.SlowReader.KeysBeforeResume
	return nil
}

func (t *experimentRun) writeUntilDisconnect() error {
	before, err := t.readUsage()
	for s := &t.SlowReader; err == nil && !s.WasDisconnected && s.KeysWritten < maxKeysWhileReaderStalls; s.KeysWritten += writesPerBatch {
		var lines bytes.Buffer
		for i := range writesPerBatch {
			fmt.Fprintf(&lines, "{\"op\":\"counter.incr\",\"key\":\"slow:%d\"}\n", s.KeysWritten+i)
		}
		if a, err := t.pool.region.Do(request.AtomicBatch(lines.Bytes()), nil); err != nil || a.Status != http.StatusOK {
			return fmt.Errorf("write for the slow reader: status %d, error %v", a.Status, err)
		}
		var now regionUsage
		now, err = t.readUsage()
		s.WasDisconnected = now.slowReaderDisconnects > before.slowReaderDisconnects
	}
	return err
}

// collectKeys reads the feed until it has collected limit distinct keys or the feed ends. It returns the last event ID.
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
