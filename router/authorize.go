package router

import (
	"errors"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/trust"
)

// authorize reports whether the client may use path, and writes the error response if not (I16). Regions rely on this
// check, because they see the router's certificate and not the client's token.
func (r *Router) authorize(req *fasthttp.RequestCtx, route *contract.Route, path string) bool {
	head := &req.Request.Header
	if !r.cfg.Trust.TLSEnabled() {
		return true
	}
	defer head.Del("Authorization")
	if r.allowedOrigins.IsPreflight(req) { // a preflight request has no credentials and no effect
		return true
	}
	caller, why := r.cfg.Trust.AuthorizeRequest(trust.Request{
		Conn: httpserver.AcceptedConn(req), Method: string(head.Method()), Path: path, Authorization: head.Peek("Authorization"),
	}, head.RequestURI())
	if why == nil && route.Role(string(head.Method())) != trust.RoleNone && caller.Region != "" {
		why = r.cfg.Trust.RefuseAsForbidden("Use a token: a region's certificate is accepted only by other regions, not by routers.")
	}
	if why == nil {
		if route.Routing == contract.RouterOnly || route.Kind == contract.Batch {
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
	role := f.cfg.Trust.RoleFromContext(f.req)
	if f.route.Kind != contract.Batch || f.readOnly || role >= trust.RoleOperator {
		return true
	}
	body, err := f.decompressedBody() // After other errors the region refuses the body too.
	if errors.Is(err, httpserver.ErrNoMemory) {
		refuse(f.req, refusalForReadError(err))
		return false
	}
	for text, rest := contract.CutLine(body); len(text) > 0; text, rest = contract.CutLine(rest) {
		if op := contract.PeekOperation(text); op != nil && role < op.Role {
			why := f.cfg.Trust.RefuseAsForbidden(contract.CheckRole(role, op.Op).Error())
			refuse(f.req, refusal{why.Status, why.ProblemType, why.Detail})
			return false
		}
	}
	return true
}
