package httpserver

import (
	"context"
	"time"
)

const (
	// keepAliveGrace is how long idle connections outlast the listener in a graceful shutdown. A request that is on its
	// way gets a response with "Connection: close" instead of a reset.
	keepAliveGrace = 500 * time.Millisecond
	// gracefulDrainTimeout is the least time that a graceful shutdown allows for requests in progress.
	gracefulDrainTimeout = 10 * time.Second
)

type (
	shutdownKey struct{}
	shutdown    struct {
		signal context.Context
		delay  time.Duration
	}
)

// WithShutdownDelay returns a context that ends delay after signal does. A Server that runs with it shuts down
// gracefully, and during the delay asks its clients to connect anew.
func WithShutdownDelay(signal context.Context, delay time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithValue(context.WithoutCancel(signal), shutdownKey{}, shutdown{signal, delay}))
	context.AfterFunc(signal, func() { time.AfterFunc(delay, cancel) })
	return ctx, cancel
}

// ShuttingDown reports whether ctx derives from WithShutdownDelay, and its signal has come.
func ShuttingDown(ctx context.Context) bool {
	s, ok := ctx.Value(shutdownKey{}).(shutdown)
	return ok && s.signal.Err() != nil
}
