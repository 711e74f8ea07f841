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

// answer is the result of one attempt: an outcome, and a response unless it is refused, older or broken. A
// response that fits the buffer is read whole before any of it is passed on. Answers are reused.
type answer struct {
	ticket
	upstream *upstream // of the ticket's region: that for requests, or that for feeds
	outcome  outcome

	request []byte
	resp    fasthttp.Response
	buffer  []byte
	head    []byte        // the part of the buffer that has been read
	conn    *conn         // nil once the region's part is over
	pause   time.Duration // the longest one of the region, once a client gets the answer
	pool    *sync.Pool
}

// fetch sends the request of f, and reads the answer as far as it fits the buffer.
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

// more reads on. At the end of the answer it returns io.EOF, and the connection to the pool: a slow
// client must not hold it.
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
		return io.ErrUnexpectedEOF // a chunk is missing, which fasthttp does not tell
	}
	if err == io.EOF {
		a.end(true)
	}
	return err
}

// goOn is more for an answer that a client gets: it may take as long as it goes on.
func (a *answer) goOn() error {
	if a.conn != nil {
		a.upstream.goOn(a.conn, time.Now().Add(a.pause))
	}
	return a.more()
}

// classify names the outcome of a response. A 503 without a problem comes from a proxy before the
// region, which may have passed the request on.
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
		case "reserved": // the region is healthy, and each other one would say the same
			return answered
		case "rights-away":
			if p.Frozen == p.Left { // no region has a piece to sell
				return answered
			}
			return noRights
		}
		return unavailable
	case http.StatusUnauthorized: // it is about this router, whose client was admitted
		return unavailable
	case http.StatusGatewayTimeout:
		return uncertain
	}
	return answered
}

// vector is the version vector of the answer, or nil.
func (a *answer) vector() []byte {
	for name, value := range trailers(&a.resp.Header) {
		if string(name) == versionVector {
			return value
		}
	}
	return a.resp.Header.Peek(versionVector)
}

// release must be called once for every answer. Nothing of it may be used afterwards.
func (a *answer) release() {
	a.end(false)
	a.resp.Reset()
	a.ticket, a.upstream, a.head = ticket{}, nil, nil
	if cap(a.request) > 128<<10 {
		a.request = nil
	}
	a.pool.Put(a)
}

// end returns the connection.
func (a *answer) end(whole bool) {
	if a.conn != nil {
		a.upstream.give(a.conn, whole && !a.resp.ConnectionClose())
		a.conn = nil
	}
}

// lost names the outcome of an attempt without a response.
func lost(err error) outcome {
	switch {
	case errors.Is(err, errOlder):
		return older
	case errors.As(err, new(unsent)), trust.Rejected(err):
		return refused
	}
	return broken
}
