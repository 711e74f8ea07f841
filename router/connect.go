package router

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// secure has u open few connections at a time, and more the farther the region is. A handshake takes the processors as long as
// dozens of requests: thousands at once would make each other, and all requests, time out.
func (u *upstream) secure(dial trust.Dial, distance time.Duration) {
	u.dial, u.dials, u.pause = dial, make(chan struct{}, 2+distance.Milliseconds()), maxPause
}

// maxPause bounds the pause after a handshake, which is four times as long as that took. Slow handshakes mean that processors are
// short: one after the other, they would slow the requests, and so call for yet more connections.
const maxPause = 100 * time.Millisecond

// connect returns a connection for one round trip, which is the one used last if there is any.
func (u *upstream) connect(deadline time.Time, safe bool) (*conn, error) {
	var late <-chan time.Time
	for {
		if c, err := u.begin(nil, deadline, safe); c != nil || err != nil {
			return c, err
		}
		if late == nil {
			late = time.After(min(turnLimit, time.Until(deadline)))
		}
		select {
		case u.dials <- struct{}{}:
			return u.open(deadline, safe)
		case <-u.freed:
		case <-late:
			return nil, errCrowded
		}
	}
}

// open begins a round trip on a new connection, and gives its place in dials back after a pause.
func (u *upstream) open(deadline time.Time, safe bool) (*conn, error) {
	defer func(begun time.Time) { time.AfterFunc(min(4*time.Since(begun), u.pause), func() { <-u.dials }) }(time.Now())
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	dialed, err := u.dial(ctx, "tcp", u.addr)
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
