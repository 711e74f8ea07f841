package api

import (
	"log/slog"

	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/trace"
)

// beginTrace starts tracing a request that has a traceparent header. Call it after authorization, so that anonymous
// callers cannot exhaust the rate limit for traces.
func (c *call) beginTrace() {
	head := &c.req.Request.Header
	if c.trace = c.api.tracer.Begin(head); !c.trace.Logged() {
		return
	}
	var from slog.Attr
	if by := string(head.Peek(handles.ForwardedHeader)); c.isForwarded() && c.api.Positions.RegionExists(by) {
		from = slog.String("peer", by)
	}
	c.trace.Log(trace.Requested, c.routeAttr(), from)
}

func (c *call) endTrace() {
	if !c.trace.Logged() {
		return
	}
	var problem slog.Attr
	if c.problem != "" {
		problem = slog.String("problem", c.problem)
	}
	c.trace.LogResponse(c.req.Response.StatusCode(), problem)
}

// routeAttr returns a log attribute with the method and route pattern. It omits the key, which must not be logged.
func (c *call) routeAttr() slog.Attr { return trace.RouteAttr(c.req.Method(), c.resource.pattern) }
