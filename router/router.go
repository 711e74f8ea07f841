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
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// Router forwards the requests of the clients in one location to the regions of one topology.
type Router struct {
	cfg      Config
	world    *world
	watchers []*watcher // one health checker per region, in the order of table.regions
	metrics  *metrics
	pages    map[string]fasthttp.RequestHandler // the handlers of the router's own read-only routes, by path
	origins  httpserver.Origins
	routes   map[string]string // the route patterns of regions, by pathShape
	tracer   *trace.Tracer
	console  fasthttp.RequestHandler
	answers  sync.Pool // holds *response values

	// Serve sets the following fields.
	local   bool            // the router listens on a loopback address
	users   atomic.Int64    // the number of requests in progress, plus one while this is the current Router
	retire  func()          // stops the health checks
	hide    func()          // stops the console and the feeds
	serving context.Context // canceled by stopStreams
}

// New returns a router for the clients near cfg.Region in the world of top. Its
// metrics go to reg, labelled with the region, and /metrics shows all of reg.
func New(cfg Config, top *topology.Topology, reg *prometheus.Registry) (*Router, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	if _, err := top.Region(cfg.Region); err != nil {
		return nil, err
	}
	r := &Router{cfg: cfg, world: newWorld(cfg, top), origins: top.Origins, serving: context.Background()}
	labelled := prometheus.WrapRegistererWith(prometheus.Labels{"region": cfg.Region}, reg)
	r.metrics = newMetrics(labelled, r.world.regions)
	r.world.metrics = r.metrics
	r.world.export(promauto.With(labelled))
	r.routes, r.tracer = routes(), trace.New(cfg.Log.With("router", cfg.Region))
	r.pages, r.console = r.ownPages(reg), r.adapt(cfg.Console)
	r.answers.New = func() any { return &answer{buffer: make([]byte, 32<<10), pool: &r.answers} }
	for i := range r.world.regions {
		r.watchers = append(r.watchers, newWatcher(r.world, i))
	}
	return r, nil
}

// Handle serves the router's own routes and proxies all others.
func (r *Router) Answer(req *fasthttp.RequestCtx) {
	req.Response.Header.Set("X-Routed-By", r.cfg.Region)
	defer r.origins.SetCORSHeaders(req) // deferred, because the region's response may have the same headers
	_, path := httpserver.ParseTarget(string(req.Request.Header.RequestURI()))
	if trust.Aged(httpserver.AcceptedConn(req)) {
		defer req.SetConnectionClose() // deferred until the region's headers have been copied
	}
	var credentials []byte
	if path == request.ChangesPath || path == "/ticket" {
		credentials = bytes.Clone(req.Request.Header.Peek("Authorization")) // authorize deletes the header
	}
	if !r.admit(req, path) {
		return
	}
	console := path == "/console" || strings.HasPrefix(path, "/console/")
	if path == "/" {
		defer req.Response.Header.Add("Vary", "Accept") // deferred until the region's headers have been copied
		console = r.cfg.Console != nil && browses(req)
	}
	if r.local && (console || strings.HasPrefix(path, "/router/")) && !loopback.IsHost(string(req.Request.Header.Host())) {
		// Prevent a web site from reading these routes or draining a region through DNS rebinding.
		refuse(req, refusal{403, "foreign-host", "This router is for its own machine: ask for it as localhost or 127.0.0.1."})
		return
	}
	if console && r.cfg.Console != nil {
		if understood(req) {
			r.console(req) // not counted in the request metrics, because a console stream may last for hours
		}
		return
	}
	f := &flight{Router: r, req: req, path: path, begun: time.Now(), target: -1, credentials: credentials, trace: r.tracer.Begin(&req.Request.Header)}
	r.world.flights.Add(1)
	f.route(console)
	if r.origins.IsPreflight(req) {
		httpserver.AllowPreflight(req)
	}
	if !f.streams {
		f.land()
	}
}

// isBrowserNavigation reports whether req comes from a browser that is opening a page. The Accept header of Java's
// HttpURLConnection also begins with text/html, and is recognized by its image/gif.
func browses(req *fasthttp.RequestCtx) bool {
	accept := string(req.Request.Header.Peek("Accept"))
	html := accept == "text/html" || strings.HasPrefix(accept, "text/html,") && !strings.Contains(accept, "image/gif")
	return html && (req.IsGet() || req.IsHead())
}

func (f *flight) route(console bool) {
	defer f.rescue(f.req, f.trace)
	path := f.path
	own := console || f.pages[path] != nil || strings.HasPrefix(path, "/router/") || unrouted(path)
	switch {
	case (own && !unrouted(path) || path == readyPath) && !understood(f.req):
	case !own:
		if stale := f.wake(); stale || !f.tellReady() {
			f.proxy()
		}
	case strings.HasPrefix(path, drainPath):
		f.serveDrain(f.req, strings.TrimPrefix(path, drainPath))
	case !f.req.IsGet() && !f.req.IsHead() && !unrouted(path):
		f.req.Response.Header.Set("Allow", "GET, HEAD")
		refuse(f.req, refusal{405, "wrong-method", "This route of the router is only read. Use GET."})
	default:
		f.own(f.req, path)
	}
}

// wakeCheckers triggers immediate health checks if this is the first request after an idle period, during which checks
// are infrequent. It reports whether it did.
func (f *flight) wake() bool {
	if !f.world.wakes(f.begun) {
		return false
	}
	for _, p := range f.watchers {
		p.now()
	}
	return true
}

// recoverPanic turns a panic into a 500 response. The request may already have reached a region.
func (r *Router) rescue(req *fasthttp.RequestCtx, t *trace.Request) {
	if p := recover(); p != nil {
		r.cfg.Log.Error("request", t.Attr(), r.routeAttr(req), "err", fmt.Sprintf("panic: %v\n%s", p, debug.Stack()))
		refuse(req, refusal{500, "internal", "The router has a fault: look into its log. " + effect(req.IsGet() || req.IsHead())})
	}
}
