package router

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

const (
	maxBodyBytes  = data.MaxTextEditBytes // the largest body of any single write, which is a text edit
	maxBatchBytes = contract.MaxBatchBytes
)

// readBody buffers the whole request body, so that the request can be retried and a slow client does not tie up a
// connection to a region.
func readBody(req *fasthttp.RequestCtx, route *contract.Route) ([]byte, *refusal) {
	limit, regionLimit := maxBodyBytes, route.Operation.MaxBytes()
	if route.HasLines() {
		limit, regionLimit = maxBatchBytes, maxBatchBytes
	}
	body, err := httpserver.ReadBody(req, nil, limit)
	if err == nil {
		return body, nil
	}
	// Under overload, the TLS handshake of a new connection would cost more than discarding the body.
	if httpserver.BodyUnread(req) && !errors.Is(err, httpserver.ErrBodyQueueTimeout) {
		req.SetConnectionClose()
	}
	r := refusalForReadError(err)
	if errors.Is(err, httpserver.ErrTooLarge) {
		r = refusal{413, "too-large", fmt.Sprintf("Send at most %d bytes here; many writes in one POST /batch may have %d.", regionLimit, maxBatchBytes)}
	}
	return nil, &r
}

// refusalForReadError returns the error response for a request that could not be read completely.
func refusalForReadError(err error) refusal {
	switch {
	case errors.As(err, new(*fasthttp.ErrSmallBuffer)):
		return refusal{431, "head-too-large", fmt.Sprintf("Send at most %d bytes of request line and headers.", httpserver.MaxHeaderBytes)}
	case errors.Is(err, httpserver.ErrTooManyConns):
		return refusal{503, "busy", "Nothing was done: the router has too many connections. Try again in a second, or another router."}
	case errors.Is(err, httpserver.ErrBodyQueueTimeout):
		return refusal{503, "busy", "No region was asked: the router receives more data than it can read. Try again in a second, or another router."}
	case errors.Is(err, httpserver.ErrNoMemory):
		return refusal{503, "busy", "No region was asked: the requests of others fill the router's memory. Repeat it after Retry-After seconds."}
	case errors.Is(err, os.ErrDeadlineExceeded):
		return refusal{408, "too-slow", "The client sent too little for too long. Send the request again, without pauses and at 1 KiB/s at least."}
	}
	return refusal{400, "malformed", fmt.Sprintf("Send a whole HTTP/1.1 request: %.200v.", err)}
}

// anyBodyLineMatches reports whether matches returns true for some line of the body. It also returns true if the body cannot be
// decompressed.
func (f *proxyRequest) anyBodyLineMatches(matches func(text []byte) bool) bool {
	body, err := f.decompressedBody()
	if err != nil {
		return true
	}
	for text, rest := contract.CutLine(body); len(text) > 0; text, rest = contract.CutLine(rest) {
		if matches(text) {
			return true
		}
	}
	return false
}

func (f *proxyRequest) isCompressed() bool {
	encoding := string(f.req.Request.Header.ContentEncoding())
	return encoding != "" && !strings.EqualFold(encoding, "identity")
}

// decompressedBody returns the body as a region parses it.
func (f *proxyRequest) decompressedBody() (body []byte, err error) {
	body = f.body
	if f.isCompressed() {
		body, err = httpserver.Gunzip(f.req, nil, f.body, maxBatchBytes)
	}
	return bytes.TrimPrefix(body, []byte(contract.ByteOrderMark)), err
}

// parseBatchLine returns a line of a batch, which is empty if the line is malformed.
func parseBatchLine(text []byte) *contract.Line {
	line, _ := contract.ParseLine(new([]byte), text)
	return &line
}
