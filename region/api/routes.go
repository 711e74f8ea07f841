package api

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
)

// routeKey identifies a route of the form /root, /root/{key} or /root/{key}/action. Paths are neither cleaned nor
// redirected, because a key may be any text.
type shape struct {
	root     string
	segments int
	action   string
}

// resource holds the operations of one path pattern.
type resource struct {
	pattern    string // path pattern, such as /profile/{key}
	operations []*operation
	holdsKeys  bool                  // whether the path contains a key that may be pinned to a region
	allow      string                // value of the Allow header
	answered   [5]prometheus.Counter // response counters, by status class
}

// operation is one method of one resource.
type operation struct {
	method  string
	touch   touch
	handle  func(*call) error
	latency prometheus.Observer // nil if the operation is not timed
	atOwner bool                // whether the handle's owner, not the receiving region, waits for X-Min-Version-Vector
}

// opKind classifies an operation, and determines the checks that precede its handler. The kinds are ordered: each
// includes the checks of the kinds before it.
type touch uint8

const (
	nothing    touch = iota // served in any state of the region
	accounts                // waits for X-Min-Version-Vector
	readState               // needs a ready region
	readPage                // timed separately from single-record reads
	readFeed                // streams indefinitely, and is not timed
	readLines               // checks the Origin header, and reads the body
	askPeer                 // sent by another region, and not timed
	writeBatch              // may change data
	writeState              // hashes the request for its idempotency key
	writeText               // allows a larger body
)

// maxBody limits the size of a request body or batch line. Text edits are limited by region.MaxEditBytes instead.
const maxBody = 64 << 10

// route declares the handler for a method and path pattern.
type route struct {
	method, path string
	touch        touch
	handle       func(*call) error
}

// otherRoutes returns the routes that belong to no data class.
func (a *API) otherRoutes() []route {
	return []route{
		{"POST", "/read", readLines, (*call).readTogether},
		{"GET", "/changes", readFeed, (*call).getChanges},
		{"GET", "/ticket", nothing, (*call).getTicket},
		{"POST", "/batch", writeBatch, (*call).batch},
		{"GET", "/digest", accounts, (*call).getDigest},
		{"GET", "/ledger", accounts, (*call).getLedger},
		{"GET", "/conflicts", accounts, (*call).getConflicts},
		{"POST", "/conflicts/{id}/restore", writeState, (*call).restoreConflict},
		{"POST", "/erasures", writeState, (*call).orderErasure},
		{"POST", "/erasures/preview", readLines, (*call).previewErasure},
		{"GET", "/erasures", readState, (*call).listErasures},
		{"GET", "/erasures/{id}", readState, (*call).getErasure},
		{"POST", "/release/{key}", writeState, (*call).releaseStock},
		{"POST", "/freeze", writeState, (*call).freeze},
		{"GET", "/log/{region}", nothing, (*call).getLog},
		{"GET", "/snapshot", nothing, (*call).getSnapshot},
		{"POST", "/reserve", askPeer, (*call).reserve},
		{"POST", "/settle", askPeer, (*call).settle},
		{"POST", "/give", askPeer, (*call).give},
		{"GET", "/status", nothing, (*call).getStatus},
		{"GET", "/world", nothing, (*call).getWorld},
		{"GET", "/healthz", nothing, (*call).getHealth},
		{"GET", "/readyz", nothing, (*call).getReady},
		{"GET", "/metrics", nothing, a.metricsPage()},
		{"GET", "/openapi.json", nothing, (*call).getDescription},
	}
}

func (a *API) table() map[shape]*resource {
	routes := map[shape]*resource{}
	for _, o := range slices.Concat(classRoutes(), lifeRoutes(), listRoutes(), a.otherRoutes()) {
		s, _ := split(o.path)
		if routes[s] == nil {
			routes[s] = &resource{pattern: o.path, holdsKeys: strings.Contains(o.path, "{key}"), answered: a.metrics.answered(strings.TrimSuffix(s.root+"."+s.action, "."))}
		}
		routes[s].add(&operation{o.method, o.touch, o.handle, a.metrics.latencyOf(s.root, o.touch), o.path == "/handle/{name}"})
	}
	return routes
}

