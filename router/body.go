package router

import (
	"errors"
	"fmt"
	"os"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/recordpath"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
)

const (
	maxBodyBytes  = data.MaxTextEditBytes // the largest body of any single write, which is a text edit
	maxBatchBytes = 8 << 20
)

// readBody buffers the whole request body, so that the request can be retried and a slow client does not tie up a
// connection to a region.
func readBody(req *fasthttp.RequestCtx, limit int) ([]byte, *refusal) {
	body, err := httpserver.ReadBody(req, nil, limit)
	if err == nil {
		return body, nil
	}
	if httpserver.BodyUnread(req) {
		req.SetConnectionClose()
	}
	r := refusalForReadError(err)
	if errors.Is(err, httpserver.ErrTooLarge) {
		r = refusal{413, "too-large", fmt.Sprintf("Send at most %d bytes here; many writes in one POST /batch may have %d.", routeLimit(req, limit), maxBatchBytes)}
	}
	return nil, &r
}

// routeLimit returns the size of the largest body that both the router, with the given limit, and a region accept.
func routeLimit(req *fasthttp.RequestCtx, limit int) int {
	if limit == maxBatchBytes {
		return limit
	}
	path := recordpath.Parse(string(req.Method()), string(req.URI().PathOriginal()))
	return api.BodyLimit(path.Root == "text" && path.Verb == "splice")
}

// refusalForReadError returns the error response for a request that could not be read completely.
func refusalForReadError(err error) refusal {
	switch {
	case errors.As(err, new(*fasthttp.ErrSmallBuffer)):
		return refusal{431, "head-too-large", fmt.Sprintf("Send at most %d bytes of request line and headers.", httpserver.MaxHeaderBytes)}
	case errors.Is(err, httpserver.ErrTooManyConns):
		return refusal{503, "busy", "Nothing was done: the router has too many connections. Try again in a second, or another router."}
	case errors.Is(err, httpserver.ErrNoMemory):
		return refusal{503, "busy", "No region was asked: the requests of others fill the router's memory. Repeat it after Retry-After seconds."}
	case errors.Is(err, os.ErrDeadlineExceeded):
		return refusal{408, "too-slow", "The client sent too little for too long. Send the request again, without pauses and at 1 KiB/s at least."}
	}
	return refusal{400, "malformed", fmt.Sprintf("Send a whole HTTP/1.1 request: %.200v.", err)}
}
