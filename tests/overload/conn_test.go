//go:build overload

package overload

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// conn is a client with one connection, which it opens again when the server has closed it. It repeats no request.
type conn struct {
	*world
	address string
	socket  net.Conn // nil if there is none
	in      *bufio.Reader
}

// ask sends a request such as "GET /readyz" with the parts of a body, and then reads the response, as simple clients do.
func (c *conn) ask(request string, parts ...[]byte) (resp *http.Response, body []byte, err error) {
	if c.socket == nil {
		err = c.open()
	}
	if err == nil {
		c.send(request, parts)
		resp, err = http.ReadResponse(c.in, nil)
	}
	if err == nil {
		body, err = io.ReadAll(resp.Body)
	}
	if err != nil || resp.Close {
		c.close()
	}
	return resp, body, err
}

// send leaves errors to the read: a server that refuses a body need not take all of it.
func (c *conn) send(request string, parts [][]byte) {
	length := 0
	for _, part := range parts {
		length += len(part)
	}
	head := fmt.Appendf(nil, "%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n", request, c.token, length)
	if length < 1<<10 {
		for _, part := range parts {
			head = append(head, part...)
		}
		parts = nil
	}
	_ = c.socket.SetDeadline(time.Now().Add(time.Minute))
	all := append(net.Buffers{head}, parts...)
	_, _ = all.WriteTo(c.socket)
}

// open waits while as many connections are being opened as a usual load has in all.
func (c *conn) open() error {
	c.opens <- struct{}{}
	defer func() { <-c.opens }()
	dialer := &net.Dialer{Timeout: time.Minute}
	dial := dialer.Dial
	if c.tls != nil {
		dial = (&tls.Dialer{NetDialer: dialer, Config: c.tls}).Dial
	}
	socket, err := dial("tcp", c.address)
	if err == nil {
		c.socket, c.in = socket, bufio.NewReader(socket)
	}
	return err
}

func (c *conn) close() {
	if c.socket != nil {
		_ = c.socket.Close()
		c.socket = nil
	}
}
