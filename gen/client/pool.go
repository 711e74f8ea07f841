package client

import (
	"cmp"
	"net/http"
	"os"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	// idleLimit keeps clear of servers that close connections they think unused.
	idleLimit = 15 * time.Second
	// Handshakes begin between minTurn and maxTurn apart. One takes the processors as long as dozens of requests: without a limit
	// a slow commit begins hundreds, and these slow the next commits.
	minTurn, maxTurn = 5 * time.Millisecond, 100 * time.Millisecond
)

// Open makes n connections ahead of their use, if they have TLS. It stops at the deadline, or at an error, which later requests meet too.
func (c *Client) Open(n int, deadline time.Time) {
	for ; c.handshakes != nil && n > 0; n-- {
		conn, err := dial(c.tool, c.host, deadline)
		if err != nil {
			return
		}
		// A server soon closes a connection on which no request has begun.
		if _, keep, _ := conn.roundTrip(c.host, Request{Method: http.MethodGet, Path: request.HealthPath}, nil, deadline); !keep {
			conn.Close()
			return
		}
		c.put(conn)
	}
}

// take returns an idle connection or makes one. While it waits for its turn to make one, it takes the first that becomes idle.
func (c *Client) take(deadline time.Time) (*conn, error) {
	for {
		switch conn := c.pop(); {
		case conn != nil && time.Since(conn.idleSince) < idleLimit:
			return conn, nil
		case conn != nil:
			conn.Close()
			continue
		case c.handshakes == nil:
			return dial(c.tool, c.host, deadline)
		}
		select {
		case c.handshakes <- struct{}{}:
			return c.shakeHands(deadline)
		case conn := <-c.freed:
			return conn, nil
		case <-time.After(time.Until(deadline)):
			return nil, os.ErrDeadlineExceeded
		}
	}
}

// shakeHands makes a connection, and lets the next handshake begin after a turn. That is longer the more the last handshake was slower than
// the fastest one: then processors are short, whatever the distance.
func (c *Client) shakeHands(deadline time.Time) (*conn, error) {
	c.mu.Lock()
	time.AfterFunc(min(minTurn+4*(c.last-c.fastest), maxTurn), func() { <-c.handshakes })
	c.mu.Unlock()
	begun := time.Now()
	conn, err := dial(c.tool, c.host, deadline)
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.last = time.Since(begun)
		c.fastest = min(cmp.Or(c.fastest, c.last), c.last)
	}
	return conn, err
}

// put hands a connection to the request that has waited longest, or keeps it.
func (c *Client) put(conn *conn) {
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

func (c *Client) pop() *conn {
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
