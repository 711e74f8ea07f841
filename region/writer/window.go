package writer

import (
	"context"
	"slices"

	"golang.org/x/sync/semaphore"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// windowWrites is the number of writes of one kind that may be prefetched and not yet committed, except in one larger part.
	windowWrites = 3 * writesPerPart
	// writesPerPart is the least number of writes of a long request that are prefetched at once.
	writesPerPart = 128
	// rowsPerPart is the least size of a part of a delivery, and rowsPerWarmPart the least while the data is in memory.
	rowsPerPart, rowsPerWarmPart = 256, 1280
	// maxRowsPerPart is the size of a part beside many requests. It holds a full batch of an applier, because
	// even a small remainder would wait for a merge of its own.
	maxRowsPerPart = 3500
	// rowsPerRequest is the size of that part for each local request in progress.
	rowsPerRequest = 32
	// maxLongRequests lets one long request be prefetched while another is committed.
	maxLongRequests = 2
)

// window keeps the prefetches of one kind of work close to the writer while the data is cold. If they ran far ahead,
// they would evict each other's pages, and the writer would read all of them again.
type window struct{ writes, longRequests *semaphore.Weighted }

func newWindows() (all [schedule.NumKinds]window) {
	for kind := range all {
		all[kind] = window{semaphore.NewWeighted(windowWrites), semaphore.NewWeighted(maxLongRequests)}
	}
	return all
}

// acquire waits for n units of s. A client's request that has not begun is refused after maxQueueTime. Other work waits,
// because what is ahead of it either makes progress or times out.
func acquire(ctx context.Context, s *semaphore.Weighted, n int, kind schedule.Kind, hasBegun bool) error {
	if s.TryAcquire(int64(n)) {
		return nil
	}
	if hasBegun || kind == schedule.Garbage {
		return s.Acquire(context.WithoutCancel(ctx), int64(n))
	}
	ctx, cancel := context.WithTimeout(ctx, maxQueueTime)
	defer cancel()
	if s.Acquire(ctx, int64(n)) != nil {
		return region.ErrOverloaded
	}
	return nil
}

// prefetchInWindow prefetches for r. The caller must call release once r has its results.
func (w *Writer) prefetchInWindow(ctx context.Context, r *request) (release func(), err error) {
	release = func() {}
	if w.store.IsCold() {
		places, n := w.windows[r.kind].writes, min(len(r.writes)+len(r.writes[0].BatchWrites), windowWrites)
		if err := acquire(ctx, places, n, r.kind, r.continues); err != nil {
			return nil, err
		}
		release = func() { places.Release(int64(n)) }
	}
	if r.continues {
		ctx = context.WithoutCancel(ctx)
	}
	w.store.Prefetch(ctx, r.kind != schedule.Requests, func() []state.Access { return state.AccessesOfWrites(r.writes) })
	return release, nil
}

// doInParts serves a request as several short ones. If a part fails as a whole, the rest is refused.
func (w *Writer) doInParts(ctx context.Context, kind schedule.Kind, ws []region.Write) (results []region.Result, errs []error) {
	var refusal error
	rows := rowsOfAll(ws)
	if places := w.windows[kind].longRequests; rows > maxShortRows {
		if refusal = acquire(ctx, places, 1, kind, ws[0].ContinuesBatch); refusal == nil {
			defer places.Release(1)
		}
	}
	for done := 0; done < len(ws) && refusal == nil; done = len(results) {
		r := newRequest(ctx, kind, ws[done:min(done+w.writesInNextPart(kind), len(ws))], done > 0 || ws[0].ContinuesBatch)
		r.rows = rows
		some, failures := w.serve(ctx, r)
		results, errs = append(results, some...), append(errs, failures...)
		refusal = region.RefusalAfter(errs[len(errs)-1])
	}
	left := len(ws) - len(results)
	return append(results, make([]region.Result, left)...), append(errs, slices.Repeat([]error{refusal}, left)...)
}

// writesInNextPart returns how much of a long request is prefetched and queued at once. Each part waits for a turn of its
// own, and beside many requests turns are seconds apart. Parts of garbage then grow, because it must keep up with them.
// A part that exceeds windowWrites takes the whole window.
func (w *Writer) writesInNextPart(kind schedule.Kind) int {
	if kind == schedule.Garbage {
		return max(writesPerPart, 2*w.queues.admittedRequests())
	}
	return writesPerPart
}

// rowsPerMergePart returns how many rows of a peer's log are prefetched at once. A peer delivers one part at a time, so a
// part must cover what the peer writes meanwhile, or merges would fall behind. That is many times what the local clients
// have in progress: a part has more to prefetch, waits for other bulk work, and includes the peer's bulk work.
func (w *Writer) rowsPerMergePart() int {
	return min(max(rowsPerPart, rowsPerRequest*w.queues.admittedRequests()), maxRowsPerPart)
}

// minRowsPerPart returns the least size of a part that is not the last one of its delivery.
func (w *Writer) minRowsPerPart() int {
	if w.store.IsCold() {
		return rowsPerPart
	}
	return rowsPerWarmPart
}

// firstPartOf returns how many of the delivered entries are prefetched and stored together.
func (w *Writer) firstPartOf(entries []*region.Entry) (n int) {
	limit := max(w.rowsPerMergePart(), w.minRowsPerPart())
	for rows := 0; n < len(entries) && rows < limit; n++ {
		rows += rowsOfEntries(entries[n])
	}
	return n
}
