package client

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/region/trust"
)

// maxResponseHeaderBytes limits a response's status line and headers, which may include a long version vector.
const maxResponseHeaderBytes = 16 << 10

// conn is one connection, used by one request at a time.
type conn struct {
	net.Conn
	authorizationHeader string // Authorization header; "" without TLS
	reader              *bufio.Reader
	requestBuffer       []byte            // buffer for encoding a request, reused between requests
	response            fasthttp.Response // latest response, reused between requests
	lastServedBy        string            // X-Served-By of the latest response, cached to avoid an allocation
	idleSince           time.Time
}

func dial(credentials trust.CLIAccess, host string, deadline time.Time) (*conn, error) {
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	c, err := credentials.Dial(ctx, "tcp", host)
	if err != nil {
		return nil, err
	}
	if _, secured := c.(*tls.Conn); !secured { // never send the token in plaintext; Dial may fall back to it for a server that has no TLS yet
		credentials.Authorization = ""
	}
	return &conn{Conn: c, authorizationHeader: credentials.Authorization, reader: bufio.NewReaderSize(c, maxResponseHeaderBytes)}, nil
}

// roundTrip sends the request in one write and reads the response. It reports
// whether the connection can carry another request.
func (c *conn) roundTrip(host string, req Request, body *bytes.Buffer, deadline time.Time) (Response, bool, error) {
	if err := c.SetDeadline(deadline); err != nil {
		return Response{}, false, fmt.Errorf("set deadline: %w", err)
	}
	c.requestBuffer = appendRequest(c.requestBuffer[:0], host, c.authorizationHeader, req)
	if _, err := c.Write(c.requestBuffer); err != nil {
		return Response{}, false, fmt.Errorf("write request: %w", err)
	}
	if err := c.response.Read(c.reader); err != nil {
		return Response{}, false, fmt.Errorf("read response: %w", err)
	}
	if body != nil {
		body.Write(c.response.Body())
	}
	if by := c.response.Header.Peek("X-Served-By"); string(by) != c.lastServedBy {
		c.lastServedBy = string(by)
	}
	return Response{
		Status: c.response.StatusCode(), ServedBy: c.lastServedBy,
		RetriedByRouter: c.response.Header.Peek("X-Repeated") != nil, HasRetryAfter: c.response.Header.Peek("Retry-After") != nil,
	}, !c.response.ConnectionClose(), nil
}

func appendRequest(b []byte, host, authorization string, req Request) []byte {
	b = append(append(b, req.Method...), ' ')
	b = append(append(b, req.Path...), " HTTP/1.1\r\nHost: "...)
	b = append(b, host...)
	if authorization != "" {
		b = append(append(b, "\r\nAuthorization: "...), authorization...)
	}
	if req.Method != http.MethodGet {
		b = append(b, "\r\nContent-Type: application/json\r\nContent-Length: "...)
		b = strconv.AppendInt(b, int64(len(req.Body)), 10)
	}
	if req.Ack != "" {
		b = append(append(b, "\r\nX-Ack: "...), req.Ack...)
	}
	if req.MinVector != "" {
		b = append(append(b, "\r\nX-Min-Version-Vector: "...), req.MinVector...)
	}
	if req.IdempotencyKey != "" {
		b = append(append(b, "\r\nIdempotency-Key: "...), req.IdempotencyKey...)
	}
	if req.Expires != "" {
		b = append(append(b, "\r\nX-Expires: "...), req.Expires...)
	}
	if req.IfMatch {
		b = append(b, "\r\nIf-Match: *"...)
	}
	if req.WaitSeconds > 0 {
		b = strconv.AppendInt(append(b, "\r\nPrefer: wait="...), int64(req.WaitSeconds), 10)
	}
	return append(append(b, "\r\n\r\n"...), req.Body...)
}
