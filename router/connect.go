package router

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// useTLS makes the pool connect with the given TLS dialer. It also limits concurrent handshakes, allowing more for a
// distant region. A handshake costs as much CPU as dozens of requests, so thousands at once would cause timeouts.
func (u *upstream) useTLS(dial trust.Dial, rtt time.Duration) {
	u.dial, u.dialSlots, u.maxDialCooldown = dial, make(chan struct{}, 2+rtt.Milliseconds()), maxHandshakeCooldown
}

// maxHandshakeCooldown caps the pause after each TLS handshake. The pause grows with the handshake's duration, so that
// handshakes leave CPU time for requests under overload.
const maxHandshakeCooldown = 100 * time.Millisecond

// roundTrip describes one request to a region and its response.
type roundTrip struct {
	sendBy      time.Time // ends the wait for a connection
	deadline    time.Time // ends the wait for the response
	safeToRetry bool
}

// acquireConn returns a connection for one round trip: the most recently used idle connection, or else a new one.
func (u *upstream) acquireConn(trip roundTrip) (*conn, error) {
	var late <-chan time.Time
	for {
		if c, err := u.beginRoundTrip(nil, trip); c != nil || err != nil {
			return c, err
		}
		if late == nil {
			late = time.After(min(queueTimeout, time.Until(trip.sendBy)))
		}
		select {
		case u.dialSlots <- struct{}{}:
			return u.dialConn(trip)
		case <-u.connFreed:
		case <-late:
			return nil, errOverloaded
		}
	}
}

// dialConn opens a connection and begins a round trip on it. The caller must have acquired the semaphore dialSlots.
// dialConn releases it after a delay, which limits the rate of TLS handshakes.
func (u *upstream) dialConn(trip roundTrip) (*conn, error) {
	begun := time.Now()
	defer func() { time.AfterFunc(min(4*time.Since(begun), u.maxDialCooldown), func() { <-u.dialSlots }) }()
	u.mu.Lock()
	reachable := u.reachable
	u.mu.Unlock()
	ctx, cancel := context.WithDeadline(reachable, trip.sendBy)
	defer cancel()
	dialed, err := u.dial(ctx, "tcp", u.addr)
	switch {
	case err != nil && reachable.Err() != nil:
		return nil, errUnreachable
	case err != nil && !time.Now().Before(trip.sendBy):
		return nil, errOverloaded
	case err != nil:
		return nil, err
	}
	c, err := u.beginRoundTrip(newConn(dialed), trip)
	if err != nil {
		dialed.Close()
	}
	return c, err
}

// beginRoundTrip prepares the connection c for one request and response. If c is nil, it takes an idle connection from
// the pool, and returns nil if there is none.
func (u *upstream) beginRoundTrip(c *conn, trip roundTrip) (*conn, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.reachable.Err() != nil {
		return nil, errUnreachable
	}
	if last := len(u.idle) - 1; c != nil {
		u.conns[c] = struct{}{}
	} else if last >= 0 {
		c = u.idle[last]
		u.idle = slices.Delete(u.idle, last, last+1)
	}
	if c != nil {
		c.requestRetryable, c.roundTripAborted, c.deadlineExtended = trip.safeToRetry, false, false
		c.movableRead.Store(false)
		_ = c.SetDeadline(trip.deadline) // fails only if c is closed, which the write will report
	}
	return c, nil
}
