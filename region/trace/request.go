package trace

import (
	"context"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/internal/traceparent"
	"github.com/pangea-db/pangea/region"
)

// Key is the attribute that has a trace id.
const Key = "trace"

// Messages about a request. Those about an entry are its stages, such as region.Committed.
const (
	Routed    = "routed"    // by a router to a region, once for each attempt
	Requested = "requested" // of a region, by a client, a router or another region
	Answered  = "answered"
)

// Tracer chooses the requests that a process logs.
type Tracer struct {
	log   *slog.Logger
	limit *limit
}

// New returns a tracer that logs 10 requests a second, after a burst of 100.
func New(log *slog.Logger) *Tracer {
	return &Tracer{log, newLimit(log, 10, 100, "too many requests are traced, and some are not logged: sample fewer")}
}

// Head is the headers of a request.
type Head interface{ PeekAll(name string) [][]byte }

// Begin returns the trace of a request, nil if it has no valid traceparent.
func (t *Tracer) Begin(head Head) *Request {
	parents := texts(head.PeekAll("Traceparent"))
	if parents == nil {
		return nil
	}
	headers, ok := traceparent.Parse(parents, texts(head.PeekAll("Tracestate")))
	if !ok {
		return nil
	}
	r := &Request{headers: headers, begun: time.Now()}
	if headers.Sampled() && t.log.Enabled(context.Background(), slog.LevelInfo) && t.limit.allows() {
		r.log = t.log.With(r.Attr())
	}
	return r
}

func texts(values [][]byte) (all []string) {
	for _, v := range values {
		all = append(all, string(v))
	}
	return all
}

// Request is the trace of one request, and does not change. A nil Request is that of a request without a trace.
type Request struct {
	headers traceparent.Headers
	begun   time.Time
	log     *slog.Logger // nil if the trace is only passed on
}

type contextKey struct{}

// Into returns a context that has r.
func (r *Request) Into(ctx context.Context) context.Context {
	if r == nil {
		return ctx
	}
	return context.WithValue(ctx, contextKey{}, r)
}

// From returns the trace that a context has, or nil.
func From(ctx context.Context) *Request {
	r, _ := ctx.Value(contextKey{}).(*Request)
	return r
}

// PassOn adds the trace to the headers of a request to another region.
func (r *Request) PassOn(header map[string][]string) {
	if r != nil {
		r.headers.Set(header)
	}
}

// Attr is the trace id, for a line that is logged in any case. Without a trace it is empty.
func (r *Request) Attr() slog.Attr {
	if r == nil {
		return slog.Attr{}
	}
	return slog.String(Key, r.headers.ID())
}

// Logged reports whether the request is logged. The methods below are for those that are.
func (r *Request) Logged() bool { return r != nil && r.log != nil }

// Log logs a step of the request.
func (r *Request) Log(message string, attrs ...slog.Attr) {
	r.log.LogAttrs(context.Background(), slog.LevelInfo, message, attrs...)
}

// Committed logs that an entry has a write of the request. A batch may have many entries, so this is a line about an entry.
func (r *Request) Committed(e *region.Entry) {
	r.log.LogAttrs(aboutEntry(), slog.LevelInfo, region.Committed, region.EntryAttr(e.Origin, e.Seq))
}

// Answered logs the end of the request.
func (r *Request) Answered(status int, more ...slog.Attr) {
	r.Log(Answered, append([]slog.Attr{slog.Int("status", status), slog.Duration("took", time.Since(r.begun).Round(time.Microsecond))}, more...)...)
}

// Route is the attributes that say what a request asks for, without a word that the client has chosen. pattern is
// a path as the manual lists it, or "" if the request has none of these.
func Route(method []byte, pattern string) slog.Attr {
	name := "other"
	switch string(method) {
	case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS":
		name = string(method)
	}
	if pattern == "" {
		pattern = "other"
	}
	return slog.Group("", slog.String("method", name), slog.String("route", pattern))
}
