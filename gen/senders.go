package gen

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// job is an operation to send, with its scheduled time, session and target.
type order struct {
	op             workload.Op
	due            time.Time
	session, place int
}

// senderPool is a pool of goroutines that grows to the peak number of operations in flight. Starting a goroutine per
// operation would cost more than sending it. trySubmit and submit must be called from a single goroutine.
type senders struct {
	send     func(order)
	orders   chan order
	most     int // maximum number of goroutines
	started  int
	inFlight atomic.Int64
	running  sync.WaitGroup
}

func newSenders(most int, send func(order)) *senders {
	return &senders{send: send, orders: make(chan order), most: most}
}

// trySubmit hands o to an idle goroutine, or starts a new one. It returns false if all goroutines are busy and the pool
// is at its limit.
func (s *senders) take(o order) bool {
	s.inFlight.Add(1)
	select {
	case s.orders <- o:
		return true
	default:
	}
	if s.started == s.most {
		s.inFlight.Add(-1)
		return false
	}
	s.started++
	s.running.Go(func() { s.work(o) })
	return true
}

// submit blocks until a goroutine accepts o or ctx is done.
func (s *senders) wait(ctx context.Context, o order) {
	s.inFlight.Add(1)
	select {
	case s.orders <- o:
	case <-ctx.Done():
		s.inFlight.Add(-1)
	}
}

func (s *senders) work(o order) {
	for more := true; more; o, more = <-s.orders {
		s.send(o)
		s.inFlight.Add(-1)
	}
}

func (s *senders) busy() int { return int(s.inFlight.Load()) }

// finish waits for the jobs in flight. No job may be submitted afterwards.
func (s *senders) finish() {
	close(s.orders)
	s.running.Wait()
}
