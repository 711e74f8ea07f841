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

// Router serves the clients of one place.
type Router struct {
	cfg      Config
	world    *world
	watchers []*watcher // by index of the world's regions
	metrics  *metrics
	pages    map[string]fasthttp.RequestHandler // by path, those that are only read
	origins  httpserver.Origins
	routes   map[string]string // patterns, by shape
	tracer   *trace.Tracer
	console  fasthttp.RequestHandler
	answers  sync.Pool // of *answer

	// Serve sets the rest.
	local   bool            // only this machine can reach it
	users   atomic.Int64    // requests under way, and one more while new ones come here
	retire  func()          // ends the checks
	hide    func()          // ends the console and the feeds
	serving context.Context // ends then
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

// Answer answers the router's own routes and proxies every other one.
func (r *Router) Answer(req *fasthttp.RequestCtx) {
	req.Response.Header.Set("X-Routed-By", r.cfg.Region)
	defer r.origins.Share(req) // a region's answer may say the same
	_, path := httpserver.Target(string(req.Request.Header.RequestURI()))
	if trust.Aged(httpserver.Accepted(req)) {
		defer req.SetConnectionClose() // after the headers of a region
	}
	var credentials []byte
	if path == request.ChangesPath || path == "/ticket" {
		credentials = bytes.Clone(req.Request.Header.Peek("Authorization")) // admit deletes them
	}
	if !r.admit(req, path) {
		return
	}
	console := path == "/console" || strings.HasPrefix(path, "/console/")
	if path == "/" {
		defer req.Response.Header.Add("Vary", "Accept") // after the headers of a region
		console = r.cfg.Console != nil && browses(req)
	}
	if r.local && (console || strings.HasPrefix(path, "/router/")) && !loopback.Host(string(req.Request.Header.Host())) {
		// A site whose name was made to resolve here must neither read this nor drain.
		refuse(req, refusal{403, "foreign-host", "This router is for its own machine: ask for it as localhost or 127.0.0.1."})
		return
	}
	if console && r.cfg.Console != nil {
		if understood(req) {
			r.console(req) // not counted: a page may be watched for hours
		}
		return
	}
	f := &flight{Router: r, req: req, path: path, begun: time.Now(), target: -1, credentials: credentials, trace: r.tracer.Begin(&req.Request.Header)}
	r.world.flights.Add(1)
	f.route(console)
	if r.origins.Preflight(req) {
		httpserver.Permit(req)
	}
	if !f.streams {
		f.land()
	}
}

// browses reports whether a request is that of a browser which opens a page. Java's HttpURLConnection also begins with text/html,
// and is known by its image/gif.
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

// wake has the regions checked at once if clients have been away, and reports that: until then they were checked rarely.
func (f *flight) wake() bool {
	if !f.world.wakes(f.begun) {
		return false
	}
	for _, p := range f.watchers {
		p.now()
	}
	return true
}

// rescue answers for a panic. It may have come after the request reached a region.
func (r *Router) rescue(req *fasthttp.RequestCtx, t *trace.Request) {
	if p := recover(); p != nil {
		r.cfg.Log.Error("request", t.Attr(), r.routeAttr(req), "err", fmt.Sprintf("panic: %v\n%s", p, debug.Stack()))
		refuse(req, refusal{500, "internal", "The router has a fault: look into its log. " + effect(req.IsGet() || req.IsHead())})
	}
}
