package router

import (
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
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Router serves the clients of one place.
type Router struct {
	cfg      Config
	world    *world
	watchers []*watcher // by index of the world's regions
	metrics  *metrics
	pages    map[string]fasthttp.RequestHandler // by path, those that are only read
	origins  httpserver.Origins
	pins     data.Pins
	routes   map[string]bool // of regions; nil without pins
	console  fasthttp.RequestHandler
	answers  sync.Pool // of *answer

	// Serve sets the rest.
	local  bool         // only this machine can reach it
	users  atomic.Int64 // requests under way, and one more while new ones come here
	retire func()       // ends the checks
	hide   func()       // ends the console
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
	r := &Router{cfg: cfg, world: newWorld(cfg, top), origins: top.Origins, pins: top.Pins}
	labelled := prometheus.WrapRegistererWith(prometheus.Labels{"region": cfg.Region}, reg)
	r.metrics = newMetrics(labelled, r.world.regions)
	r.world.metrics = r.metrics
	r.world.export(promauto.With(labelled))
	if len(top.Pins) > 0 {
		r.routes = routes()
	}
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
	console := path == "/console" || strings.HasPrefix(path, "/console/")
	if r.local && (console || strings.HasPrefix(path, "/router/")) && !loopback.Host(string(req.Request.Header.Host())) {
		// A site whose name was made to resolve here must neither read this nor drain.
		refuse(req, refusal{403, "foreign-host", "This router is for its own machine: ask for it as localhost or 127.0.0.1."})
		return
	}
	if console && r.cfg.Console != nil {
		r.console(req) // not counted: a page may be watched for hours
		return
	}
	f := &flight{Router: r, req: req, path: path, begun: time.Now(), target: -1}
	r.world.flights.Add(1)
	f.route(console)
	if r.origins.Preflight(req) {
		httpserver.Permit(req)
	}
	if !f.streams {
		f.land()
	}
}

func (f *flight) route(console bool) {
	defer f.rescue(f.req)
	path := f.path
	own := console || f.pages[path] != nil || strings.HasPrefix(path, "/router/") || forPeers(path)
	switch {
	case !own:
		f.wake()
		f.proxy()
	case strings.HasPrefix(path, drainPath):
		f.serveDrain(f.req, strings.TrimPrefix(path, drainPath))
	case !f.req.IsGet() && !f.req.IsHead():
		f.req.Response.Header.Set("Allow", "GET, HEAD")
		refuse(f.req, refusal{405, "wrong-method", "This route of the router is only read. Use GET."})
	default:
		f.own(f.req, path)
	}
}

// wake has the regions checked at once if clients have been away: until then they were checked rarely.
func (f *flight) wake() {
	if f.world.wakes(f.begun) {
		for _, p := range f.watchers {
			p.now()
		}
	}
}

// rescue answers for a panic. It may have come after the request reached a region.
func (r *Router) rescue(req *fasthttp.RequestCtx) {
	if p := recover(); p != nil {
		r.cfg.Log.Error("request", "method", string(req.Method()), "uri", string(req.Request.Header.RequestURI()),
			"err", fmt.Sprintf("panic: %v\n%s", p, debug.Stack()))
		refuse(req, refusal{500, "internal", "The router has a fault: look into its log. " + effect(req.IsGet() || req.IsHead())})
	}
}