func (r *resource) add(op *operation) {
	r.operations = append(r.operations, op)
	if r.allow != "" {
		r.allow += ", "
	}
	r.allow += op.method
	if op.method == http.MethodGet {
		r.allow += ", HEAD"
	}
}

func (a *API) metricsPage() func(*call) error {
	page := fasthttpadaptor.NewFastHTTPHandler(promhttp.HandlerFor(a.cfg.Gatherer, promhttp.HandlerOpts{}))
	return func(c *call) error {
		if err := c.req.Request.CloseBodyStream(); err != nil { // The net/http adapter would read a body of any size.
			return unreadable(err)
		}
		page(c.req)
		return nil
	}
}

// origins returns the web origins that may send cross-origin requests.
func (a *API) origins() httpserver.Origins { return a.cfg.Topology().Origins }

// route authorizes the caller, and sets c.op and c.key. CORS preflights skip authorization, because browsers send them
// without credentials.
func (c *call) route() error {
	var path string
	c.uri, path = httpserver.ParseTarget(string(c.req.Request.Header.RequestURI()))
	if c.api.origins().IsPreflight(c.req) {
		_ = c.find(path) // Called only to set the Allow header.
		c.op = &operation{handle: func(c *call) error { httpserver.AllowPreflight(c.req); return nil }}
		return nil
	}
	if err := c.admit(path); err != nil {
		return err
	}
	err := c.find(path)
	c.beginTrace()
	if err == nil && len(c.uri) > len(path) {
		err = checkQuery(c.op.method, c.uri, c.op.touch >= writeBatch)
	}
	return err
}

func (c *call) find(path string) (err error) {
	s, key := split(path)
	found, ok := c.api.routes[s]
	if !ok {
		return noRoute.because("No route %s %.100q: %s.", c.method(), path, c.api.hint(s))
	}
	c.resource = found
	if c.op = found.operation(c.req.Method()); c.op == nil {
		c.req.Response.Header.Set("Allow", found.allow)
		return wrongMethod.because("Use %s here, not %.20q.", found.allow, c.method())
	}
	if s.segments == 1 {
		return nil
	}
	if c.key, err = url.PathUnescape(key); err != nil {
		return malformed.because("The path is not percent-encoded: write %% as %%25.")
	}
	if c.key == "" && s.segments == 2 && c.req.IsGet() && region.ClassNamed(s.root) != 0 {
		return badKey.because("Name a key, or list records with GET /%s, without the last slash.", s.root)
	}
	if err = checkKey(c.key); err == nil && found.holdsKeys {
		err = c.api.stays(c.key)
	}
	return err
}

func (r *resource) operation(method []byte) *operation {
	head := string(method) == http.MethodHead
	for _, op := range r.operations {
		if op.method == string(method) || head && op.method == http.MethodGet {
			return op
		}
	}
	return nil
}

// noRouteHint returns advice for a path that matches no route.
func (a *API) hint(s shape) string {
	if s.segments == 3 && a.routes[shape{root: s.root, segments: 2}] != nil {
		return "write a / within a key as %2F"
	}
	return "see the routes in the manual"
}

// splitPath splits /root/key/action into its routeKey and the still percent-encoded record key. A path with more
// segments matches no route.
func split(path string) (shape, string) {
	root, rest, more := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if !more {
		return shape{root: root, segments: 1}, ""
	}
	if path == "/erasures/preview" { // preview is not an id
		return shape{root: path[1:], segments: 1}, ""
	}
	key, action, more := strings.Cut(rest, "/")
	if !more {
		return shape{root: root, segments: 2}, key
	}
	return shape{root: root, segments: 3, action: action}, key
}
