package trace

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/internal/traceparent"
	"github.com/pangea-db/pangea/region"
)

// IDAttrKey is the name of the log attribute that holds the trace id.
const IDAttrKey = "trace"

// Log messages for the steps of a traced request. The messages for the replication of its writes, such as
// region.EntryCommitted, are in package region.
const (
	MsgRequestRouted   = "routed"    // a router has sent the request to a region; logged once per attempt
	MsgRequestReceived = "requested" // a region has received the request from a client, a router or another region
	MsgResponseSent    = "answered"
)

// Tracer selects the requests whose steps are logged: those with a sampled traceparent header, up to a rate limit.
type Tracer struct {
	log   *slog.Logger
	limit *logLimiter
}

// New returns a tracer that logs 10 requests a second, after a burst of 100.
func New(log *slog.Logger) *Tracer {
	return &Tracer{log, newLogLimiter(log, 10, 100, "too many requests are traced, and some are not logged: sample fewer")}
}

// Headers gives access to the HTTP headers of a request.
type Headers interface{ PeekAll(name string) [][]byte }

// Begin returns the trace of a request, nil if it has no valid traceparent.
func (t *Tracer) Begin(requestHeaders Headers) *Request {
	parents := toStrings(requestHeaders.PeekAll("Traceparent"))
	if parents == nil {
		return nil
	}
	headers, ok := traceparent.Parse(parents, toStrings(requestHeaders.PeekAll("Tracestate")))
	if !ok {
		return nil
	}
	r := &Request{headers: headers, startedAt: time.Now()}
	if headers.Sampled() && t.log.Enabled(context.Background(), slog.LevelInfo) && t.limit.allow() {
		r.log = t.log.With(r.IDAttr())
	}
	return r
}

func toStrings(values [][]byte) (all []string) {
	for _, v := range values {
		all = append(all, string(v))
	}
	return all
}

// Request is the immutable trace state of one request. A nil *Request stands for a request without a trace.
type Request struct {
	headers   traceparent.Headers
	startedAt time.Time
	log       *slog.Logger // nil if the trace is propagated but not logged
}

type contextKey struct{}

// AddToContext returns a child of ctx that carries r, or ctx itself if r is nil.
func (r *Request) AddToContext(ctx context.Context) context.Context {
	if r == nil {
		return ctx
	}
	return context.WithValue(ctx, contextKey{}, r)
}

// FromContext returns the trace that ctx carries, or nil.
func FromContext(ctx context.Context) *Request {
	r, _ := ctx.Value(contextKey{}).(*Request)
	return r
}

// Propagate adds the trace headers to header, for a request to another region.
func (r *Request) Propagate(header map[string][]string) {
	if r != nil {
		r.headers.Set(header)
	}
}

// IDAttr returns the trace id as a log attribute, for lines that are logged regardless of sampling. It is empty if r is
// nil.
func (r *Request) IDAttr() slog.Attr {
	if r == nil {
		return slog.Attr{}
	}
	return slog.String(IDAttrKey, r.headers.ID())
}

// ShouldLog reports whether the request's steps are logged. Log, LogCommit and LogResponse may be called only if they are.
func (r *Request) ShouldLog() bool { return r != nil && r.log != nil }

// Log logs a step of the request.
func (r *Request) Log(message string, attrs ...slog.Attr) {
	r.log.LogAttrs(context.Background(), slog.LevelInfo, message, attrs...)
}

// LogCommit logs that a write of this request was committed in the log entry e. One batch request may produce many
// entries, so these lines are rate-limited.
func (r *Request) LogCommit(e *region.Entry) {
	r.log.LogAttrs(tracedEntryContext(), slog.LevelInfo, region.EntryCommitted, region.EntryAttr(e.Origin, e.Seq))
}

// LogResponse logs the status and duration of the finished request.
func (r *Request) LogResponse(status int, more ...slog.Attr) {
	r.Log(MsgResponseSent, append([]slog.Attr{slog.Int("status", status), slog.Duration("took", time.Since(r.startedAt).Round(time.Microsecond))}, more...)...)
}

// RouteAttr returns the log attributes for a request's method and route. They never contain text that the client has
// chosen. pattern is the route's path template, or "" if no route matches.
func RouteAttr(method []byte, pattern string) slog.Attr {
	name := "other"
	switch string(method) {
	case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS":
		name = string(method)
	}
	return slog.Group("", slog.String("method", name), slog.String("route", cmp.Or(pattern, "other")))
}
