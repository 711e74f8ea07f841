package httpserver

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/valyala/fasthttp"
)

// AllowedOrigins lists the web origins that may make cross-origin (CORS) requests, each spelled as in a browser's Origin
// header.
type AllowedOrigins []string

const (
	// corsExposedHeaders are the response headers that a cross-origin page may read.
	corsExposedHeaders = "X-Version-Vector, X-Served-By, X-Routed-By, Idempotency-Replayed, Preference-Applied, Retry-After, X-Expires, X-Format, X-Repeated, X-Pinned-To, ETag, X-Changed"
	// corsAllowedHeaders are the request headers that a cross-origin page may send.
	corsAllowedHeaders = "Authorization, Content-Type, Content-Encoding, Prefer, X-Min-Version-Vector, X-Ack, Idempotency-Key, X-Only-Region, X-Expires, If-Match, If-None-Match, Last-Event-ID, traceparent, tracestate"
	// corsMaxAge is the number of seconds for which a browser may cache a preflight response. It is Chromium's maximum.
	corsMaxAge = "7200"
)

// Check returns an error for a state-changing browser request from an origin that is not allowed. It applies the rules
// of http.CrossOriginProtection.
func (o AllowedOrigins) Check(req *fasthttp.RequestCtx) error {
	head := &req.Request.Header
	site, origin := head.Peek("Sec-Fetch-Site"), head.Peek("Origin")
	if site == nil && origin == nil || o.has(origin) {
		return nil // the client is not a browser, or its origin is allowed
	}
	return new(http.CrossOriginProtection).Check(&http.Request{
		Method: string(head.Method()), URL: &url.URL{Path: "/"}, Host: string(head.Host()),
		Header: http.Header{"Sec-Fetch-Site": {string(site)}, "Origin": {string(origin)}},
	})
}

func (o AllowedOrigins) has(origin []byte) bool { return slices.Contains(o, string(origin)) }

// SetCORSHeaders lets the web page that sent req read the response, if the page's origin is allowed.
func (o AllowedOrigins) SetCORSHeaders(req *fasthttp.RequestCtx) {
	if len(o) == 0 {
		return
	}
	origin, head := req.Request.Header.Peek("Origin"), &req.Response.Header
	if !o.has(origin) {
		return
	}
	head.SetBytesV("Access-Control-Allow-Origin", origin)
	head.Set("Access-Control-Expose-Headers", corsExposedHeaders)
	if !slices.ContainsFunc(head.PeekAll("Vary"), func(v []byte) bool { return string(v) == "Origin" }) {
		head.Add("Vary", "Origin")
	}
}

// IsPreflight reports whether req is a CORS preflight request from an allowed origin.
func (o AllowedOrigins) IsPreflight(req *fasthttp.RequestCtx) bool {
	head := &req.Request.Header
	return req.IsOptions() && o.has(head.Peek("Origin")) && head.Peek("Access-Control-Request-Method") != nil
}

// AllowPreflight approves a CORS preflight request for the methods in the response's Allow header. Without that header
// it approves any method, so that the web page can see the real request's error.
func AllowPreflight(req *fasthttp.RequestCtx) {
	head := &req.Response.Header
	methods := cmp.Or(string(head.Peek("Allow")), string(req.Request.Header.Peek("Access-Control-Request-Method")))
	head.Set("Access-Control-Allow-Methods", methods)
	head.Set("Access-Control-Allow-Headers", corsAllowedHeaders)
	head.Set("Access-Control-Max-Age", corsMaxAge)
	head.Del("Retry-After")
	head.SetContentType("")
	req.Response.ResetBody()
	req.SetStatusCode(http.StatusNoContent)
}
