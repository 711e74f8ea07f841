package client

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/trust"
)

// ErrNotSent marks a request that never left: no connection could be made.
var ErrNotSent = errors.New("not sent")

// Request is one HTTP request.
type Request = request.Request

// Answer is what the server said.
type Answer struct {
	Status   int
	ServedBy string // the X-Served-By header: which region it was
	Repeated bool   // a router has sent the request before, and that attempt may stand
}

// Client talks to one host over as many connections as there are requests in
// flight; with TLS it opens them by turns. It is safe for concurrent use.
type Client struct {
	host    string
	tool    trust.Tool
	timeout time.Duration

	handshakes chan struct{} // has a value during a turn; nil without TLS
	freed      chan *conn    // to requests that wait for a handshake

	mu            sync.Mutex
	idle          []*conn       // the latest used last, and used first
	last, fastest time.Duration // of the handshakes
}

// New returns a client for a base URL such as http://127.0.0.1:8081. A request,
// with making its connection, takes at most the timeout.
func New(base string, timeout time.Duration) (*Client, error) {
	return NewWith(base, timeout, trust.Tool{})
}

// NewWith is New with the credentials that an https URL is reached by. Without a Dial the system's authorities are trusted.
func NewWith(base string, timeout time.Duration, tool trust.Tool) (*Client, error) {
	u, err := url.Parse(base)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || (u.Path != "" && u.Path != "/") {
		return nil, fmt.Errorf("target %q: want a base URL such as http://127.0.0.1:8081", base)
	}
	port, handshakes := "443", make(chan struct{}, 1)
	if u.Scheme == "http" {
		port, handshakes, tool = "80", nil, trust.Tool{Dial: new(net.Dialer).DialContext}
	} else if tool.Dial == nil {
		tool.Dial = new(tls.Dialer).DialContext
	}
	host := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	return &Client{host: host, tool: tool, timeout: timeout, handshakes: handshakes, freed: make(chan *conn)}, nil
}

// Do sends a request and waits for the answer. It copies the answer's body to
// body, unless that is nil. It takes no context: a request in flight when a run
// ends is waited for, because its outcome counts.
func (c *Client) Do(req Request, body *bytes.Buffer) (Answer, error) {
	deadline := time.Now().Add(c.timeout)
	conn, err := c.take(deadline)
	if err != nil {
		return Answer{}, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	answer, keep, err := conn.roundTrip(c.host, req, body, deadline)
	if err != nil {
		conn.Close()
		c.Close()
		return Answer{}, fmt.Errorf("%s %s: %w", req.Method, req.Path, err)
	}
	if keep {
		c.put(conn)
	} else {
		conn.Close()
	}
	return answer, nil
}

// Ask sends a request, and reads the answer that any class gives: a *request.Problem if it is none.
func (c *Client) Ask(r Request) (request.Answer, error) {
	var body bytes.Buffer
	answer, err := c.Do(r, &body)
	if err != nil {
		return request.Answer{}, err
	}
	return r.Parse(answer.Status, body.Bytes())
}

// Get reads a page that is JSON, such as /status.
func (c *Client) Get(path string, into any) error {
	var body bytes.Buffer
	page := Request{Method: http.MethodGet, Path: path}
	answer, err := c.Do(page, &body)
	if err != nil && !errors.Is(err, ErrNotSent) { // the server was restarted, and idle connections ended with it
		body.Reset()
		answer, err = c.Do(page, &body)
	}
	if err != nil {
		return err
	}
	if answer.Status != http.StatusOK {
		return fmt.Errorf("GET %s is answered %d: %.200s", path, answer.Status, bytes.TrimSpace(body.Bytes()))
	}
	if err := json.Unmarshal(body.Bytes(), into); err != nil {
		return fmt.Errorf("read the answer to GET %s: %w", path, err)
	}
	return nil
}

// Close closes the idle connections. The client stays usable.
func (c *Client) Close() {
	c.mu.Lock()
	idle := c.idle
	c.idle = nil
	c.mu.Unlock()
	for _, conn := range idle {
		conn.Close()
	}
}
