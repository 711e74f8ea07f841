package httpserver

import (
	"errors"
	"slices"
	"time"

	"github.com/valyala/fasthttp"
)

// ErrNoMemory means that other requests and responses have exhausted the server's memory budget for bodies.
var ErrNoRoom = errors.New("there is no memory for the body now")

// DefaultMemoryBudget limits the total size of the large request and response bodies that a server holds. Small request
// bodies have a separate budget of a quarter of this size. Tiny bodies are not counted.
const RoomForBodies = 256 << 20

// smallBodyLimit is the boundary between small and large bodies. A buffer of up to this size is allocated before the
// body arrives.
const small = 64<<10 + 1 // one extra byte to detect the end of the body

// TinyBodyLimit is the size up to which a body costs less memory than its connection, and is not charged to any budget.
const Tiny = 4 << 10

// IsSmallBody reports whether a body of n bytes is between TinyBodyLimit and smallBodyLimit.
func Small(n int) bool { return Tiny < n && n < small }

// reserveSmall charges a body of n bytes to the budget for small bodies. It is called after the body has arrived, so
// that slow clients reserve nothing. The budget exists because parsing thousands of such bodies would stall commits and
// replication for seconds.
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

// grow extends the capacity of b for n more bytes, and charges a large buffer to the memory budget. If c is nil,
// nothing is charged.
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

// ReserveResponse charges a response of n bytes to the memory budget until the client has read it. It returns
// ErrNoMemory if the budget is exhausted.
func HoldAnswer(req *fasthttp.RequestCtx, n int) error {
	if c, ok := req.Conn().(*conn); ok && n > small {
		return c.hold(int64(n))
	}
	return nil
}

// memoryLimit returns the server-wide memory use up to which c may reserve or keep memory. For a request that has held
// memory for longer than BodyTimeout it is half of the budget, so that slow clients cannot starve fast ones.
func (c *conn) limit() int64 {
	if time.Since(c.holdsSince) > c.of.server.BodyTimeout {
		return c.of.server.Room / 2
	}
	return c.of.server.Room
}

// reserve charges n more bytes to the memory budget for the current request.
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

// reservedMemory is the part of the memory budget that one request holds. Only the goroutine that serves the connection
// uses it.
type room struct {
	held       int64
	heldSmall  int64
	holdsSince time.Time
}

// releaseMemory returns the memory of a finished request to the budget. It does nothing while the connection is active.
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
