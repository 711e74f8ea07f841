package router

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/region/trust"
)

// response is the result of one attempt at a region. It holds an HTTP response unless the outcome is outcomeNotSent,
// outcomeOlderBuild or outcomeBroken. A body that fits the buffer is read completely before any of it is forwarded.
// Values are pooled.
type answer struct {
	ticket
	upstream *upstream // the region's connection pool that was used: the one for requests or the one for feeds
	outcome  outcome

	request []byte
	resp    fasthttp.Response
	buffer  []byte
	head    []byte        // the filled part of buffer
	conn    *conn         // the connection to the region; nil once it has been released
	pause   time.Duration // how long the region may stall while the body is being forwarded
	pool    *sync.Pool
}

// fetch sends the request f to the region, and reads as much of the response as fits the buffer.
func (a *answer) fetch(f *flight) (err error) {
	if err := a.upstream.carry(len(f.body)); err != nil {
		return err
	}
	defer a.upstream.carried(len(f.body))
	req := &f.req.Request.Header
	if len(f.lastID) > 0 {
		a.request = f.appendResume(a.request[:0], a.ticket)
	} else {
		a.request = append(appendHead(a.request[:0], req, len(f.body), a.ticket), f.body...)
	}
	if a.conn, err = a.upstream.ask(a.request, f.deadline, f.safe || f.once, f); err != nil {
		return err
	}
	a.resp.StreamBody, a.resp.SkipBody = true, req.IsHead()
	a.resp.Header.SetNoDefaultContentType(true)
	err = a.conn.receive(&a.resp)
	for err == nil && len(a.head) < len(a.buffer) && !(f.feed && a.isFeed()) {
		err = a.more()
	}
	if err == io.EOF && a.conn == nil {
		return nil
	}
	return err
}

// readMore appends more of the body to the buffer. At the end of the body it returns io.EOF and releases the
// connection, so that a slow client does not hold it.
func (a *answer) more() error {
	if a.conn == nil {
		return io.EOF
	}
	n, err := 0, io.EOF
	if body := a.resp.BodyStream(); body != nil {
		n, err = body.Read(a.buffer[len(a.head):])
		a.head = a.buffer[:len(a.head)+n]
	}
	if err == io.EOF && a.conn.ended && a.resp.Header.ContentLength() == -1 {
		return io.ErrUnexpectedEOF // the chunked body is truncated, which fasthttp does not report
	}
	if err == io.EOF {
		a.end(true)
	}
	return err
}

// readNextPart extends the deadline and calls readMore. A response that is being forwarded has no overall time limit
// while it makes progress.
func (a *answer) goOn() error {
	if a.conn != nil {
		a.upstream.goOn(a.conn, time.Now().Add(a.pause))
	}
	return a.more()
}

// classify returns the outcome of the response. A 503 without problem details comes from a proxy in front of the
// region, which may have forwarded the request.
func (a *answer) classify() outcome {
	switch a.resp.StatusCode() {
	case http.StatusServiceUnavailable:
		if string(a.resp.Header.ContentType()) != "application/problem+json" {
			return broken
		}
		switch p := readProblem(a.head); p.Name() {
		case "not-ready":
			return notReady
		case "not-caught-up":
			return behind
		case "reserved": // the region is healthy, and every other region would respond the same way
			return answered
		case "rights-away":
			if p.Frozen == p.Left { // no region has a unit to sell
				return answered
			}
			return noRights
		}
		return unavailable
	case http.StatusUnauthorized: // the region rejected this router's certificate; the client is authorized
		return unavailable
	case http.StatusGatewayTimeout:
		return uncertain
	}
	return answered
}

// vector returns the version vector from the response's trailer or header, or nil.
func (a *answer) vector() []byte {
	for name, value := range trailers(&a.resp.Header) {
		if string(name) == versionVector {
			return value
		}
	}
	return a.resp.Header.Peek(versionVector)
}

// release returns the response to its pool. It must be called exactly once, and the response must not be used
// afterwards.
func (a *answer) release() {
	a.end(false)
	a.resp.Reset()
	a.ticket, a.upstream, a.head = ticket{}, nil, nil
	if cap(a.request) > 128<<10 {
		a.request = nil
	}
	a.pool.Put(a)
}

// releaseConn returns the connection to its pool. The connection is reused only if the body was read completely.
func (a *answer) end(whole bool) {
	if a.conn != nil {
		a.upstream.give(a.conn, whole && !a.resp.ConnectionClose())
		a.conn = nil
	}
}

// outcomeOfError returns the outcome of an attempt that failed with err and has no response.
func lost(err error) outcome {
	switch {
	case errors.Is(err, errOlder):
		return older
	case errors.As(err, new(unsent)), trust.Rejected(err):
		return refused
	}
	return broken
}
