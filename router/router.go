package router

import (
	"bytes"
	"context"
	"fmt"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// Router forwards the requests of the clients in one location to the regions of one topology.
type Router struct {
	cfg            Config
	table          *regionTable
	checkers       []*healthChecker // one health checker per region, in the order of table.regions
	metrics        *metrics
	localHandlers  map[string]fasthttp.RequestHandler // the handlers of the router's own read-only routes, by path
	allowedOrigins httpserver.AllowedOrigins
	tracer         *trace.Tracer
	console        fasthttp.RequestHandler
	responsePool   sync.Pool // holds *response values

	// Serve sets the following fields.
	loopbackOnly bool            // the router listens on a loopback address
	refCount     atomic.Int64    // the number of requests in progress, plus one while this is the current Router
	stopChecks   func()          // stops the health checks
	stopStreams  func()          // stops the console and the feeds
	streamsCtx   context.Context // canceled by stopStreams
}

// New returns a router for the clients near cfg.Region, which forwards to the regions of the topology. It registers its
// metrics in reg, labelled with the region, and serves the whole registry at /metrics.
func New(cfg Config, top *topology.Topology, reg *prometheus.Registry) (*Router, error) {
	cfg = cfg.withDefaults()
	if cfg.Policy != StaticDistance && cfg.Policy != MeasuredDistance {
		return nil, fmt.Errorf("router: unknown policy %q: use %s or %s", cfg.Policy, StaticDistance, MeasuredDistance)
	}
	if cfg.RegionAddress != "" && !isHostAndPort(cfg.RegionAddress) {
		return nil, fmt.Errorf("router: invalid region address %q: write HOST:PORT, such as pangea-region:8101", cfg.RegionAddress)
	}
	if _, err := top.Region(cfg.Region); err != nil {
		return nil, err
	}
	r := &Router{cfg: cfg, table: newRegionTable(cfg, top), allowedOrigins: top.Origins, streamsCtx: context.Background()}
	labelled := prometheus.WrapRegistererWith(prometheus.Labels{"region": cfg.Region}, reg)
	r.metrics = newMetrics(labelled, r.table.regions)
	r.table.metrics = r.metrics
	r.table.registerGauges(promauto.With(labelled))
	r.tracer = trace.New(cfg.Log.With("router", cfg.Region))
	r.localHandlers, r.console = r.newLocalHandlers(reg), r.adaptHandler(cfg.Console)
	r.responsePool.New = func() any { return &response{buffer: make([]byte, 32<<10), pool: &r.responsePool} }
	for i := range r.table.regions {
		r.checkers = append(r.checkers, newHealthChecker(r.table, i))
	}
	return r, nil
}

// Handle serves the router's own routes and proxies all others.
func (r *Router) Handle(req *fasthttp.RequestCtx) {
	req.Response.Header.Set("X-Routed-By", r.cfg.Region)
	defer r.allowedOrigins.SetCORSHeaders(req) // deferred, so that these headers replace the region's CORS headers
	_, path := httpserver.ParseRequestTarget(string(req.Request.Header.RequestURI()))
	if trust.ShouldClose(httpserver.AcceptedConn(req)) {
		defer req.SetConnectionClose() // deferred, so that it applies after the region's response headers are copied
	}
	var credentials []byte
	if path == request.ChangesPath || path == "/ticket" {
		credentials = bytes.Clone(req.Request.Header.Peek("Authorization")) // copy the header now, because r.authorize deletes it
	}
	route, _ := contract.Match(string(req.Method()), path)
	if !r.authorize(req, route, path) {
		return
	}
	console := path == "/console" || strings.HasPrefix(path, "/console/")
	if path == "/" {
		defer req.Response.Header.Add("Vary", "Accept") // deferred, so that it adds to the headers of the region's response
		console = r.cfg.Console != nil && isBrowserNavigation(req)
	}
	if r.loopbackOnly && (console || strings.HasPrefix(path, "/router/")) && !loopback.IsHost(string(req.Request.Header.Host())) {
		// Prevent a web site from reading these routes or draining a region through DNS rebinding.
		refuse(req, refusal{403, "foreign-host", "This router is for its own machine: ask for it as localhost or 127.0.0.1."})
		return
	}
	if console && r.cfg.Console != nil {
		if validateLocalRouteRequest(req, route) {
			r.console(req) // not counted in the request metrics, because a console stream may last for hours
		}
		return
	}
	f := &proxyRequest{Router: r, req: req, path: path, route: route, startedAt: time.Now(), servingRegionIndex: -1, credentials: credentials, trace: r.tracer.Begin(&req.Request.Header)}
	r.table.activeRequests.Add(1)
	f.serve(console)
	if r.allowedOrigins.IsPreflight(req) {
		httpserver.AllowPreflight(req)
	}
	if !f.streaming {
		f.finish()
	}
}

// isBrowserNavigation reports whether a browser is opening a page: the Accept header begins with text/html. Java's
// HttpURLConnection sends that too, but is excluded by the image/gif in its header.
func isBrowserNavigation(req *fasthttp.RequestCtx) bool {
	accept := string(req.Request.Header.Peek("Accept"))
	html := accept == "text/html" || strings.HasPrefix(accept, "text/html,") && !strings.Contains(accept, "image/gif")
	return html && (req.IsGet() || req.IsHead())
}

func (f *proxyRequest) serve(isConsole bool) {
	defer f.recoverPanic(f.req, f.trace)
	path, regionOnly := f.path, f.route.Routing == contract.NotRouted
	own := isConsole || f.localHandlers[path] != nil || strings.HasPrefix(path, "/router/") || regionOnly
	switch {
	case (own && !regionOnly || path == readyPath) && !validateLocalRouteRequest(f.req, f.route):
	case path == readyPath && httpserver.ShuttingDown(f.streamsCtx):
		refuse(f.req, refusal{503, "not-ready", "Try another router: this one is shutting down."})
	case !own:
		if stale := f.wakeHealthCheckersIfIdle(); stale || !f.serveCachedReadiness() {
			f.proxy()
		}
	case strings.HasPrefix(path, drainPath):
		f.serveDrain(f.req, strings.TrimPrefix(path, drainPath))
	case !f.req.IsGet() && !f.req.IsHead() && !regionOnly:
		f.req.Response.Header.Set("Allow", "GET, HEAD")
		refuse(f.req, refusal{405, "wrong-method", "This route of the router is only read. Use GET."})
	default:
		f.serveLocalRoute(f.req, path)
	}
}

// wakeHealthCheckersIfIdle triggers immediate health checks if this is the first request after an idle period, during which checks
// are infrequent. It reports whether it did.
func (f *proxyRequest) wakeHealthCheckersIfIdle() bool {
	if !f.table.recordRequest(f.startedAt) {
		return false
	}
	for _, p := range f.checkers {
		p.checkNow()
	}
	return true
}

// recoverPanic turns a panic into a 500 response. The request may already have reached a region.
func (r *Router) recoverPanic(req *fasthttp.RequestCtx, t *trace.Request) {
	if p := recover(); p != nil {
		r.cfg.Log.Error("request", t.IDAttr(), r.routeAttr(req), "err", fmt.Sprintf("panic: %v\n%s", p, debug.Stack()))
		refuse(req, refusal{500, "internal", "The router has a fault: look into its log. " + retryAdvice(req.IsGet() || req.IsHead())})
	}
}
