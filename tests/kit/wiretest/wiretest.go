// Package wiretest speaks HTTP over raw TCP connections, for requests that net/http would not send, and for benchmarks
// that must not measure net/http.
package wiretest

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
)

// Conn is a client's connection. Its methods fail the test on an error.
type Conn struct {
	net.Conn
	Responses *bufio.Reader
}

// NewConn wraps an open connection.
func NewConn(conn net.Conn) Conn { return Conn{conn, bufio.NewReader(conn)} }

// Send writes text unchanged.
func (c Conn) Send(t *testing.T, text string) {
	t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		t.Fatal(err)
	}
}

// ReadResponse reads the response to a request with the given method.
func (c Conn) ReadResponse(t *testing.T, method string) (*http.Response, string) {
	t.Helper()
	resp, err := http.ReadResponse(c.Responses, &http.Request{Method: method})
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp, string(body)
}

// WantClosed checks that the server closes the connection without sending more.
func (c Conn) WantClosed(t *testing.T) {
	t.Helper()
	if rest, err := io.ReadAll(c.Responses); err != nil || len(rest) > 0 {
		t.Errorf("got %q, %v, want the end", rest, err)
	}
}

// ServeFixed starts a server that writes response after each read, until the test ends.
func ServeFixed(b testing.TB, response string) (address string) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { ln.Close() })
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				request := make([]byte, 4096)
				for {
					if _, err := conn.Read(request); err != nil {
						return
					}
					if _, err := io.WriteString(conn, response); err != nil {
						return
					}
				}
			}()
		}
	}()
	return ln.Addr().String()
}
