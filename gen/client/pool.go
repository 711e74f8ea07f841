package client

import (
	"cmp"
	"net/http"
	"os"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	// idleLimit is how long a connection may be idle and still be reused. After that the server may be about to close
	// it.
	idleLimit = 15 * time.Second
	// Bounds on the interval between the starts of TLS handshakes. A handshake costs as much CPU as dozens of requests.
	// Without a limit, one slow commit would trigger hundreds of handshakes, which would slow the next commits.
	minHandshakeGap, maxHandshakeGap = 5 * time.Millisecond, 100 * time.Millisecond
)

// Preconnect opens n connections in advance if the client uses TLS. It stops silently at the deadline or the first
// error.
func (c *Client) Preconnect(n int, deadline time.Time) {
	for ; c.handshakes != nil && n > 0; n-- {
		conn, err := dial(c.credentials, c.host, deadline)
		if err != nil {
			return
		}
		// Send a health check to keep the connection open: a server soon closes a connection that has carried no
		// request.
		if _, keep, _ := conn.roundTrip(c.host, Request{Method: http.MethodGet, Path: request.HealthPath}, nil, deadline); !keep {
			conn.Close()
			return
		}
		c.release(conn)
	}
}

// acquire returns an idle connection or dials a new one. While it waits for permission to start a handshake, it accepts
// any connection that is released.
func (c *Client) acquire(deadline time.Time) (*conn, error) {
	for {
		switch conn := c.popIdle(); {
		case conn != nil && time.Since(conn.idleSince) < idleLimit:
			return conn, nil
		case conn != nil:
			conn.Close()
			continue
		case c.handshakes == nil:
			return dial(c.credentials, c.host, deadline)
		}
		select {
		case c.handshakes <- struct{}{}:
			return c.dialThrottled(deadline)
		case conn := <-c.freed:
			return conn, nil
		case <-time.After(time.Until(deadline)):
			return nil, os.ErrDeadlineExceeded
		}
	}
}

// dialThrottled dials a TLS connection, and permits the next handshake after a delay. The delay grows with how much
// slower the latest handshake was than the fastest one, because that slowdown indicates CPU contention.
func (c *Client) dialThrottled(deadline time.Time) (*conn, error) {
	c.mu.Lock()
	time.AfterFunc(min(minHandshakeGap+4*(c.lastHandshake-c.fastestHandshake), maxHandshakeGap), func() { <-c.handshakes })
	c.mu.Unlock()
	begun := time.Now()
	conn, err := dial(c.credentials, c.host, deadline)
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.lastHandshake = time.Since(begun)
		c.fastestHandshake = min(cmp.Or(c.fastestHandshake, c.lastHandshake), c.lastHandshake)
	}
	return conn, err
}

// release hands conn to the request that has waited longest, or adds it to the idle connections.
func (c *Client) release(conn *conn) {
	select {
	case c.freed <- conn:
		return
	default:
	}
	conn.idleSince = time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, conn)
}

func (c *Client) popIdle() *conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := len(c.idle) - 1
	if last < 0 {
		return nil
	}
	conn := c.idle[last]
	c.idle[last] = nil
	c.idle = c.idle[:last]
	return conn
}
