package store

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/rowcache"
)

const (
	// maxWarmQueriesPerTable is how many read queries may run at once on one table while its data is in memory. On cold
	// data, queryCost may add more, up to the size of the pool.
	maxWarmQueriesPerTable = 2
	readTimeout            = 5 * time.Second
)

// readBatcher reads the rows of one data class from the cache, and coalesces concurrent cache misses into one query. An
// idle region queries at once; under load, a query serves all callers that arrived while earlier queries ran. A query
// always starts after the calls that it serves, so a caller sees everything committed before its call.
type readBatcher[K comparable, R any] struct {
	store           *Store
	cache           *rowcache.Table[K, R] // nil if this table's rows are not cached
	selectByKeysSQL string                // query for all rows of the keys in $1
	scan            rowScanner[R]

	mu             sync.Mutex
	pendingBatch   *readBatch[R] // collects the keys for the next query; nil if no caller is waiting
	runningQueries int           // number of queries in progress
}

// readBatch holds the keys of one query and, once done is closed, its result.
type readBatch[R any] struct {
	keys map[string]bool
	done chan struct{}
	rows rowcache.Rows[R]
	err  error
}

// forEachRow calls visit for each row of the record under key, ordered by tag or field name.
func (r *readBatcher[K, R]) forEachRow(ctx context.Context, key string, visit func(name string, row R)) error {
	r.store.requests.note()
	if r.cache != nil && r.cache.Read(key, visit) {
		return nil
	}
	b := r.enqueue(key)
	select {
	case <-b.done:
	case <-ctx.Done():
		return ctx.Err()
	}
	for _, row := range b.rows[key] {
		visit(row.Name, row.Value)
	}
	return b.err
}

func (r *readBatcher[K, R]) enqueue(key string) *readBatch[R] {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pendingBatch == nil {
		r.pendingBatch = &readBatch[R]{keys: map[string]bool{}, done: make(chan struct{})}
	}
	r.pendingBatch.keys[key] = true
	needsQuery := r.store.cold.isCold() && len(r.pendingBatch.keys) >= r.store.queryCost.keysPerWorker()
	if r.runningQueries < maxWarmQueriesPerTable || r.runningQueries < r.store.poolSize && needsQuery {
		r.runningQueries++
		go r.run()
	}
	return r.pendingBatch
}

// run executes pending batches until none is left.
func (r *readBatcher[K, R]) run() {
	for b := r.takePending(); b != nil; b = r.takePending() {
		ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
		b.rows, b.err = r.query(ctx, slices.Collect(maps.Keys(b.keys)))
		cancel()
		close(b.done)
	}
}

// takePending first lets the goroutines run that are ready. On busy processors these are further requests, whose keys
// then share the query. Go would otherwise run a new goroutine ahead of them.
func (r *readBatcher[K, R]) takePending() *readBatch[R] {
	runtime.Gosched()
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.pendingBatch
	if r.pendingBatch = nil; b == nil {
		r.runningQueries--
	}
	return b
}

func (r *readBatcher[K, R]) query(ctx context.Context, keys []string) (found rowcache.Rows[R], err error) {
	if r.cache != nil {
		end := r.cache.Lease(keys)
		defer func() { end(found, err) }()
	}
	batch := &pgx.Batch{}
	batch.Queue(r.selectByKeysSQL, keys).Query(func(rows pgx.Rows) (err error) {
		found, err = collectByKey(rows, r.scan)
		return err
	})
	if err := r.store.readDurable(ctx, batch, sampleIf(r.store.cold.takeSample(false), len(keys))); err != nil {
		return nil, fmt.Errorf("read rows: %w", WrapAsNothingWritten(err))
	}
	return found, nil
}
