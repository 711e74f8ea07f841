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
	maxConns         = 4096             // the connection limit per region; 3,000 requests/s at a round trip of 150 ms need 450
	maxInFlightBytes = 64 << 20         // the limit on the total size of mid-sized (4 to 64 KiB) request bodies in flight to one region
	queueTimeout     = time.Second      // how long a request may wait while maxConns or maxInFlightBytes is reached
	idleConnTimeout  = 30 * time.Second // shorter than the idle timeout of regions, so that the router closes first
)

// notSentError wraps an error that occurred before any of the request was sent.
type notSentError struct{ error }

func (u notSentError) Unwrap() error { return u.error }

// errUnreachable means that a request was not sent, because the region does not respond to health checks.
var errUnreachable = errors.New("does not respond in time")

// errOverloaded means that a request was not sent, because too many requests to the region are in flight, or
// because too little of its timeout was left.
var errOverloaded = fmt.Errorf("too many requests are in flight: %w", os.ErrDeadlineExceeded)

// errConnClosed means that the region closed a connection before a request was written to it.
var errConnClosed = io.EOF

// upstream is a pool of connections to one region. Unlike http.Transport, it never resends a request by itself.
type upstream struct {
	addr            string
	dial            trust.Dial          // opens connections; the health checks use it too, which keeps its DNS cache warm
	requestSlots    chan struct{}       // a semaphore for requests in flight, which also bounds the number of connections
	dialSlots       chan struct{}       // a semaphore for connections that are being opened
	maxDialCooldown time.Duration       // the maximum pause after opening a connection, which limits the rate of TLS handshakes
	connFreed       chan struct{}       // wakes a request that is waiting to dial when an existing connection becomes idle
	bytesInFlight   *semaphore.Weighted // a semaphore for body bytes in flight, of size maxInFlightBytes
	formatVersion   atomic.Int64        // the newest data format that the region supports, from its last passed health check
	isUnresponsive  atomic.Bool         // whether the region is not ready, and did not respond to its last health check

	mu           sync.Mutex
	reachable    context.Context // is canceled while the region is unreachable, which also ends its dials
	endReachable context.CancelFunc
	conns        map[*conn]struct{}
	idle         []*conn // the idle connections, as a stack with the most recently used last
}

func newUpstream(addr string, timeout time.Duration) *upstream {
	dialer := &dial.Dialer{Timeout: timeout}
	connect := func(ctx context.Context, network, address string) (net.Conn, error) {
		return socket.Dial(ctx, dialer, network, address)
	}
	u := &upstream{
		addr: addr, dial: connect, requestSlots: make(chan struct{}, maxConns), dialSlots: make(chan struct{}, maxConns), connFreed: make(chan struct{}),
		bytesInFlight: semaphore.NewWeighted(maxInFlightBytes), conns: map[*conn]struct{}{},
	}
	u.reachable, u.endReachable = context.WithCancel(context.Background())
	return u
}

// sendRequest sends the encoded request, and returns the connection from which to read the response before deadline. If
// f is not nil, it first checks that the region's build supports that request, and that it is not too late to send it.
func (u *upstream) sendRequest(request []byte, deadline time.Time, safeToRetry bool, f *proxyRequest) (*conn, error) {
	trip := roundTrip{sendBy: deadline, deadline: deadline, safeToRetry: safeToRetry}
	if f != nil {
		trip.sendBy = f.sendBy
	}
	if err := u.acquireSlot(trip.sendBy); err != nil {
		return nil, notSentError{err}
	}
	for {
		c, err := u.acquireConn(trip)
		if err == nil {
			if err = u.send(c, request, f); err == nil {
				return c, nil
			}
			// A new connection is not kept for a later request. A region soon closes one without a first request, and a write
			// that was sent at that moment would have an unknown outcome.
			wasPooled := !c.idleSince.IsZero()
			u.endRoundTrip(c, errors.Is(err, errRegionBuildTooOld) || errors.Is(err, errOverloaded) && wasPooled)
			if errors.Is(err, errConnClosed) && wasPooled {
				continue // the region closed the pooled connection while it was idle
			}
		}
		<-u.requestSlots
		return nil, notSentError{err}
	}
}

