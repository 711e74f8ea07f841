package router

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/socket"
	"github.com/pangea-db/pangea/region/trust"
)

const (
	maxConns  = 4096             // 3,000 requests/s at 150 ms of round trip need 450
	maxBytes  = 64 << 20         // of small bodies that a region has not begun to answer: it would not get to more in time
	turnLimit = time.Second      // for a request to wait until it is within both
	idleLimit = 30 * time.Second // regions keep an idle connection for longer
)

// unsent is why a region has seen nothing of a request.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }

// errSilent says that a region is not asked, as it does not answer.
var errSilent = errors.New("does not answer in time")

// errCrowded says that a region is not asked, as too much is under way to it.
var errCrowded = fmt.Errorf("too much is under way: %w", os.ErrDeadlineExceeded)

// errEnded says that the region has ended a connection before a request was written to it.
var errEnded = io.EOF

// gate decides whether a request may be written to a connection.
type gate interface {
	admit(*upstream, *conn) error
}

// upstream is a pool of connections to one region. A request is written at most once.
type upstream struct {
	addr   string
	dial   trust.Dial          // checks have it too, so that they find the addresses of a name
	slots  chan struct{}       // one per request under way; there are never more connections
	dials  chan struct{}       // one per connection that is being opened
	pause  time.Duration       // the longest one after that
	freed  chan struct{}       // tells a request that waits to dial of an idle connection
	bytes  *semaphore.Weighted // of maxBytes
	format atomic.Int64        // of the region, by its last good check

	mu     sync.Mutex
	silent bool
	conns  map[*conn]struct{}
	idle   []*conn // of them: the one used last at the end, and taken first
}

func newUpstream(addr string, timeout time.Duration) *upstream {
	dialer := &dial.Dialer{Timeout: timeout}
	connect := func(ctx context.Context, network, address string) (net.Conn, error) {
		return socket.Dial(ctx, dialer, network, address)
	}
	return &upstream{
		addr: addr, dial: connect, slots: make(chan struct{}, maxConns), dials: make(chan struct{}, maxConns), freed: make(chan struct{}),
		bytes: semaphore.NewWeighted(maxBytes), conns: map[*conn]struct{}{},
	}
}

// ask sends a request, and returns the connection on which the answer begins. The round trip ends at
// the deadline, or earlier by fallSilent. A nil gate admits every connection.
func (u *upstream) ask(request []byte, deadline time.Time, safe bool, g gate) (*conn, error) {
	if err := u.enter(deadline); err != nil {
		return nil, unsent{err}
	}
	for {
		c, err := u.connect(deadline, safe)
		if err == nil {
			if err = u.send(c, request, g); err == nil {
				return c, nil
			}
			u.leave(c, errors.Is(err, errOlder))
			if errors.Is(err, errEnded) && !c.idleSince.IsZero() {
				continue // it had ended since its last use
			}
		}
		<-u.slots
		return nil, unsent{err}
	}
}

// send writes a request to c. After an error, nothing of it was written.
func (u *upstream) send(c *conn, request []byte, g gate) error {
	if g != nil {
		if err := g.admit(u, c); err != nil {
			return err
		}
	}
	if !c.ask(request) {
		return errEnded
	}
	return nil
}

// enter waits for a slot.
func (u *upstream) enter(deadline time.Time) error {
	select {
	case u.slots <- struct{}{}:
		return nil
	default:
	}
	late := time.NewTimer(min(turnLimit, time.Until(deadline)))
	defer late.Stop()
	select {
	case u.slots <- struct{}{}:
		return nil
	case <-late.C:
		return errCrowded
	}
}

// carry waits until a body of n bytes may be sent. Only small ones count: a region has large batches take turns.
func (u *upstream) carry(n int) error {
	if !httpserver.Small(n) || u.bytes.TryAcquire(int64(n)) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), turnLimit)
	defer cancel()
	if u.bytes.Acquire(ctx, int64(n)) != nil {
		return unsent{errCrowded}
	}
	return nil
}

// carried is called after carry, when the answer has begun or failed.
func (u *upstream) carried(n int) {
	if httpserver.Small(n) {
		u.bytes.Release(int64(n))
	}
}

// goOn gives the region until deadline for the next part of an answer that a client gets: that can no longer be
// asked for elsewhere.
func (u *upstream) goOn(c *conn, deadline time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if c.safe = false; !c.expired {
		_ = c.SetDeadline(deadline) // fails if c has ended, which the read tells
	}
}

// give returns c to the pool after its round trip. It is clean if the answer was read to its end, and
// the region does not close c.
func (u *upstream) give(c *conn, clean bool) {
	u.leave(c, clean && c.in.Buffered() == 0)
	<-u.slots
}

// leave ends a round trip on c, and keeps c or closes it.
func (u *upstream) leave(c *conn, keep bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !keep || u.silent {
		u.drop(c)
		return
	}
	c.idleSince = time.Now()
	u.idle = append(u.idle, c)
	select {
	case u.freed <- struct{}{}:
	default:
	}
}

// fallSilent ends the round trips that are safe to repeat, or all of them, and lets none begin until
// the region is heard again. Idle connections are closed: they may be dead without a sign.
func (u *upstream) fallSilent(all bool) {
	u.mu.Lock()
	u.silent = true
	for c := range u.conns {
		if all || c.safe {
			c.expire()
		}
	}
	u.mu.Unlock()
	u.closeIdle(0)
}

// heard says that the region answers.
func (u *upstream) heard() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.silent = false
}

// closeIdle closes the connections that have been idle for limit.
func (u *upstream) closeIdle(limit time.Duration) {
	since := time.Now().Add(-limit)
	u.mu.Lock()
	defer u.mu.Unlock()
	n := 0
	for n < len(u.idle) && !u.idle[n].idleSince.After(since) {
		u.drop(u.idle[n])
		n++
	}
	u.idle = slices.Delete(u.idle, 0, n)
}

// drop closes c. The caller holds mu.
func (u *upstream) drop(c *conn) {
	delete(u.conns, c)
	c.Close()
}
