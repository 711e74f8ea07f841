package router

import (
	"log/slog"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/trace"
)

// traceAttempt logs that a traced request is being sent to region. The trace headers are forwarded like any others.
func (f *proxyRequest) traceAttempt(region string) {
	if f.trace.ShouldLog() {
		f.trace.Log(trace.MsgRequestRouted, f.routeAttr(f.req), slog.String("to", region))
	}
}

// traceResponse logs the response status of a traced request. The status is 0 if the client has disconnected.
func (f *proxyRequest) traceResponse(status int) {
	if !f.trace.ShouldLog() {
		return
	}
	by := f.routeAttr(f.req)
	if f.servingRegionIndex >= 0 {
		by = slog.String("by", f.table.regions[f.servingRegionIndex].name)
	}
	f.trace.LogResponse(status, by)
}

// routeAttr returns a log attribute with the request's route pattern, because logs must not contain keys.
func (r *Router) routeAttr(req *fasthttp.RequestCtx) slog.Attr {
	_, path := httpserver.ParseRequestTarget(string(req.Request.Header.RequestURI()))
	route, _ := contract.Match(string(req.Method()), path)
	return trace.RouteAttr(req.Method(), route.Pattern)
}
