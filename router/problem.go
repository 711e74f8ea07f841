package router

import (
	"encoding/json"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
)

// refusal is an error response that the router itself generates.
type refusal struct {
	status              int
	problemType, detail string
}

// refuse writes the router's own error response as problem details (RFC 9457).
func refuse(req *fasthttp.RequestCtx, r refusal) {
	writeProblem(req, r.status, request.Problem{Status: r.status, Type: "/problems/" + r.problemType, Title: http.StatusText(r.status), Detail: r.detail})
}

// writeProblem writes a problem response with an arbitrary JSON body.
func writeProblem(req *fasthttp.RequestCtx, status int, problem any) {
	writeJSON(req, problem)
	req.SetContentType("application/problem+json")
	req.SetStatusCode(status)
	if status == http.StatusServiceUnavailable {
		req.Response.Header.Set("Retry-After", "1")
	}
	httpserver.LingerIfBodyUnread(req)
}

// parseProblem parses the body of a region's error response. It returns an empty problem if the body is not valid.
func parseProblem(body []byte) *request.Problem {
	var p request.Problem
	if json.Unmarshal(body, &p) != nil {
		return &request.Problem{}
	}
	return &p
}
