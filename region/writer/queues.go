package writer

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

const (
	// A request is late if it reaches the writer after more than targetQueueTime and lateAfterCommits. Time alone is not
	// enough, because one slow commit is not an overload.
	targetQueueTime, lateAfterCommits = 150 * time.Millisecond, 4
	// overloadAfter is how long requests must keep being late before fewer are admitted, so that a burst is not refused.
	// A gap of this length without late requests starts the count again.
	overloadAfter = time.Second
	// recoveryAfter is how long after the last refusal, or lowering of the limit, an overload ends.
	recoveryAfter = 5 * time.Second
	// An overload begins only when a queue exceeds one of these limits. A shorter queue forms while caches are cold or
	// clients fail over from another region, and its requests end well before their timeout.
	toleratedRequests, toleratedQueueTime = 2048, 2 * time.Second
	// maxQueueTime is the wait after which a late request, or a batch that has not begun, is refused. Otherwise each
	// would begin just before its caller times out, and end with an unknown outcome.
	maxQueueTime = 3 * time.Second
	// minAdmitted is the number of requests that are admitted even under overload, so that commits stay large.
	minAdmitted = 256
	// maxShortRows is the size up to which bulk work does not wait for all longer work of its kind.
	maxShortRows = 500
	// maxAdmittedBatches limits the large batches that have not ended.
	maxAdmittedBatches = 512
)

// queues holds the waiting requests of each kind, and limits their number. It is safe for concurrent use.
type queues struct {
	maxAdmitted int
	wake        chan struct{} // tells the writer that the scheduler may decide differently

	mu          sync.Mutex
	open        bool
	waiting     [schedule.NumKinds][]*request
	admitted    [schedule.NumKinds]int // the requests that are being prefetched, are waiting, or are being committed
	limit       int                    // the limit of admitted[schedule.Requests], which is below maxAdmitted during an overload
	expected    int                    // the length of waiting[schedule.Requests] at which the writer is woken
	firstLateAt time.Time              // when the latest series of late requests began
	lastLateAt  time.Time
	limitedAt   time.Time // when the limit last refused a request, or was lowered
	shortFirst  [schedule.NumKinds]bool
	commits     [schedule.NumKinds]uint64
	committedAt [schedule.NumKinds]time.Time
}

// admit counts r until release is called, or returns why it is refused.
func (q *queues) admit(r *request, now time.Time) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Sub(q.limitedAt) > recoveryAfter {
		q.limit = q.maxAdmitted
	}
	switch n := q.admitted[r.kind]; {
	case r.kind == schedule.Requests && n >= q.limit:
		q.limitedAt = now
		return region.ErrOverloaded
	case r.kind == schedule.Batches && n >= maxAdmittedBatches && !r.continues:
		return region.ErrOverloaded
	}
	q.admitted[r.kind]++
	r.admittedAt, r.commitsAtAdmission = now, q.commits[r.kind]
	return nil
}

func (q *queues) release(r *request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.admitted[r.kind]--
}

func (q *queues) admittedRequests() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.admitted[schedule.Requests]
}

// push queues r, or fails it if the queues are closed.
func (q *queues) push(r *request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.open {
		r.failRemaining(region.ErrUnavailable)
		return
	}
	q.waiting[r.kind] = append(q.waiting[r.kind], r)
	if n := len(q.waiting[r.kind]); n == 1 || r.kind == schedule.Requests && n == q.expected {
		q.wakeWriter()
	}
}

func (q *queues) wakeWriter() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// reorder must be called before each slice of bulk work. Slices alternate between the oldest request and the oldest
// short one, so that an import does not delay an application's batches.
func (q *queues) reorder(kind schedule.Kind) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.shortFirst[kind] = !q.shortFirst[kind]
	rank := func(r *request) int {
		if q.shortFirst[kind] && r.rows > maxShortRows {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(q.waiting[kind], func(a, b *request) int { return cmp.Or(rank(a)-rank(b), a.admittedAt.Compare(b.admittedAt)) })
}

// first returns the next request of a kind, or nil.
func (q *queues) first(kind schedule.Kind) *request {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting[kind]) == 0 {
		return nil
	}
	return q.waiting[kind][0]
}

// pop removes the next request of a kind.
func (q *queues) pop(kind schedule.Kind) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting[kind][0] = nil; len(q.waiting[kind]) == 1 {
		q.waiting[kind] = q.waiting[kind][:0] // The next request reuses the memory.
	} else {
		q.waiting[kind] = q.waiting[kind][1:]
	}
}

// adaptLimit lowers the limit of admitted requests while requests keep being late, so that the wait falls to half of
// targetQueueTime. It begins to do so only if the queue is too long to be tolerated. A timely request raises the limit.
// It reports whether r must be refused.
func (q *queues) adaptLimit(r *request, now time.Time) (refuse bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	waited, commits := now.Sub(r.admittedAt), q.commits[r.kind]-r.commitsAtAdmission
	if waited < targetQueueTime/2 || commits <= 1 {
		q.limit = min(q.limit+1, q.maxAdmitted)
	}
	if waited <= targetQueueTime || commits <= lateAfterCommits {
		return false
	}
	if now.Sub(q.lastLateAt) > overloadAfter {
		q.firstLateAt = now
	}
	tolerated := q.limit == q.maxAdmitted && q.admitted[r.kind] <= toleratedRequests && waited <= toleratedQueueTime
	if q.lastLateAt = now; !tolerated && now.Sub(q.firstLateAt) >= overloadAfter {
		q.limit = min(q.limit, max(minAdmitted, int(time.Duration(q.admitted[r.kind])*targetQueueTime/2/waited)))
		q.limitedAt = now
	}
	return waited > maxQueueTime && len(q.waiting[r.kind]) > 1
}

// countCommit records a commit that served the given number of requests. It must be called before they get their
// results. It returns the length that the queue will have if all of them come again.
func (q *queues) countCommit(kind schedule.Kind, served int) (expected int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.committedAt[kind] = time.Now()
	if q.commits[kind]++; kind == schedule.Requests {
		q.expected = len(q.waiting[kind]) + served
	}
	return q.expected
}

func (q *queues) sinceLastCommit(kind schedule.Kind) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	return time.Since(q.committedAt[kind])
}

func (q *queues) lengths() (n [schedule.NumKinds]int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for kind := range n {
		n[kind] = len(q.waiting[kind])
	}
	return n
}

// waitingWrites returns the number of queued writes of a kind. Only the writer's goroutine may call it.
func (q *queues) waitingWrites(kind schedule.Kind) (n int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range q.waiting[kind] {
		n += len(r.writes) - r.numWritesStarted
	}
	return n
}

func (q *queues) setOpen(open bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.open = open
}

// refuseWrites fails all queued writes. It also fails the queued tasks if the queues are closed.
func (q *queues) refuseWrites() {
	for kind := range schedule.NumKinds {
		q.refuseWritesOf(kind)
	}
}

// refuseWritesOf is like refuseWrites for one queue. Only the writer's goroutine may call it.
func (q *queues) refuseWritesOf(kind schedule.Kind) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting[kind] = slices.DeleteFunc(q.waiting[kind], func(r *request) bool {
		refused := r.task == nil || !q.open
		if refused {
			r.failRemaining(region.ErrUnavailable)
		}
		return refused
	})
}
