package gen

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// job is an operation to send, with its scheduled time, session and target.
type job struct {
	op              workload.Op
	due             time.Time
	session, target int
}

// senderPool is a pool of goroutines that grows to the peak number of operations in flight. Starting a goroutine per
// operation would cost more than sending it. trySubmit and submit must be called from a single goroutine.
type senderPool struct {
	send     func(job)
	jobs     chan job
	limit    int // maximum number of goroutines
	started  int
	inFlight atomic.Int64
	running  sync.WaitGroup
}

func newSenderPool(limit int, send func(job)) *senderPool {
	return &senderPool{send: send, jobs: make(chan job), limit: limit}
}

// trySubmit hands the operation to an idle worker goroutine, or starts a new worker. It returns false if all workers
// are busy and the pool is at its limit.
func (s *senderPool) trySubmit(o job) bool {
	s.inFlight.Add(1)
	select {
	case s.jobs <- o:
		return true
	default:
	}
	if s.started == s.limit {
		s.inFlight.Add(-1)
		return false
	}
	s.started++
	s.running.Go(func() { s.work(o) })
	return true
}

// submit blocks until a worker goroutine accepts the operation or ctx is done.
func (s *senderPool) submit(ctx context.Context, o job) {
	s.inFlight.Add(1)
	select {
	case s.jobs <- o:
	case <-ctx.Done():
		s.inFlight.Add(-1)
	}
}

func (s *senderPool) work(o job) {
	for more := true; more; o, more = <-s.jobs {
		s.send(o)
		s.inFlight.Add(-1)
	}
}

func (s *senderPool) inFlightCount() int { return int(s.inFlight.Load()) }

// finish waits for the jobs in flight. No job may be submitted afterwards.
func (s *senderPool) finish() {
	close(s.jobs)
	s.running.Wait()
}
