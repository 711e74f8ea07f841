package httpserver

import (
	"errors"
	"slices"
	"time"

	"github.com/valyala/fasthttp"
)

// ErrNoRoom says that large requests and answers of others fill the memory for them.
var ErrNoRoom = errors.New("there is no memory for the body now")

// RoomForBodies is how many bytes the large bodies of all requests to a server, and of its answers, may have together. Small bodies
// of requests have a quarter as much for themselves, and each client has room for a tiny one.
const RoomForBodies = 256 << 20

// small is the size up to which a body does not count as large, and gets a buffer before it is there.
const small = 64<<10 + 1 // the last byte is to read the end

// Tiny is the size up to which a body costs less than its connection, and does not count at all.
const Tiny = 4 << 10

// Small reports whether a body of n bytes is neither tiny nor large.
func Small(n int) bool { return Tiny < n && n < small }

// holdSmall counts a small body of n bytes once it is there, so that slow clients hold nothing. Thousands of them take seconds to parse, in which nothing is committed or replicated.
func (c *conn) holdSmall(n int) error {
	if c == nil || !Small(n) || c.heldSmall > 0 {
		return nil
	}
	if c.of.heldSmall.Add(int64(n)) > c.of.server.Room/4 {
		c.of.heldSmall.Add(-int64(n))
		return ErrNoRoom
	}
	c.heldSmall = int64(n)
	return nil
}

// grow makes room for n more bytes in b. Without a connection, c is nil.
func (c *conn) grow(b []byte, n int) ([]byte, error) {
	had := cap(b)
	b = slices.Grow(b, n)
	if c == nil || cap(b) <= small || cap(b) == had {
		return b, nil
	}
	if had <= small {
		had = 0
	}
	return b, c.hold(int64(cap(b) - had))
}

// HoldAnswer makes room for an answer of n bytes, which is in memory until the client has taken it. It returns ErrNoRoom if others
// hold the memory.
func HoldAnswer(req *fasthttp.RequestCtx, n int) error {
	if c, ok := req.Conn().(*conn); ok && n > small {
		return c.hold(int64(n))
	}
	return nil
}

// limit is how many bytes all may hold while c gets more, or keeps what it has. For a request that takes long it is half of the
// room: slow clients leave the other half to fast ones.
func (c *conn) limit() int64 {
	if time.Since(c.holdsSince) > c.of.server.BodyTimeout {
		return c.of.server.Room / 2
	}
	return c.of.server.Room
}

// hold counts n more bytes for the request under way.
func (c *conn) hold(n int64) error {
	if c.held == 0 {
		c.holdsSince = time.Now()
	}
	if c.of.held.Add(n) > c.limit() {
		c.of.held.Add(-n)
		return ErrNoRoom
	}
	c.held += n
	return nil
}

// room is the room that a request holds. Only the goroutine that serves the connection uses it.
type room struct {
	held       int64
	heldSmall  int64
	holdsSince time.Time
}

// leave gives back the room of a request that was answered.
func (c *conn) leave(state fasthttp.ConnState) {
	if c.held > 0 && state != fasthttp.StateActive {
		c.of.held.Add(-c.held)
		c.held = 0
	}
	if c.heldSmall > 0 && state != fasthttp.StateActive {
		c.of.heldSmall.Add(-c.heldSmall)
		c.heldSmall = 0
	}
}
