package router

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/internal/dial"
)

const (
	maxConns  = 4096             // 3,000 requests/s at 150 ms of round trip need 450
	idleLimit = 30 * time.Second // regions keep an idle connection for longer
)

// unsent is why a region has seen nothing of a request.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }

// errSilent says that a region is not asked, as it does not answer.
var errSilent = errors.New("does not answer in time")

// errEnded says that the region has ended a connection before a request was written to it.
var errEnded = io.EOF

// gate decides whether a request may be written to a connection.
type gate interface {
	admit(*upstream, *conn) error
}

// upstream is a pool of connections to one region. A request is written at most once.
type upstream struct {
	addr   string
	dialer *dial.Dialer  // checks have it too, so that they find the addresses of a name
	slots  chan struct{} // one per request under way; there are never more connections
	older  atomic.Bool   // by its last good check, the region lacks request.DeletionFormat

	mu     sync.Mutex
	silent bool
	conns  map[*conn]struct{}
	idle   []*conn // of them: the one used last at the end, and taken first
}

func newUpstream(addr string, timeout time.Duration) *upstream {
	return &upstream{addr: addr, dialer: &dial.Dialer{Timeout: timeout}, slots: make(chan struct{}, maxConns), conns: map[*conn]struct{}{}}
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
	late := time.NewTimer(time.Until(deadline))
	defer late.Stop()
	select {
	case u.slots <- struct{}{}:
		return nil
	case <-late.C:
		return os.ErrDeadlineExceeded
	}
}

// connect returns a connection for one round trip, which is the one used last if there is any.
func (u *upstream) connect(deadline time.Time, safe bool) (*conn, error) {
	if c, err := u.begin(nil, deadline, safe); c != nil || err != nil {
		return c, err
	}
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	dialed, err := u.dialer.DialContext(ctx, "tcp", u.addr)
	if err != nil {
		return nil, err
	}
	c, err := u.begin(newConn(dialed), deadline, safe)
	if err != nil {
		dialed.Close()
	}
	return c, err
}

// begin starts a round trip on c, or on an idle connection if that is nil.
func (u *upstream) begin(c *conn, deadline time.Time, safe bool) (*conn, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.silent {
		return nil, errSilent
	}
	if last := len(u.idle) - 1; c != nil {
		u.conns[c] = struct{}{}
	} else if last >= 0 {
		c = u.idle[last]
		u.idle = slices.Delete(u.idle, last, last+1)
	}
	if c != nil {
		c.safe, c.expired = safe, false
		_ = c.SetDeadline(deadline) // fails if c has ended, which the write tells
	}
	return c, nil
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
