package api

import (
	"log/slog"

	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/trace"
)

// beginTrace starts tracing a request that has a traceparent header. Call it after authorization, so that anonymous
// callers cannot exhaust the rate limit for traces.
func (c *httpCall) beginTrace() {
	head := &c.req.Request.Header
	if c.trace = c.api.tracer.Begin(head); !c.trace.ShouldLog() {
		return
	}
	var from slog.Attr
	if by := string(head.Peek(handles.ForwardedHeader)); c.isForwarded() && c.api.Positions.RegionExists(by) {
		from = slog.String("peer", by)
	}
	c.trace.Log(trace.MsgRequestReceived, c.routeLogAttr(), from)
}

func (c *httpCall) endTrace() {
	if !c.trace.ShouldLog() {
		return
	}
	var problem slog.Attr
	if c.problemTypeName != "" {
		problem = slog.String("problem", c.problemTypeName)
	}
	c.trace.LogResponse(c.req.Response.StatusCode(), problem)
}

// routeLogAttr returns a log attribute with the method and route pattern. It omits the key, which must not be logged.
func (c *httpCall) routeLogAttr() slog.Attr {
	return trace.RouteAttr(c.req.Method(), c.route.Pattern)
}
