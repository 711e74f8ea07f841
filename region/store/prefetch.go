package store

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/region/state"
)

const (
	// maxAccessesPerQuery bounds the time for which a prefetch occupies a connection, unless queryCost asks for larger
	// queries. Postgres reads one page at a time.
	maxAccessesPerQuery = 16
	// maxQueuedAccesses is the length of a prefetchQueue from which further accesses are dropped.
	maxQueuedAccesses = 50_000
	// prefetchTimeout is how long a caller waits for its prefetch.
	prefetchTimeout = 3 * time.Second
)

// Prefetch loads the rows that a transaction will read into the cache, and makes Postgres read the pages that it will
// write. It uses many connections at once. It reports no failure, because the writer reads what it misses.
//
// While all data is in memory, Prefetch only takes a sample now and then, and otherwise does not call accesses.
func (s *Store) Prefetch(ctx context.Context, isBulk bool, accesses func() []state.Access) {
	q := &s.bulkPrefetches
	if !isBulk {
		q = &s.requestPrefetches
		s.requests.note()
	}
	isCold := s.cold.isCold()
	if !isCold && !s.cold.takeSample(isBulk) || !s.cache.ReadersEnabled() {
		return
	}
	all := s.recentAccesses.filter(accesses(), time.Since(s.cold.start))
	if !isCold {
		n := min(len(all), maxAccessesPerQuery)
		if !isBulk { // A request does not wait for a sample.
			go q.wait(s.lifetime, all[:n], true)
			return
		}
		if q.wait(ctx, all[:n], true); !s.cold.isCold() {
			return
		}
		all = all[n:]
	}
	q.wait(ctx, all, false)
}

// prefetchQueue spreads accesses over up to half of the pool, in the order of their arrival. The accesses of callers
// that arrive while the workers are busy share queries. queryCost decides when another worker starts.
type prefetchQueue struct {
	store *Store

	mu      sync.Mutex
	waiting []queuedAccess
	workers int
}

type queuedAccess struct {
	*state.Access
	call *prefetchCall
}

type prefetchCall struct {
	isSample  bool
	remaining atomic.Int64
	abandoned atomic.Bool
	done      chan struct{}
}

// wait queues accesses, and waits until they are prefetched. It drops them if the queue is full or too slow.
func (q *prefetchQueue) wait(ctx context.Context, accesses []state.Access, isSample bool) {
	if len(accesses) == 0 {
		return
	}
	call := &prefetchCall{isSample: isSample, done: make(chan struct{})}
	if call.remaining.Store(int64(len(accesses))); q.push(accesses, call) {
		select {
		case <-call.done:
			return
		case <-ctx.Done():
		case <-time.After(prefetchTimeout):
		}
	}
	call.abandoned.Store(true)
	q.store.metrics.droppedPrefetches.Add(float64(call.remaining.Load()))
}

func (q *prefetchQueue) push(accesses []state.Access, call *prefetchCall) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) >= maxQueuedAccesses {
		return false
	}
	perWorker := q.store.queryCost.keysPerWorker()
	for i := range accesses {
		q.waiting = append(q.waiting, queuedAccess{&accesses[i], call})
		if q.workers == 0 || q.workers < q.store.poolSize/2 && len(q.waiting)%perWorker == 0 && (i == 0 || !call.isSample) {
			q.workers++
			go q.work()
		}
	}
	return true
}

// take returns one worker's share of the waiting accesses. If there are none, the worker must end.
func (q *prefetchQueue) take() []queuedAccess {
	runtime.Gosched() // See readBatcher.takePending.
	q.mu.Lock()
	defer q.mu.Unlock()
	share := min((len(q.waiting)+q.workers-1)/q.workers, maxAccessesPerQuery)
	n := min(len(q.waiting), max(share, 2*q.store.queryCost.keysPerWorker()-1)) // Fewer have started no other worker.
	some := q.waiting[:n:n]
	if q.waiting = q.waiting[n:]; n == 0 {
		q.workers, q.waiting = q.workers-1, nil
	}
	return some
}

func (q *prefetchQueue) work() {
	for some := q.take(); len(some) > 0; some = q.take() {
		if some = slices.DeleteFunc(some, func(a queuedAccess) bool { return a.call.abandoned.Load() }); len(some) == 0 {
			continue
		}
		if err := q.query(some); err != nil {
			q.store.metrics.droppedPrefetches.Add(float64(len(some)))
		} else {
			q.store.metrics.prefetches.Add(float64(len(some)))
		}
		for _, a := range some {
			if a.call.remaining.Add(-1) == 0 {
				close(a.call.done)
			}
		}
	}
}

func (q *prefetchQueue) query(some []queuedAccess) error {
	ctx, cancel := context.WithTimeout(q.store.lifetime, readTimeout)
	defer cancel()
	if err := q.store.prefetchSlots.acquire(ctx); err != nil {
		return err
	}
	defer q.store.prefetchSlots.release()
	accesses := make([]*state.Access, len(some))
	for i := range some {
		accesses[i] = some[i].Access
	}
	return q.store.prefetch(ctx, accesses, some[0].call.isSample || q.store.cold.takeSample(q == &q.store.bulkPrefetches))
}
