package api

import (
	"net/http"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/trust"
)

// authorize authenticates the caller, and returns an error unless the caller's role permits the request (I16).
func (c *httpCall) authorize(path string) error {
	head := &c.req.Request.Header
	caller, refusal := c.api.cfg.Trust.AuthorizeRequest(trust.Request{
		Conn: httpserver.AcceptedConn(c.req), Method: c.method(), Path: path, Authorization: head.Peek("Authorization"),
	}, head.RequestURI())
	if trust.ShouldClose(httpserver.AcceptedConn(c.req)) {
		c.req.SetConnectionClose()
	}
	if c.caller = caller; refusal != nil {
		return c.authProblem(refusal)
	}
	return nil
}

func (c *httpCall) authProblem(r *trust.Refusal) error {
	if r.Status == http.StatusForbidden {
		return problemForbidden.withDetail("%s", r.Detail)
	}
	for _, challenge := range trust.AuthChallenges() {
		c.req.Response.Header.Add("WWW-Authenticate", challenge)
	}
	return problemUnauthorized.withDetail("%s", r.Detail)
}

// isForwarded reports whether another region forwarded the request. The forwarding header is ignored unless the caller
// is authenticated as that region.
func (c *httpCall) isForwarded() bool {
	by := c.req.Request.Header.Peek(handles.ForwardedHeader)
	return by != nil && c.caller.MayActAs(string(by))
}
