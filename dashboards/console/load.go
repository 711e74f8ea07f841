package console

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// loadDuration is how long generated load runs unless the user stops it.
const loadDuration = 5 * time.Minute

// LoadGeneratorStatus is the state of the load generator that the page controls.
type LoadGeneratorStatus struct {
	SecondsLeft float64 `json:"seconds_left"`    // 0 if no load is running
	Error       string  `json:"error,omitempty"` // why the last run failed
}

// loadRunner runs the load generator for a fixed duration, one run at a time.
type loadRunner struct {
	generate func(context.Context) error

	mu      sync.Mutex
	runCtx  context.Context // the context of the latest run; nil before the first
	cancel  context.CancelFunc
	err     string
	closed  bool
	running sync.WaitGroup
}

// start starts the load generator. If it is already running, start does nothing, and does not extend the run.
func (l *loadRunner) start() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.remaining() > 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), loadDuration)
	l.runCtx, l.cancel, l.err = ctx, cancel, ""
	l.running.Go(func() {
		defer cancel()
		if err := l.generate(ctx); err != nil && ctx.Err() == nil {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.err = err.Error()
		}
	})
}

func (l *loadRunner) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cancel != nil {
		l.cancel()
	}
}

// close stops the load generator, waits for it to end, and prevents further runs.
func (l *loadRunner) close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.stop()
	l.running.Wait()
}

// remaining returns the time until the current run ends. The caller holds mu.
func (l *loadRunner) remaining() time.Duration {
	if l.runCtx == nil || l.runCtx.Err() != nil {
		return 0
	}
	end, _ := l.runCtx.Deadline()
	return max(0, time.Until(end))
}

func (l *loadRunner) state() LoadGeneratorStatus {
	l.mu.Lock()
	defer l.mu.Unlock()
	return LoadGeneratorStatus{l.remaining().Seconds(), l.err}
}

// handler returns a handler that calls do and responds with the state of the load generator.
func (l *loadRunner) handler(do func()) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		do()
		writeJSON(w, l.state())
	}
}
