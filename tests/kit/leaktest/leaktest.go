// Package leaktest lists the goroutines that libraries leave running, so that leak checks can ignore them.
package leaktest

import "go.uber.org/goleak"

// KnownLeaks returns goleak options that ignore the goroutines that third-party libraries leave running.
func KnownLeaks() []goleak.Option {
	return []goleak.Option{
		// fasthttp keeps one Date updater per process, and its cleaner of idle workers exits seconds after the server.
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
		// The NATS server sometimes leaks the goroutines of a damaged file store that is deleted.
		goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server.(*fileStore).flushStreamStateLoop"),
		goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server/ats.Register.func1"),
	}
}
