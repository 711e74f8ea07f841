package api

import (
	"errors"
	"net/url"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// endpoint is a route with its handler and metrics.
type endpoint struct {
	*contract.Route
	handler                func(*httpCall) error
	latency                prometheus.Observer // nil if the route is not timed
	responsesByStatusClass [5]prometheus.Counter
}

// handlers returns the handlers of the routes that are not plain reads, lists or writes of records.
func (a *API) handlers() map[string]func(*httpCall) error {
	return map[string]func(*httpCall) error{
		"POST /read":                   (*httpCall).serveBulkRead,
		"GET /index/{name}":            (*httpCall).queryIndex,
		"GET /changes":                 (*httpCall).getChanges,
		"GET /ticket":                  (*httpCall).getFeedTicket,
		"POST /batch":                  (*httpCall).postBatch,
		"GET /digest":                  withParsedQuery((*httpCall).getDigest),
		"GET /ledger":                  (*httpCall).getLedger,
		"GET /conflicts":               withParsedQuery((*httpCall).getConflicts),
		"POST /conflicts/{id}/restore": (*httpCall).restoreConflict,
		"POST /erasures":               (*httpCall).startErasure,
		"POST /erasures/preview":       (*httpCall).previewErasure,
		"GET /erasures":                (*httpCall).listErasures,
		"GET /erasures/{id}":           (*httpCall).getErasure,
		"POST /release/{key}":          (*httpCall).releaseFrozenStock,
		"POST /freeze":                 (*httpCall).freezeEscrowAccount,
		"POST /drain":                  (*httpCall).setDrained,
		"DELETE /drain":                (*httpCall).setDrained,
		"GET /log/{region}":            withParsedQuery((*httpCall).getLog),
		"GET /snapshot":                withParsedQuery((*httpCall).getSnapshot),
		"POST /claim":                  (*httpCall).claimHandles,
		"POST /reserve":                (*httpCall).reserveHandles,
		"POST /settle":                 (*httpCall).settleReservation,
		"POST /give":                   (*httpCall).transferStock,
		"GET /status":                  (*httpCall).getStatus,
		"GET /world":                   (*httpCall).getWorld,
		"GET /healthz":                 (*httpCall).getHealth,
		"GET /readyz":                  (*httpCall).getReadiness,
		"GET /metrics":                 a.metricsHandler(),
		"GET /openapi.json":            (*httpCall).getOpenAPIDocument,
		"GET /handle/{name}":           withParsedQuery((*httpCall).getHandle),
		"PUT /handle/{name}":           (*httpCall).putHandle,
		"DELETE /handle/{name}":        withParsedQuery((*httpCall).deleteHandle),
	}
}

func (a *API) buildEndpoints() map[*contract.Route]*endpoint {
	endpoints, handlers := map[*contract.Route]*endpoint{}, a.handlers()
	ofRecords := map[contract.Kind]func(*httpCall) error{contract.Read: (*httpCall).getRecord, contract.List: (*httpCall).listRecords, contract.Write: (*httpCall).writeRecord}
	for r := range contract.Routes() {
		handler := handlers[r.Method+" "+r.Pattern]
		if handler == nil && r.Class != 0 {
			handler = ofRecords[r.Kind]
		}
		if s := recordpath.Parse(r.Method, r.Pattern); handler != nil {
			endpoints[r] = &endpoint{r, handler, a.metrics.latencyHistogramFor(s.Root, r.Kind), a.metrics.responseCounters(strings.TrimSuffix(s.Root+"."+s.Verb, "."))}
		}
	}
	return endpoints
}

// allowHeader lists the methods of a path pattern.
func allowHeader(pattern string) string {
	var methods []string
	for r := range contract.Routes() {
		if r.Pattern == pattern {
			methods = append(methods, strings.Replace(r.Method, "GET", "GET, HEAD", 1))
		}
	}
	return strings.Join(methods, ", ")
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

// serve authorizes, routes and executes the request. CORS preflights skip authorization, because browsers send them
// without credentials.
func (c *httpCall) serve() error {
	var path string
	c.uri, path = httpserver.ParseRequestTarget(string(c.req.Request.Header.RequestURI()))
	if c.origins.IsPreflight(c.req) {
		_ = c.matchRoute(string(c.req.Request.Header.Peek("Access-Control-Request-Method")), path) // Called only to set the Allow header.
		httpserver.AllowPreflight(c.req)
		return nil
	}
	if err := c.authorize(path); err != nil {
		return err
	}
	err := c.matchRoute(c.method(), path)
	c.beginTrace()
	if err == nil && len(c.uri) > len(path) {
		err = c.route.CheckQuery(c.uri, c.route.Kind >= contract.Batch)
	}
	if err != nil {
		return err
	}
	return c.checkPreconditionsAndExecute()
}

func (c *httpCall) matchRoute(method, path string) (err error) {
	route, s := contract.Match(method, path)
	found := c.api.endpoints[route]
	if found == nil {
		return problemNoRoute.withDetail("No route %s %.100q: %s.", c.method(), path, noRouteHint(s.Route))
	}
	if c.route = found; !route.Allows(c.method()) {
		allowed := allowHeader(route.Pattern)
		c.req.Response.Header.Set("Allow", allowed)
		return problemWrongMethod.withDetail("Use %s here, not %.20q.", allowed, c.method())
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
	if route.Keys == contract.InPath { // The body of a pinned record must not even be read.
		return c.api.service.CheckRecord(region.Ref{Class: route.Class, Key: c.key})
	}
	return contract.CheckKey(c.key)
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
		query, err := contract.ParseQuery(c.rawQuery())
		if err != nil {
			return err
		}
		return handle(c, query)
	}
}
