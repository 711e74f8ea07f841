package router

import (
	"log/slog"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/trace"
)

// traceAttempt logs that the request is sent to a region. Its trace goes along as any header does.
func (f *flight) traceAttempt(region string) {
	if f.trace.Logged() {
		f.trace.Log(trace.Routed, f.routeAttr(f.req), slog.String("to", region))
	}
}

// traceAnswer logs the status of the answer, which is 0 if the client has gone.
func (f *flight) traceAnswer(status int) {
	if !f.trace.Logged() {
		return
	}
	by := f.routeAttr(f.req) // the router has answered, perhaps without an attempt that names the route
	if f.target >= 0 {
		by = slog.String("by", f.world.regions[f.target].name)
	}
	f.trace.Answered(status, by)
}

// routeAttr names the request in a log, where its key must not stand.
func (r *Router) routeAttr(req *fasthttp.RequestCtx) slog.Attr {
	_, path := httpserver.Target(string(req.Request.Header.RequestURI()))
	return trace.Route(req.Method(), r.routes[shape(path)])
}
