package router

import (
	"bytes"
	"errors"
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/trust"
)

// authorize reports whether the client may use path, and writes the error response if not (I16). Regions rely on this
// check, because they see the router's certificate and not the client's token.
func (r *Router) authorize(req *fasthttp.RequestCtx, path string) bool {
	head := &req.Request.Header
	if !r.cfg.Trust.TLSEnabled() {
		return true
	}
	defer head.Del("Authorization")
	if r.allowedOrigins.IsPreflight(req) { // a preflight request has no credentials and no effect
		return true
	}
	caller, why := api.AuthorizeRequest(r.cfg.Trust, trust.Request{
		Conn: httpserver.AcceptedConn(req), Method: string(head.Method()), Path: path, Authorization: head.Peek("Authorization"),
	}, head.RequestURI())
	if need, _, _ := trust.RequiredRole(string(head.Method()), path); why == nil && need != trust.RoleNone && caller.Region != "" {
		why = r.cfg.Trust.RefuseAsForbidden("Use a token: a region's certificate is accepted only by other regions, not by routers.")
	}
	if why == nil {
		if strings.HasPrefix(path, "/console") || strings.HasPrefix(path, "/batch") {
			req.SetUserValue(trust.CallerContextKey{}, caller)
		}
		return true
	}
	if why.Status == http.StatusUnauthorized {
		for _, challenge := range trust.AuthChallenges() {
			req.Response.Header.Add("WWW-Authenticate", challenge)
		}
	}
	r.metrics.observeResponse(-1, why.Status, 0)
	refuse(req, refusal{why.Status, why.ProblemType, why.Detail})
	return false
}

// authorizeLines is like authorize for the lines of a batch, some of which only operators may send.
func (f *proxyRequest) authorizeLines() bool {
	if !strings.HasPrefix(f.path, "/batch") || f.cfg.Trust.RoleFromContext(f.req) >= trust.RoleOperator {
		return true
	}
	body, err := f.decompressedBody() // After other errors the region refuses the body too.
	if errors.Is(err, httpserver.ErrNoMemory) {
		refuse(f.req, refusalForReadError(err))
		return false
	}
	if !bytes.Contains(body, []byte(`.set"`)) || !f.anyBodyLineMatches(api.IsSetLine) {
		return true
	}
	why := f.cfg.Trust.RefuseAsForbidden(api.SetNeedsOperator)
	refuse(f.req, refusal{why.Status, why.ProblemType, why.Detail})
	return false
}