// send writes a request to the connection. An error means that no byte of the request was written.
func (u *upstream) send(c *conn, request []byte, f *proxyRequest) error {
	if f != nil {
		c.movableRead.Store(f.readOnly && !f.needsOwnRegion())
		if err := f.checkFormatSupported(u, c); err != nil {
			return err
		}
		if time.Now().After(f.sendBy) {
			return errOverloaded
		}
	}
	if !c.sendIfUsable(request) {
		return errConnClosed
	}
	return nil
}

// acquireSlot waits for a request slot, for at most queueTimeout.
func (u *upstream) acquireSlot(deadline time.Time) error {
	select {
	case u.requestSlots <- struct{}{}:
		return nil
	default:
	}
	select {
	case u.requestSlots <- struct{}{}:
		return nil
	case <-time.After(min(queueTimeout, time.Until(deadline))):
		return errOverloaded
	}
}

// acquireBytes waits until a body of n bytes fits within maxInFlightBytes. Large batches are exempt, because the region
// queues them itself.
func (u *upstream) acquireBytes(n int) error {
	if !httpserver.IsSmallBody(n) || u.bytesInFlight.TryAcquire(int64(n)) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), queueTimeout)
	defer cancel()
	if u.bytesInFlight.Acquire(ctx, int64(n)) != nil {
		return notSentError{errOverloaded}
	}
	return nil
}

// releaseBytes undoes acquireBytes, once the response has begun or the attempt has failed.
func (u *upstream) releaseBytes(n int) {
	if httpserver.IsSmallBody(n) {
		u.bytesInFlight.Release(int64(n))
	}
}

// extendDeadline gives the region until deadline to send the next part of a response, and reports whether the round trip
// continues. Because the response is already being forwarded, it also marks the request as no longer retryable.
func (u *upstream) extendDeadline(c *conn, deadline time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	c.requestRetryable = false
	return !c.roundTripAborted && c.SetDeadline(deadline) == nil
}

// releaseConn ends the round trip on the connection and frees its request slot. A reusable connection is pooled.
func (u *upstream) releaseConn(c *conn, reusable bool) {
	u.endRoundTrip(c, reusable && c.reader.Buffered() == 0)
	<-u.requestSlots
}

// endRoundTrip returns the connection to the idle pool if keep is set and the region is reachable. Otherwise it closes
// the connection.
func (u *upstream) endRoundTrip(c *conn, keep bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !keep || u.reachable.Err() != nil {
		u.dropConn(c)
		return
	}
	c.idleSince = time.Now()
	u.idle = append(u.idle, c)
	select {
	case u.connFreed <- struct{}{}:
	default:
	}
}

// markUnreachable closes the idle connections, and refuses new requests until markReachable is called. It aborts the
// dials and the retryable requests in flight, or all requests if abortAll is set.
func (u *upstream) markUnreachable(abortAll bool) {
	u.mu.Lock()
	u.endReachable()
	for c := range u.conns {
		if abortAll || c.requestRetryable {
			c.abortRoundTrip()
		}
	}
	u.mu.Unlock()
	u.closeIdle(0)
}

// interruptReads ends the wait of the reads that another region may serve, so that they are retried there. A response
// that is being forwarded continues.
func (u *upstream) interruptReads() {
	u.mu.Lock()
	defer u.mu.Unlock()
	for c := range u.conns {
		if c.requestRetryable && c.movableRead.Load() {
			_ = c.SetDeadline(time.Unix(1, 0)) // fails only if c is closed, which also ends the wait
		}
	}
}

// markReachable allows round trips again after markUnreachable.
func (u *upstream) markReachable() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.reachable.Err() != nil {
		u.reachable, u.endReachable = context.WithCancel(context.Background())
	}
}

// closeIdle closes the connections that have been idle for at least the given duration.
func (u *upstream) closeIdle(limit time.Duration) {
	since := time.Now().Add(-limit)
	u.mu.Lock()
	defer u.mu.Unlock()
	n := 0
	for n < len(u.idle) && !u.idle[n].idleSince.After(since) {
		u.dropConn(u.idle[n])
		n++
	}
	u.idle = slices.Delete(u.idle, 0, n)
}

// dropConn closes the connection and removes it from the pool. The caller holds mu.
func (u *upstream) dropConn(c *conn) {
	delete(u.conns, c)
	c.Close()
}
