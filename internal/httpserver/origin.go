package httpserver

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/valyala/fasthttp"
)

// Origins are the sites whose pages may do what those of the server's own host may, each as a browser
// writes it in the header Origin.
type Origins []string

const (
	// exposed are the headers of answers that a page may read.
	exposed = "X-Version-Vector, X-Served-By, X-Routed-By, Idempotency-Replayed, Preference-Applied, Retry-After, X-Expires, X-Format, X-Repeated, X-Pinned-To"
	// accepted are the headers that a page may send.
	accepted = "Authorization, Content-Type, Content-Encoding, Prefer, X-Min-Version-Vector, X-Ack, Idempotency-Key, X-Only-Region, X-Expires, If-Match, Last-Event-ID, traceparent, tracestate"
	// remembered is for how many seconds a browser need not ask again. Chromium takes no more.
	remembered = "7200"
)

// Check returns an error for a request by a page of another site that could change something. It
// judges as net/http does.
func (o Origins) Check(req *fasthttp.RequestCtx) error {
	head := &req.Request.Header
	site, origin := head.Peek("Sec-Fetch-Site"), head.Peek("Origin")
	if site == nil && origin == nil || o.has(origin) {
		return nil // no browser, or a page that may
	}
	return new(http.CrossOriginProtection).Check(&http.Request{
		Method: string(head.Method()), URL: &url.URL{Path: "/"}, Host: string(head.Host()),
		Header: http.Header{"Sec-Fetch-Site": {string(site)}, "Origin": {string(origin)}},
	})
}

func (o Origins) has(origin []byte) bool { return slices.Contains(o, string(origin)) }

// Share lets the page that has sent req read the answer, if it is of one of these origins.
func (o Origins) Share(req *fasthttp.RequestCtx) {
	if len(o) == 0 {
		return
	}
	origin, head := req.Request.Header.Peek("Origin"), &req.Response.Header
	if !o.has(origin) {
		return
	}
	head.SetBytesV("Access-Control-Allow-Origin", origin)
	head.Set("Access-Control-Expose-Headers", exposed)
	if !slices.ContainsFunc(head.PeekAll("Vary"), func(v []byte) bool { return string(v) == "Origin" }) {
		head.Add("Vary", "Origin")
	}
}

// Preflight reports whether a browser asks by req what such a page may send.
func (o Origins) Preflight(req *fasthttp.RequestCtx) bool {
	head := &req.Request.Header
	return req.IsOptions() && o.has(head.Peek("Origin")) && head.Peek("Access-Control-Request-Method") != nil
}

// Permit replaces the answer to a preflight. The page may use the methods in the header Allow of the answer so far.
// Without that header it may use the method that it asks for: it can then read why its request fails.
func Permit(req *fasthttp.RequestCtx) {
	head := &req.Response.Header
	methods := cmp.Or(string(head.Peek("Allow")), string(req.Request.Header.Peek("Access-Control-Request-Method")))
	head.Set("Access-Control-Allow-Methods", methods)
	head.Set("Access-Control-Allow-Headers", accepted)
	head.Set("Access-Control-Max-Age", remembered)
	head.Del("Retry-After")
	head.SetContentType("")
	req.Response.ResetBody()
	req.SetStatusCode(http.StatusNoContent)
}
