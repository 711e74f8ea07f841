package feed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

const (
	logPageBytes    = 256 << 10        // bytes of a log that are read for one page
	pageReadTimeout = 10 * time.Second // timeout for reading a page of a log, including the wait behind other reads
	// The cache holds up to maxCachedPages pages, each for pageTTL. When a region fails, thousands of watchers resume at once
	// and need the same entries.
	maxCachedPages, pageTTL = 32, 2 * time.Second
	// pageMergeThreshold is the number of changes below which a cached page is merged with the following page.
	pageMergeThreshold = 2048
)

// logPageCache reads and caches pages of the logs for resuming watchers. It uses one database connection at a time, which
// leaves the rest of the pool to clients' reads.
type logPageCache struct {
	readLog       func(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	readSemaphore chan struct{}

	mu    sync.Mutex
	pages []*logPage // cached pages, oldest first
}

// A logPage holds the changes made by consecutive entries of one log. It is immutable.
type logPage struct {
	log               crdt.Origin
	firstSeq, lastSeq uint64
	changes           changeList
	expires           time.Time
}

func newLogPageCache(log func(context.Context, crdt.Origin, uint64, int) ([]region.EncodedEntry, error)) *logPageCache {
	return &logPageCache{readLog: log, readSemaphore: make(chan struct{}, 1)}
}

// pageContaining returns a page that contains entry seq of log, or region.ErrTrimmed. The region must have applied that entry.
func (h *logPageCache) pageContaining(ctx context.Context, log crdt.Origin, seq uint64) (*logPage, error) {
	if p := h.findCached(log, seq); p != nil {
		return p, nil
	}
	ctx, cancel := context.WithTimeout(ctx, pageReadTimeout)
	defer cancel()
	select {
	case h.readSemaphore <- struct{}{}:
		defer func() { <-h.readSemaphore }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if p := h.findCached(log, seq); p != nil {
		return p, nil
	}
	entries, err := h.readEntries(ctx, log, seq)
	if err != nil {
		return nil, err
	}
	return h.cachePage(entries), nil
}

// findCached returns the cached page that contains entry seq of log and extends furthest, or nil.
func (h *logPageCache) findCached(log crdt.Origin, seq uint64) (found *logPage) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.pages {
		if p.log == log && p.firstSeq <= seq && seq <= p.lastSeq && (found == nil || p.lastSeq > found.lastSeq) {
			found = p
		}
	}
	return found
}

// readEntries returns one or more consecutive entries of log, starting at sequence number from. It stops at an entry that this
// build cannot decode. It also stops at a gap in the log, such as a snapshot installation leaves.
func (h *logPageCache) readEntries(ctx context.Context, log crdt.Origin, from uint64) (entries []*region.Entry, err error) {
	records, err := h.readLog(ctx, log, from, logPageBytes)
	for i := 0; err == nil && i < len(records) && records[i].Seq == from+uint64(i); i++ {
		var e *region.Entry
		if e, err = region.Decode(records[i].Payload); err == nil {
			entries = append(entries, e)
		}
	}
	if len(entries) > 0 {
		return entries, nil
	}
	return nil, cmp.Or(err, fmt.Errorf("%w: it lacks entry %d of %s", region.ErrUnavailable, from, log))
}

// cachePage builds a page from entries and caches it. A small page that immediately precedes them is merged into the
// new page.
func (h *logPageCache) cachePage(entries []*region.Entry) *logPage {
	first, last := entries[0], entries[len(entries)-1]
	p := &logPage{log: first.Origin, firstSeq: first.Seq, lastSeq: last.Seq, expires: time.Now().Add(pageTTL)}
	if before := h.findCached(p.log, p.firstSeq-1); before != nil && len(before.changes) < pageMergeThreshold {
		p.firstSeq, p.changes, p.expires = before.firstSeq, before.changes, before.expires
		h.drop(before)
	}
	p.changes = p.changes.withEntries(entries...)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = append(slices.Delete(h.pages, 0, max(0, len(h.pages)+1-maxCachedPages)), p)
	time.AfterFunc(time.Until(p.expires), h.dropExpired)
	return p
}

func (h *logPageCache) drop(p *logPage) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = slices.DeleteFunc(h.pages, func(q *logPage) bool { return q == p })
}

func (h *logPageCache) dropExpired() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = slices.DeleteFunc(h.pages, func(p *logPage) bool { return !time.Now().Before(p.expires) })
}
