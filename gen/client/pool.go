package client

import (
	"cmp"
	"net/http"
	"os"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	// maxConnIdleTime is how long a connection may be idle and still be reused. After that the server may be about to close
	// it.
	maxConnIdleTime = 15 * time.Second
	// Bounds on the interval between the starts of TLS handshakes. A handshake costs as much CPU as dozens of requests.
	// Without a limit, one slow commit would trigger hundreds of handshakes, which would slow the next commits.
	minHandshakeInterval, maxHandshakeInterval = 5 * time.Millisecond, 100 * time.Millisecond
)

// Preconnect opens n connections in advance if the client uses TLS. It stops silently at the deadline or the first
// error.
func (c *Client) Preconnect(n int, deadline time.Time) {
	for ; c.handshakeSemaphore != nil && n > 0; n-- {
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
		c.releaseConn(conn)
	}
}

// acquireConn returns an idle connection or dials a new one. While it waits for permission to start a handshake, it accepts
// any connection that is released.
func (c *Client) acquireConn(deadline time.Time) (*conn, error) {
	for {
		switch conn := c.popIdleConn(); {
		case conn != nil && time.Since(conn.idleSince) < maxConnIdleTime:
			return conn, nil
		case conn != nil:
			conn.Close()
			continue
		case c.handshakeSemaphore == nil:
			return dial(c.credentials, c.host, deadline)
		}
		select {
		case c.handshakeSemaphore <- struct{}{}:
			return c.dialThrottled(deadline)
		case conn := <-c.releasedConns:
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
	time.AfterFunc(min(minHandshakeInterval+4*(c.lastHandshakeDuration-c.minHandshakeDuration), maxHandshakeInterval), func() { <-c.handshakeSemaphore })
	c.mu.Unlock()
	begun := time.Now()
	conn, err := dial(c.credentials, c.host, deadline)
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.lastHandshakeDuration = time.Since(begun)
		c.minHandshakeDuration = min(cmp.Or(c.minHandshakeDuration, c.lastHandshakeDuration), c.lastHandshakeDuration)
	}
	return conn, err
}

// releaseConn hands conn to the request that has waited longest, or adds it to the idle connections.
func (c *Client) releaseConn(conn *conn) {
	select {
	case c.releasedConns <- conn:
		return
	default:
	}
	conn.idleSince = time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idleConns = append(c.idleConns, conn)
}

func (c *Client) popIdleConn() *conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := len(c.idleConns) - 1
	if last < 0 {
		return nil
	}
	conn := c.idleConns[last]
	c.idleConns[last] = nil
	c.idleConns = c.idleConns[:last]
	return conn
}
