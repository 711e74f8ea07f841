package client

import (
	"context"

	"github.com/pangea-db/pangea/internal/traceparent"
)

type traceKey struct{}

// WithTrace returns a context whose calls have these headers of W3C Trace Context, in each attempt. Routers and regions log a call
// whose traceparent is sampled. state may be "". With a parent that is "" or invalid, the calls have no trace.
func WithTrace(ctx context.Context, parent, state string) context.Context {
	headers, _ := traceparent.Parse([]string{parent}, []string{state})
	return context.WithValue(ctx, traceKey{}, headers)
}

func traceOf(ctx context.Context) (parent, state string) {
	headers, _ := ctx.Value(traceKey{}).(traceparent.Headers)
	return headers.Parent, headers.State
}
