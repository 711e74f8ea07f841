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

// shape identifies a route: /root, /root/{key} or /root/{key}/action.
// Paths are not cleaned and nothing is redirected, as a key may be any text.
type shape struct {
	root     string
	segments int
	action   string
}

// resource is a path's operations, by method.
type resource struct {
	pattern    string // as the manual lists it
	operations []*operation
	holdsKeys  bool                  // that may stay in one region
	allow      string                // the methods, for a 405
	answered   [5]prometheus.Counter // by class of status
}

// operation is one method of one resource.
type operation struct {
	method  string
	touch   touch
	handle  func(*call) error
	latency prometheus.Observer // nil if it touches no state
	atOwner bool                // the owner of the handle waits for the client's vector
}

// touch says what an operation touches, and so what is checked and done before it. Each adds to
// the one before.
type touch uint8

const (
	nothing    touch = iota // always answered
	accounts                // waits for the client's vector
	readState               // needs a ready region
	readPage                // is measured apart from reads of one record
	readFeed                // has no end, and is not measured
	readLines               // needs a request of an allowed origin, and reads the body
	askPeer                 // is sent by another region, and not measured
	writeBatch              // may have an effect
	writeState              // knows a repeated request by its body
	writeText               // which may be longer
)

// maxBody bounds a body, and a line of a batch, but for an edit of a text (region.MaxEdit).
const maxBody = 64 << 10

// route is an operation as the manual lists it.
type route struct {
	method, path string
	touch        touch
	handle       func(*call) error
}

// otherRoutes are those of no class.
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
		if err := c.req.Request.CloseBodyStream(); err != nil { // the adapter would read all of it
			return unreadable(err)
		}
		page(c.req)
		return nil
	}
}

// origins are the sites whose pages may write.
func (a *API) origins() httpserver.Origins { return a.cfg.Topology().Origins }

// route admits the caller, and finds the operation and the key. Browsers send no credentials with a preflight.
func (c *call) route() error {
	var path string
	c.uri, path = httpserver.Target(string(c.req.Request.Header.RequestURI()))
	if c.api.origins().Preflight(c.req) {
		_ = c.find(path) // for the header Allow
		c.op = &operation{handle: func(c *call) error { httpserver.Permit(c.req); return nil }}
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

// hint says what to do about a path of shape s, which no route has.
func (a *API) hint(s shape) string {
	if s.segments == 3 && a.routes[shape{root: s.root, segments: 2}] != nil {
		return "write a / within a key as %2F"
	}
	return "see the routes in the manual"
}

// split cuts /root/key/action into its shape and its still encoded key. A path
// with more segments has a shape that no route has.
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
