package api

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/region"
)

// resource holds the operations of one path pattern.
type resource struct {
	pattern                string // path pattern, such as /profile/{key}
	operations             []*operation
	hasPinnableKey         bool                  // whether the path contains a key that may be pinned to a region
	allowHeader            string                // value of the Allow header
	responsesByStatusClass [5]prometheus.Counter // response counters, by status class
}

// operation describes how one HTTP method on one path pattern is served.
type operation struct {
	method            string
	kind              opKind
	handler           func(*httpCall) error
	latency           prometheus.Observer // nil if the operation is not timed
	runsInOwnerRegion bool                // whether the request is served by the region that owns the handle (unique name)
}

// opKind classifies an operation, and determines the checks that precede its handler. The kinds are ordered: each
// includes the checks of the kinds before it.
type opKind uint8

const (
	kindServedEvenIfNotReady opKind = iota // served in any state of the region
	kindAuditRead                          // an operator's read, such as /digest; served even if the region is not ready
	kindRead                               // reads one record; rejected unless the region is ready
	kindList                               // lists records; has a latency metric separate from single-record reads
	kindChangeFeed                         // streams changes indefinitely, so it has no latency metric
	kindReadWithBody                       // a read that is sent as POST, with a body
	kindPeerRequest                        // a request from another region; has no latency metric
	kindBatch                              // a batch of writes; this and the later kinds may change data
	kindPeerBatch                          // a batch of writes from another region; has no latency metric
	kindWrite                              // a single write; the request is hashed to detect reuse of its idempotency key
	kindTextEdit                           // a text edit, which may have a larger body than other writes
)

// maxBodyBytes limits the size of a request body or batch line. Text edits are limited by region.MaxTextEditBytes instead.
const maxBodyBytes = 64 << 10

// route declares the handler for a method and path pattern.
type route struct {
	method, path string
	kind         opKind
	handler      func(*httpCall) error
}

// routesIndependentOfDataClass returns the routes that are not specific to one data class, such as /batch and /status.
func (a *API) routesIndependentOfDataClass() []route {
	return []route{
		{"POST", "/read", kindReadWithBody, (*httpCall).serveBulkRead},
		{"GET", "/index/{name}", kindList, (*httpCall).queryIndex},
		{"GET", "/changes", kindChangeFeed, (*httpCall).getChanges},
		{"GET", "/ticket", kindServedEvenIfNotReady, (*httpCall).getFeedTicket},
		{"POST", "/batch", kindBatch, (*httpCall).postBatch},
		{"GET", "/digest", kindAuditRead, withParsedQuery((*httpCall).getDigest)},
		{"GET", "/ledger", kindAuditRead, (*httpCall).getLedger},
		{"GET", "/conflicts", kindAuditRead, withParsedQuery((*httpCall).getConflicts)},
		{"POST", "/conflicts/{id}/restore", kindWrite, (*httpCall).restoreConflict},
		{"POST", "/erasures", kindWrite, (*httpCall).startErasure},
		{"POST", "/erasures/preview", kindReadWithBody, (*httpCall).previewErasure},
		{"GET", "/erasures", kindRead, (*httpCall).listErasures},
		{"GET", "/erasures/{id}", kindRead, (*httpCall).getErasure},
		{"POST", "/release/{key}", kindWrite, (*httpCall).releaseFrozenStock},
		{"POST", "/freeze", kindWrite, (*httpCall).freezeEscrowAccount},
		{"POST", "/drain", kindServedEvenIfNotReady, (*httpCall).setDrained},
		{"DELETE", "/drain", kindServedEvenIfNotReady, (*httpCall).setDrained},
		{"GET", "/log/{region}", kindServedEvenIfNotReady, withParsedQuery((*httpCall).getLog)},
		{"GET", "/snapshot", kindServedEvenIfNotReady, withParsedQuery((*httpCall).getSnapshot)},
		{"POST", "/claim", kindPeerBatch, (*httpCall).claimHandles},
		{"POST", "/reserve", kindPeerRequest, (*httpCall).reserveHandles},
		{"POST", "/settle", kindPeerRequest, (*httpCall).settleReservation},
		{"POST", "/give", kindPeerRequest, (*httpCall).transferStock},
		{"GET", "/status", kindServedEvenIfNotReady, (*httpCall).getStatus},
		{"GET", "/world", kindServedEvenIfNotReady, (*httpCall).getWorld},
		{"GET", "/healthz", kindServedEvenIfNotReady, (*httpCall).getHealth},
		{"GET", "/readyz", kindServedEvenIfNotReady, (*httpCall).getReadiness},
		{"GET", "/metrics", kindServedEvenIfNotReady, a.metricsHandler()},
		{"GET", "/openapi.json", kindServedEvenIfNotReady, (*httpCall).getOpenAPIDocument},
	}
}

