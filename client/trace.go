package client

import (
	"context"

	"github.com/pangea-db/pangea/internal/traceparent"
)

type traceKey struct{}

// WithTrace returns a context that adds the W3C headers traceparent and tracestate to every attempt of a call. Routers
// and regions log calls whose traceparent is sampled. state may be "". If parent is "" or invalid, calls are not
// traced.
func WithTrace(ctx context.Context, parent, state string) context.Context {
	headers, _ := traceparent.Parse([]string{parent}, []string{state})
	return context.WithValue(ctx, traceKey{}, headers)
}

func traceHeadersFromContext(ctx context.Context) (parent, state string) {
	headers, _ := ctx.Value(traceKey{}).(traceparent.Headers)
	return headers.Parent, headers.State
}
