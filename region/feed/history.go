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
	pageBytes   = 256 << 10        // bytes of a log that are read for one page
	pageTimeout = 10 * time.Second // timeout for reading a page of a log, including the wait behind other reads
	// The cache holds up to maxPages pages, each for pageTTL. When a region fails, thousands of watchers resume at once
	// and need the same entries.
	maxPages, pageTTL = 32, 2 * time.Second
	// smallPageChanges is the number of changes below which a cached page is merged with the following page.
	smallPageChanges = 2048
)

// history reads and caches pages of the logs for resuming watchers. It uses one database connection at a time, which
// leaves the rest of the pool to clients' reads.
type history struct {
	readLog  func(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	readSlot chan struct{}

	mu    sync.Mutex
	pages []*page // cached pages, oldest first
}

// A page holds the changes made by consecutive entries of one log. It is immutable.
type page struct {
	log      crdt.Origin
	from, to uint64
	changes  changeList
	expires  time.Time
}

func newHistory(log func(context.Context, crdt.Origin, uint64, int) ([]region.EncodedEntry, error)) *history {
	return &history{readLog: log, readSlot: make(chan struct{}, 1)}
}

// page returns a page that contains entry seq of log, or region.ErrTrimmed. The region must have applied that entry.
func (h *history) page(ctx context.Context, log crdt.Origin, seq uint64) (*page, error) {
	if p := h.findCached(log, seq); p != nil {
		return p, nil
	}
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	select {
	case h.readSlot <- struct{}{}:
		defer func() { <-h.readSlot }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if p := h.findCached(log, seq); p != nil {
		return p, nil
	}
	entries, err := h.read(ctx, log, seq)
	if err != nil {
		return nil, err
	}
	return h.cachePage(entries), nil
}

// findCached returns the cached page that contains entry seq of log and extends furthest, or nil.
func (h *history) findCached(log crdt.Origin, seq uint64) (found *page) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.pages {
		if p.log == log && p.from <= seq && seq <= p.to && (found == nil || p.to > found.to) {
			found = p
		}
	}
	return found
}

// read returns one or more consecutive entries of log, starting at sequence number from. It stops at an entry that this
// build cannot decode. It also stops at a gap in the log, such as a snapshot installation leaves.
func (h *history) read(ctx context.Context, log crdt.Origin, from uint64) (entries []*region.Entry, err error) {
	records, err := h.readLog(ctx, log, from, pageBytes)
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
func (h *history) cachePage(entries []*region.Entry) *page {
	first, last := entries[0], entries[len(entries)-1]
	p := &page{log: first.Origin, from: first.Seq, to: last.Seq, expires: time.Now().Add(pageTTL)}
	if before := h.findCached(p.log, p.from-1); before != nil && len(before.changes) < smallPageChanges {
		p.from, p.changes, p.expires = before.from, before.changes, before.expires
		h.drop(before)
	}
	p.changes = p.changes.withEntries(entries...)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = append(slices.Delete(h.pages, 0, max(0, len(h.pages)+1-maxPages)), p)
	time.AfterFunc(time.Until(p.expires), h.dropExpired)
	return p
}

func (h *history) drop(p *page) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = slices.DeleteFunc(h.pages, func(q *page) bool { return q == p })
}

func (h *history) dropExpired() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = slices.DeleteFunc(h.pages, func(p *page) bool { return !time.Now().Before(p.expires) })
}
