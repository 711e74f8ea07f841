package gen

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// scheduledOp is an operation to send, with its scheduled time, session and target.
type scheduledOp struct {
	op                        workload.Op
	scheduledAt               time.Time
	sessionIndex, targetIndex int
}

// senderPool is a pool of goroutines that grows to the peak number of operations in flight. Starting a goroutine per
// operation would cost more than sending it. trySubmit and submit must be called from a single goroutine.
type senderPool struct {
	send        func(scheduledOp)
	jobs        chan scheduledOp
	maxWorkers  int // maximum number of goroutines
	workerCount int
	inFlight    atomic.Int64
	workers     sync.WaitGroup
}

func newSenderPool(limit int, send func(scheduledOp)) *senderPool {
	return &senderPool{send: send, jobs: make(chan scheduledOp), maxWorkers: limit}
}

// trySubmit hands the operation to an idle worker goroutine, or starts a new worker. It returns false if all workers
// are busy and the pool is at its limit.
func (s *senderPool) trySubmit(o scheduledOp) bool {
	s.inFlight.Add(1)
	select {
	case s.jobs <- o:
		return true
	default:
	}
	if s.workerCount == s.maxWorkers {
		s.inFlight.Add(-1)
		return false
	}
	s.workerCount++
	s.workers.Go(func() { s.runWorker(o) })
	return true
}

// submit blocks until a worker goroutine accepts the operation or ctx is done.
func (s *senderPool) submit(ctx context.Context, o scheduledOp) {
	s.inFlight.Add(1)
	select {
	case s.jobs <- o:
	case <-ctx.Done():
		s.inFlight.Add(-1)
	}
}

func (s *senderPool) runWorker(o scheduledOp) {
	for more := true; more; o, more = <-s.jobs {
		s.send(o)
		s.inFlight.Add(-1)
	}
}

func (s *senderPool) inFlightCount() int { return int(s.inFlight.Load()) }

// closeAndWait waits for the jobs in flight. No job may be submitted afterwards.
func (s *senderPool) closeAndWait() {
	close(s.jobs)
	s.workers.Wait()
}
