package router

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/trust"
)

// response is the result of one attempt at a region: an outcome and, if the region responded, the HTTP response. A body
// that fits the buffer is read completely before it is forwarded. Values are pooled.
type response struct {
	destination
	upstream *upstream // the region's connection pool that was used: the one for requests or the one for feeds
	outcome  attemptOutcome

	rawRequest   []byte
	resp         fasthttp.Response
	buffer       []byte
	bufferedBody []byte        // the filled part of buffer
	conn         *conn         // the connection to the region; nil once it has been released
	idleTimeout  time.Duration // how long the region may stall while the body is being forwarded
	lastPartAt   time.Time     // when the router began to wait for the next part of the body
	pool         *sync.Pool
}

// fetch sends the client's request to the region, and reads as much of the response as fits the buffer.
func (a *response) fetch(f *proxyRequest) (err error) {
	if err := a.upstream.acquireBytes(len(f.body)); err != nil {
		return err
	}
	defer a.upstream.releaseBytes(len(f.body))
	req := &f.req.Request.Header
	if len(f.lastEventID) > 0 {
		a.rawRequest = f.appendResumeRequest(a.rawRequest[:0], a.destination)
	} else {
		a.rawRequest = append(appendRequestHeaders(a.rawRequest[:0], req, len(f.body), a.destination), f.body...)
	}
	if a.conn, err = a.upstream.sendRequest(a.rawRequest, f.attemptDeadline(), f.readOnly || f.commitsAtMostOnce, f); err != nil {
		return err
	}
	a.resp.StreamBody, a.resp.SkipBody = true, req.IsHead()
	a.resp.Header.SetNoDefaultContentType(true)
	err = a.conn.receive(&a.resp)
	for err == nil && len(a.bufferedBody) < len(a.buffer) && !(f.isChangeFeed && a.isFeed()) {
		err = a.readMore()
	}
	if err == io.EOF && a.conn == nil {
		return nil
	}
	return err
}

// readMore appends more of the body to the buffer. At the end of the body it returns io.EOF and releases the
// connection, so that a slow client does not hold it.
func (a *response) readMore() error {
	if a.conn == nil {
		return io.EOF
	}
	n, err := 0, io.EOF
	if body := a.resp.BodyStream(); body != nil {
		n, err = body.Read(a.buffer[len(a.bufferedBody):])
		a.bufferedBody = a.buffer[:len(a.bufferedBody)+n]
	}
	if err == io.EOF {
		a.releaseConn(true)
	}
	return err
}

// readNextPart extends the deadline and calls readMore. A response that is being forwarded has no overall time limit
// while it makes progress.
func (a *response) readNextPart() error {
	if a.conn != nil {
		a.lastPartAt = time.Now()
		a.upstream.extendDeadline(a.conn, a.lastPartAt.Add(a.idleTimeout))
	}
	return a.readMore()
}

// maxBatchPause limits the time between two chunks of a batch's results: the wait for a turn, and then the commits.
const maxBatchPause = 2 * contract.MaxWaitOfBegunBatch

// renewBatchDeadline gives the next chunk of a batch another idleTimeout, if the region responds to health checks. A busy
// region slows its batches on purpose.
func (a *response) renewBatchDeadline() (renewed bool) {
	return time.Since(a.lastPartAt) < maxBatchPause && !a.upstream.isUnresponsive.Load() && a.upstream.extendDeadline(a.conn, time.Now().Add(a.idleTimeout))
}

// classify returns the outcome of the attempt from the HTTP response. A 503 without a problem+json body counts as a
// broken connection: it comes from an intermediate proxy, so the request may have reached the region.
func (a *response) classify() attemptOutcome {
	switch a.resp.StatusCode() {
	case http.StatusServiceUnavailable:
		if string(a.resp.Header.ContentType()) != "application/problem+json" {
			return outcomeConnBroken
		}
		switch p := parseProblem(a.bufferedBody); p.Name() {
		case "not-ready":
			return outcomeNotReady
		case "not-caught-up":
			return outcomeNotCaughtUp
		case "index-building":
			return outcomeIndexBuilding
		case "reserved": // another batch has reserved the unique name, so every region would respond the same way
			return outcomeFinal
		case "rights-away":
			if p.Frozen == p.Left { // all remaining stock is withheld from sale, so no other region could sell it
				return outcomeFinal
			}
			return outcomeEscrowUnavailable
		}
		return outcomeUnavailable
	case http.StatusUnauthorized: // the region rejected the router's certificate, which is not the client's fault
		return outcomeUnavailable
	case http.StatusGatewayTimeout:
		return outcomeGatewayTimeout
	}
	return outcomeFinal
}

// versionVector returns the version vector from the response's trailer or header, or nil.
func (a *response) versionVector() []byte {
	for name, value := range trailers(&a.resp.Header) {
		if string(name) == versionVectorHeader {
			return value
		}
	}
	return a.resp.Header.Peek(versionVectorHeader)
}

// release returns the response to its pool. It must be called exactly once, and the response must not be used
// afterwards.
func (a *response) release() {
	a.releaseConn(false)
	a.resp.Reset()
	a.destination, a.upstream, a.bufferedBody = destination{}, nil, nil
	if cap(a.rawRequest) > 128<<10 {
		a.rawRequest = nil
	}
	a.pool.Put(a)
}

// releaseConn returns the connection to its pool. The connection is reused only if the body was read completely.
func (a *response) releaseConn(bodyFullyRead bool) {
	if a.conn != nil {
		a.conn.onTimeout = nil
		a.upstream.releaseConn(a.conn, bodyFullyRead && !a.resp.ConnectionClose())
		a.conn = nil
	}
}

// outcomeOfError returns the outcome of an attempt that failed with err and has no response.
func outcomeOfError(err error) attemptOutcome {
	switch {
	case errors.Is(err, errRegionBuildTooOld):
		return outcomeOlderBuild
	case errors.As(err, new(notSentError)), trust.IsCertRejected(err):
		return outcomeNotSent
	}
	return outcomeConnBroken
}
