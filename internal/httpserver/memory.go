package httpserver

import (
	"errors"
	"slices"
	"time"

	"github.com/valyala/fasthttp"
)

// ErrNoMemory means that other requests and responses have exhausted the server's memory budget for bodies.
var ErrNoMemory = errors.New("there is no memory for the body now")

// DefaultMemoryBudget limits the total size of the request and response bodies over 64 KiB that a server holds. Request
// bodies of 4 to 64 KiB have a separate budget of a quarter of this size. Smaller bodies are not counted.
const DefaultMemoryBudget = 256 << 20

// smallBodyLimit is the size above which a body counts as large, and is charged to Server.MemoryBudget. A buffer of up
// to this size is allocated before the body arrives.
const smallBodyLimit = 64<<10 + 1 // one extra byte to detect the end of the body

// MaxUnbudgetedBodyBytes is the size up to which a body is too small to be charged to a memory budget.
const MaxUnbudgetedBodyBytes = 4 << 10

// IsSmallBody reports whether a body of n bytes is between MaxUnbudgetedBodyBytes and smallBodyLimit.
func IsSmallBody(n int) bool { return MaxUnbudgetedBodyBytes < n && n < smallBodyLimit }

// reserveSmallBodyMemory charges n bytes to the budget for small bodies, which keeps a flood of requests from stalling
// commits. It is called after the body has arrived, so that slow clients reserve nothing.
func (c *conn) reserveSmallBodyMemory(n int) error {
	if c == nil || !IsSmallBody(n) || c.smallBodyBytes > 0 {
		return nil
	}
	if c.listener.smallBodyBytes.Add(int64(n)) > c.listener.server.MemoryBudget/4 {
		c.listener.smallBodyBytes.Add(-int64(n))
		return ErrNoMemory
	}
	c.smallBodyBytes = int64(n)
	return nil
}

// growBuffer makes room for n more bytes in the buffer b, which will need at most the capacity final. A large buffer is
// charged to the memory budget before it is allocated. On a nil connection, nothing is charged.
func (c *conn) growBuffer(b []byte, n, final int) ([]byte, error) {
	had, need := cap(b), len(b)+n
	if need <= smallBodyLimit && had <= smallBodyLimit {
		b = slices.Grow(b, n)
		return b[:len(b):min(cap(b), smallBodyLimit)], nil // The allocator's rounding must not make the buffer large.
	}
	if need <= had {
		return b, nil
	}
	size := max(need, min(2*had, final)) // slices.Grow adds only a quarter, and so would copy a body four times.
	if had <= smallBodyLimit {
		had = 0
	}
	if c != nil {
		if err := c.reserveLargeBodyMemory(int64(size - had)); err != nil {
			return b, err
		}
	}
	return append(make([]byte, 0, size), b...), nil
}

// ReserveResponseMemory charges a response of n bytes to the memory budget until the client has read it. It returns
// ErrNoMemory if the budget is exhausted. A response that is about as long as its small request body, such as one that
// repeats the written value, is covered by the charge for that body.
func ReserveResponseMemory(req *fasthttp.RequestCtx, n int) error {
	if c, ok := req.Conn().(*conn); ok && n > max(smallBodyLimit, int(c.smallBodyBytes)+MaxUnbudgetedBodyBytes) {
		return c.reserveLargeBodyMemory(int64(n))
	}
	return nil
}

// isSlow reports whether the client has taken longer than BodyTimeout to send its body, or to read the response.
func (c *conn) isSlow() bool { return c.transferTime > c.listener.server.BodyTimeout }

// mustYieldMemory reports whether the client is slow, and holds memory that other requests may need.
func (c *conn) mustYieldMemory() bool {
	return c != nil && c.isSlow() && c.listener.largeBodyBytes.Load() > c.memoryLimit()
}

// memoryLimit returns how full the server's memory budget may be for this request to continue. A slow client gets half
// the limit, so that it cannot starve fast ones.
func (c *conn) memoryLimit() int64 {
	if c.isSlow() {
		return c.listener.server.MemoryBudget / 2
	}
	return c.listener.server.MemoryBudget
}

// reserveLargeBodyMemory charges n more bytes to the memory budget for the current request.
func (c *conn) reserveLargeBodyMemory(n int64) error {
	if c.listener.largeBodyBytes.Add(n) > c.memoryLimit() {
		c.listener.largeBodyBytes.Add(-n)
		return ErrNoMemory
	}
	c.largeBodyBytes += n
	return nil
}

// reservedMemory is the part of the memory budget that one request holds. Only the goroutine that serves the connection
// uses it.
type reservedMemory struct {
	largeBodyBytes int64
	smallBodyBytes int64
	transferTime   time.Duration // how long the client has taken for the body, and then for the response, while large bytes were held
}

// addTransferTime counts a read or write that began at the given time.
func (c *conn) addTransferTime(begun time.Time) { c.transferTime += time.Since(begun) }

func (c *conn) resetTransferTime() {
	if c != nil {
		c.transferTime = 0
	}
}

// releaseMemory returns the memory of a finished request to the budget. It does nothing while the connection is active.
func (c *conn) releaseMemory(state fasthttp.ConnState) {
	if c.largeBodyBytes > 0 && state != fasthttp.StateActive {
		c.listener.largeBodyBytes.Add(-c.largeBodyBytes)
		c.largeBodyBytes, c.transferTime = 0, 0
	}
	if c.smallBodyBytes > 0 && state != fasthttp.StateActive {
		c.listener.smallBodyBytes.Add(-c.smallBodyBytes)
		c.smallBodyBytes = 0
	}
}
