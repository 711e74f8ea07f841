package api

import (
	"context"
	"sync"
	"time"
)

// deadlineGranularity is how long one context is reused, and hence the most by which a deadline is late.
const tick = time.Second

// deadlineCache provides contexts with timeouts. Requests that start within deadlineGranularity share a context, so
// that most requests allocate no context or timer.
type deadlines struct {
	parent context.Context

	mu     sync.Mutex
	shared map[time.Duration]shared // has few entries, because waits are whole seconds
}

type shared struct {
	ctx  context.Context
	last time.Time // last time at which ctx may be handed out
}

func newDeadlines(parent context.Context) *deadlines {
	return &deadlines{parent: parent, shared: map[time.Duration]shared{}}
}

// withTimeout returns a context that expires no earlier than now+timeout, or when the parent is cancelled.
func (d *deadlines) after(timeout time.Duration, now time.Time) context.Context {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, ok := d.shared[timeout]
	if !ok || now.After(s.last) {
		ctx, cancel := context.WithDeadline(d.parent, now.Add(timeout+tick))
		_ = cancel // The context is shared, so only its deadline may cancel it.
		s = shared{ctx, now.Add(tick)}
		d.shared[timeout] = s
	}
	return s.ctx
}
