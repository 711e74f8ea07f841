package router

import (
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/trust"
)

// admit reports whether the client may use a path, and else answers it (I16). Regions rely on that: they see the router's
// certificate, and not the client's token.
func (r *Router) admit(req *fasthttp.RequestCtx, path string) bool {
	head := &req.Request.Header
	if !r.cfg.Trust.Secures() {
		return true
	}
	defer head.Del("Authorization")
	if r.origins.Preflight(req) { // browsers send no credentials with it, and it has no effect
		return true
	}
	caller, why := api.Admit(r.cfg.Trust, trust.Request{
		Conn: httpserver.Accepted(req), Method: string(head.Method()), Path: path, Authorization: head.Peek("Authorization"),
	}, head.RequestURI())
	if need, _, _ := trust.Needs(string(head.Method()), path); why == nil && need != trust.Nobody && caller.Region != "" {
		why = r.cfg.Trust.Forbid("Use a token: regions ask each other, and no router.")
	}
	if why == nil {
		if strings.HasPrefix(path, "/console") {
			req.SetUserValue(trust.CallerKey{}, caller)
		}
		return true
	}
	if why.Status == http.StatusUnauthorized {
		for _, challenge := range trust.Challenges() {
			req.Response.Header.Add("WWW-Authenticate", challenge)
		}
	}
	r.metrics.served(-1, why.Status, 0)
	refuse(req, refusal{why.Status, why.Name, why.Detail})
	return false
}
