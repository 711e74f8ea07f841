package router

import (
	"net/http"
	"net/url"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/openapi"
)

func (r *Router) newLocalHandlers(reg *prometheus.Registry) map[string]fasthttp.RequestHandler {
	return map[string]fasthttp.RequestHandler{
		request.HealthPath: func(req *fasthttp.RequestCtx) {
			req.Response.Header.Set(request.FormatHeader, strconv.Itoa(int(format.Conditional))) // the newest data format whose requests this router can recognize
			writeJSON(req, map[string]string{"status": "alive", "router": r.cfg.Region})
		},
		"/metrics": r.adaptHandler(promhttp.HandlerFor(reg, promhttp.HandlerOpts{})),
		"/openapi.json": func(req *fasthttp.RequestCtx) {
			req.SetContentType("application/json")
			req.SetBodyString(openapi.JSON())
		},
		"/router/status": func(req *fasthttp.RequestCtx) { writeJSON(req, r.table.status()) },
	}
}

// serveLocalRoute handles a route that is never forwarded to a region.
func (r *Router) serveLocalRoute(req *fasthttp.RequestCtx, path string) {
	if page := r.localHandlers[path]; page != nil {
		page(req)
		return
	}
	refuse(req, refusal{
		404, "no-route",
		"The router itself has /healthz, /metrics, /openapi.json, /router/status and /router/drain/{region}; /log, /snapshot, /claim, /reserve, /settle and /give are for regions, from each other. Send /freeze and /drain to the region itself, as pangea stock freeze and pangea drain do.",
	})
}

// validateLocalRouteRequest checks a request that the router serves itself. If the request has an unsupported parameter
// or header, it writes an error response and returns false.
func validateLocalRouteRequest(req *fasthttp.RequestCtx, route *contract.Route) bool {
	uri, _ := httpserver.ParseRequestTarget(string(req.Request.Header.RequestURI()))
	isWrite := !req.IsGet() && !req.IsHead()
	err := route.CheckQuery(uri, isWrite)
	for name, value := range req.Request.Header.All() {
		if isWrite && contract.IsConditionalHeader(name, value) {
			err = contract.Malformed.WithDetail("Leave out %.32s: this route evaluates no conditions.", name)
			break
		}
	}
	if err != nil {
		refuse(req, refusal{400, "malformed", err.Error()})
	}
	return err == nil
}

// adaptHandler converts a net/http handler to a fasthttp handler. A streaming handler learns of a client's disconnect
// at its next write.
func (r *Router) adaptHandler(h http.Handler) fasthttp.RequestHandler {
	adapted := fasthttpadaptor.NewFastHTTPHandler(h)
	return func(req *fasthttp.RequestCtx) {
		defer r.recoverPanic(req, nil)
		body, refusal := readBody(req, &contract.Route{}) // limit the body here, because fasthttp's net/http adapter does not
		if refusal != nil {
			refuse(req, *refusal)
			return
		}
		if _, err := url.ParseRequestURI(string(req.Request.Header.RequestURI())); err != nil {
			refuse(req, refusalForReadError(err)) // fasthttp's net/http adapter would report this client error as 500
			return
		}
		req.Request.SetBodyRaw(body)
		adapted(req)
	}
}
