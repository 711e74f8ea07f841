package api

import (
	"context"
	"sync"
	"time"
)

// deadlineGranularity is how long new requests share one timeout context. A request may therefore time out up to this
// much later than configured.
const deadlineGranularity = time.Second

// deadlineCache provides contexts with timeouts. Requests that start within deadlineGranularity share a context, so
// that most requests allocate no context or timer.
type deadlineCache struct {
	parent context.Context

	mu        sync.Mutex
	byTimeout map[time.Duration]sharedDeadline // has few entries, because clients choose timeouts in whole seconds
}

type sharedDeadline struct {
	ctx        context.Context
	reuseUntil time.Time // last time at which ctx may be handed out
}

func newDeadlineCache(parent context.Context) *deadlineCache {
	return &deadlineCache{parent: parent, byTimeout: map[time.Duration]sharedDeadline{}}
}

// withTimeout returns a context that expires no earlier than now+timeout, or when the parent is cancelled.
func (d *deadlineCache) withTimeout(timeout time.Duration, now time.Time) context.Context {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, ok := d.byTimeout[timeout]
	if !ok || now.After(s.reuseUntil) {
		ctx, cancel := context.WithDeadline(d.parent, now.Add(timeout+deadlineGranularity))
		_ = cancel // The context is shared, so only its deadline may cancel it.
		s = sharedDeadline{ctx, now.Add(deadlineGranularity)}
		d.byTimeout[timeout] = s
	}
	return s.ctx
}