func (a *API) buildRoutes() map[recordpath.Route]*resource {
	routes := map[recordpath.Route]*resource{}
	for _, o := range slices.Concat(singleRecordRoutes(), routesForDeletion(), routesForListing(), a.routesIndependentOfDataClass()) {
		s := recordpath.Parse(o.method, o.path).Route
		if routes[s] == nil {
			routes[s] = &resource{pattern: o.path, hasPinnableKey: strings.Contains(o.path, "{key}"), responsesByStatusClass: a.metrics.responseCounters(strings.TrimSuffix(s.Root+"."+s.Verb, "."))}
		}
		routes[s].add(&operation{o.method, o.kind, o.handler, a.metrics.latencyHistogramFor(s.Root, o.kind), o.path == "/handle/{name}"})
	}
	return routes
}

func (r *resource) add(op *operation) {
	r.operations = append(r.operations, op)
	if r.allowHeader != "" {
		r.allowHeader += ", "
	}
	r.allowHeader += op.method
	if op.method == http.MethodGet {
		r.allowHeader += ", HEAD"
	}
}

func (a *API) metricsHandler() func(*httpCall) error {
	page := fasthttpadaptor.NewFastHTTPHandler(promhttp.HandlerFor(a.cfg.Gatherer, promhttp.HandlerOpts{}))
	return func(c *httpCall) error {
		if err := c.req.Request.CloseBodyStream(); err != nil { // Discard the request body, which the metrics handler would read without a size limit.
			return readErrorProblem(err)
		}
		page(c.req)
		return nil
	}
}

// allowedOrigins returns the web origins that may send cross-origin requests.
func (a *API) allowedOrigins() httpserver.AllowedOrigins { return a.cfg.Topology().Origins }

// authorizeAndRoute authorizes the caller, and sets c.op and c.key. CORS preflights skip authorization, because browsers send them
// without credentials.
func (c *httpCall) authorizeAndRoute() error {
	var path string
	c.uri, path = httpserver.ParseRequestTarget(string(c.req.Request.Header.RequestURI()))
	if c.api.allowedOrigins().IsPreflight(c.req) {
		_ = c.matchRoute(string(c.req.Request.Header.Peek("Access-Control-Request-Method")), path) // Called only to set the Allow header.
		c.op = &operation{handler: func(c *httpCall) error { httpserver.AllowPreflight(c.req); return nil }}
		return nil
	}
	if err := c.authorize(path); err != nil {
		return err
	}
	err := c.matchRoute(c.method(), path)
	c.beginTrace()
	if err == nil && len(c.uri) > len(path) {
		err = checkQuery(c.op.method, c.uri, c.op.kind >= kindBatch)
	}
	return err
}

func (c *httpCall) matchRoute(method, path string) (err error) {
	s := recordpath.Parse(method, path)
	found, ok := c.api.routes[s.Route]
	if !ok {
		return problemNoRoute.withDetail("No route %s %.100q: %s.", c.method(), path, noRouteHint(s.Route))
	}
	c.resource = found
	if c.op = found.findOperation(c.req.Method()); c.op == nil {
		c.req.Response.Header.Set("Allow", found.allowHeader)
		return problemWrongMethod.withDetail("Use %s here, not %.20q.", found.allowHeader, c.method())
	}
	if s.Parts == 1 {
		return nil
	}
	if c.key, err = s.Key(); errors.Is(err, recordpath.ErrSegment) {
		return problemBadKey.withDetail("Remove the empty, . or .. segment from the path, or write each / of the key as %%2F.")
	} else if err != nil {
		return problemMalformed.withDetail("The path is not percent-encoded: write %% as %%25.")
	}
	if s.HasSlash() { // Both spellings are one request under an idempotency key, and an older owner of a handle needs %2F.
		c.uri = strings.Replace(c.uri, s.Root+"/"+s.EscapedKey, s.Root+"/"+strings.ReplaceAll(s.EscapedKey, "/", "%2F"), 1)
	}
	if c.key == "" && s.Parts == 2 && c.req.IsGet() && region.ClassNamed(s.Root) != 0 {
		return problemBadKey.withDetail("Name a key, or list records with GET /%s, without the last slash.", s.Root)
	}
	if err = checkKey(c.key); err == nil && found.hasPinnableKey {
		err = c.api.checkKeyResidency(c.key)
	}
	return err
}

func (r *resource) findOperation(method []byte) *operation {
	head := string(method) == http.MethodHead
	for _, op := range r.operations {
		if op.method == string(method) || head && op.method == http.MethodGet {
			return op
		}
	}
	return nil
}

// noRouteHint returns advice for a path that matches no route.
func noRouteHint(s recordpath.Route) string {
	if region.ClassNamed(s.Root) != 0 {
		return "a POST ends with a verb that the class has, as in /counter/{key}/incr"
	}
	return "see the routes in the manual"
}

// withParsedQuery returns a handler that parses the request's query and passes it to handle.
func withParsedQuery(handle func(*httpCall, url.Values) error) func(*httpCall) error {
	return func(c *httpCall) error {
		query, err := c.query()
		if err != nil {
			return err
		}
		return handle(c, query)
	}
}
