package router

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/openapi"
)

func (r *Router) ownPages(reg *prometheus.Registry) map[string]fasthttp.RequestHandler {
	return map[string]fasthttp.RequestHandler{
		request.HealthPath: func(req *fasthttp.RequestCtx) {
			req.Response.Header.Set(request.FormatHeader, strconv.Itoa(int(format.Stock))) // the newest that admit knows
			writeJSON(req, map[string]string{"status": "alive", "router": r.cfg.Region})
		},
		"/metrics": r.adapt(promhttp.HandlerFor(reg, promhttp.HandlerOpts{})),
		"/openapi.json": func(req *fasthttp.RequestCtx) {
			req.SetContentType("application/json")
			req.SetBodyString(openapi.JSON())
		},
		"/router/status": func(req *fasthttp.RequestCtx) { writeJSON(req, r.world.status()) },
	}
}

// own answers a route that is never proxied.
func (r *Router) own(req *fasthttp.RequestCtx, path string) {
	if page := r.pages[path]; page != nil {
		page(req)
		return
	}
	refuse(req, refusal{
		404, "no-route",
		"The router itself has /healthz, /metrics, /openapi.json, /router/status and /router/drain/{region}; /log, /snapshot, /reserve, /settle and /give are for regions, from each other. Send /freeze to the region itself, as pangea stock freeze does.",
	})
}

// understood refuses a request for one of the router's own routes, and returns false, if the route would ignore a part of it that
// matters. Regions check the requests that are forwarded, since a newer one may know more parameters.
func understood(req *fasthttp.RequestCtx) bool {
	uri, _ := httpserver.Target(string(req.Request.Header.RequestURI()))
	err := api.CheckRouterRequest(&req.Request.Header, uri)
	if err != nil {
		refuse(req, refusal{400, "malformed", err.Error()})
	}
	return err == nil
}

// unrouted reports whether a route of the regions is not passed on. Who is sent a snapshot holds back the logs, and a transaction;
// who reserves a handle, or is given stock, keeps it from everybody; and /freeze is for one region, not for the nearest.
func unrouted(path string) bool {
	switch path {
	case "/snapshot", "/reserve", "/settle", "/give", request.FreezePath:
		return true
	}
	return strings.HasPrefix(path, "/log/")
}

// adapt has a handler of net/http answer. It may stream: then it is told that the client has gone when
// it next writes.
func (r *Router) adapt(h http.Handler) fasthttp.RequestHandler {
	adapted := fasthttpadaptor.NewFastHTTPHandler(h)
	return func(req *fasthttp.RequestCtx) {
		defer r.rescue(req, nil)
		body, refusal := readBody(req, maxBody) // the adapter would read all of it
		if refusal != nil {
			refuse(req, *refusal)
			return
		}
		if _, err := url.ParseRequestURI(string(req.Request.Header.RequestURI())); err != nil {
			refuse(req, unreadable(err)) // the adapter would answer 500
			return
		}
		req.Request.SetBodyRaw(body)
		adapted(req)
	}
}
