package api

import (
	"log/slog"

	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/trace"
)

// beginTrace takes up the trace of a request. It is for callers who are admitted: others must not use up the limit.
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
	c.trace.Answered(c.req.Response.StatusCode(), problem)
}

// routeAttr names the request in a log, where its key must not stand.
func (c *call) routeAttr() slog.Attr { return trace.Route(c.req.Method(), c.resource.pattern) }
