package console

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// Load is the load that the page has started.
type Load struct {
	SecondsLeft float64 `json:"seconds_left"`    // 0 if none runs
	Error       string  `json:"error,omitempty"` // why the last one could not run
}

// loader runs one load at a time, which ends by itself.
type loader struct {
	send  func(context.Context) error
	lasts time.Duration

	mu      sync.Mutex
	current context.Context // of the last load; nil before the first
	cancel  context.CancelFunc
	err     string
	closed  bool
	running sync.WaitGroup
}

// start does nothing while a load runs: it neither adds to it nor prolongs it.
func (l *loader) start() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.left() > 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.lasts)
	l.current, l.cancel, l.err = ctx, cancel, ""
	l.running.Go(func() {
		defer cancel()
		if err := l.send(ctx); err != nil && ctx.Err() == nil {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.err = err.Error()
		}
	})
}

func (l *loader) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cancel != nil {
		l.cancel()
	}
}

// close stops the load for good, and waits for its end.
func (l *loader) close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.stop()
	l.running.Wait()
}

// left is the time until the load ends. The caller holds mu.
func (l *loader) left() time.Duration {
	if l.current == nil || l.current.Err() != nil {
		return 0
	}
	end, _ := l.current.Deadline()
	return max(0, time.Until(end))
}

func (l *loader) state() Load {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Load{l.left().Seconds(), l.err}
}

// after returns a handler that starts or stops the load, and answers with its state.
func (l *loader) after(do func()) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		do()
		send(w, l.state())
	}
}
