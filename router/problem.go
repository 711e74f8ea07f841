package router

import (
	"encoding/json"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
)

// refusal is why the router itself does not do what a request asks for.
type refusal struct {
	status       int
	name, detail string
}

// refuse answers with a problem (RFC 9457).
func refuse(req *fasthttp.RequestCtx, r refusal) {
	refuseWith(req, r.status, request.Problem{Status: r.status, Type: "/problems/" + r.name, Title: http.StatusText(r.status), Detail: r.detail})
}

// refuseWith is refuse for a problem with more members.
func refuseWith(req *fasthttp.RequestCtx, status int, problem any) {
	writeJSON(req, problem)
	req.SetContentType("application/problem+json")
	req.SetStatusCode(status)
	if status == http.StatusServiceUnavailable {
		req.Response.Header.Set("Retry-After", "1")
	}
	httpserver.Refused(req)
}

// readProblem reads the answer of a region. It is empty if that is no problem.
func readProblem(body []byte) *request.Problem {
	var p request.Problem
	if json.Unmarshal(body, &p) != nil {
		return &request.Problem{}
	}
	return &p
}
