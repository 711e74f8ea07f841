package simulation

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
	"time"
)

// network simulates the links between regions. A link carries all connections from one dialer to one target: HTTP
// requests, and the subscriptions to the target's stream and reports.
type network struct {
	mu              sync.Mutex
	changed         chan struct{} // closed and replaced to wake waiters when a link changes or a process starts or stops
	links           map[[2]string]*link
	processByRegion map[string]*process // the running process of each region
	openConns       map[net.Conn]*link
}

// link is the simulated network path for the connections that the region dialer opens to the region target. Requests
// flow to the target; responses and log entries flow back.
type link struct {
	dialer, target string
	delay          time.Duration // the one-way latency
	jitter         *rand.Rand    // the source of jitter; guarded by network.mu
	failure        failureMode
}

// failureMode is the way in which a link fails. It is empty for a healthy link.
type failureMode string

const (
	refuseConnections failureMode = "refuse"    // connections are closed, and new ones refused
	blackhole         failureMode = "blackhole" // connections stay open, and bytes are dropped
)

func (n *network) updateAndNotify(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do()
	close(n.changed)
	n.changed = make(chan struct{})
}

// linkState returns the failure mode of l, the process running at its target, and a channel that is closed when either may
// have changed.
func (n *network) linkState(l *link) (failure failureMode, at *process, changed <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return l.failure, n.processByRegion[l.target], n.changed
}

// isResponsive reports whether l delivers responses well within the 5 s that a starting region waits for its peers.
func (n *network) isResponsive(l *link) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return l.failure == "" && l.delay < 500*time.Millisecond
}

// nextDelay returns the latency of the next message on l. The jitter avoids ties, so that a seed reproduces the order
// of messages.
func (n *network) nextDelay(l *link) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return l.delay + time.Duration(l.jitter.Int64N(int64(l.delay/8)+1000))
}

// setFailureMode sets the failure mode of links, and closes their connections unless the mode is blackhole.
func (n *network) setFailureMode(m failureMode, links ...*link) {
	n.updateAndNotify(func() {
		for _, l := range links {
			if l.failure == m {
				continue
			}
			l.failure = m
			for conn, over := range n.openConns {
				if over == l && m != blackhole {
					n.close(conn)
				}
			}
		}
	})
}

func (n *network) close(conn net.Conn) {
	delete(n.openConns, conn)
	_ = conn.Close()
}

// dial connects to a region's HTTP interface.
func (n *network) dial(ctx context.Context, l *link) (net.Conn, error) {
	time.Sleep(2 * n.nextDelay(l))
	cut, at, _ := n.linkState(l)
	if cut == refuseConnections || at == nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	near, in := net.Pipe()
	out, far := net.Pipe()
	n.updateAndNotify(func() { n.openConns[in], n.openConns[out] = l, l })
	select {
	case at.incomingConns <- far:
	case <-at.ctx.Done():
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	case <-ctx.Done():
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
	}
	go n.forward(l, in, out)
	go n.forward(l, out, in)
	return near, nil
}

// forward copies bytes between two connections with the latency of l, until either is closed.
func (n *network) forward(l *link, from, to net.Conn) {
	defer func() { n.updateAndNotify(func() { n.close(from); n.close(to) }) }()
	buffer := make([]byte, 4<<10)
	for {
		size, err := from.Read(buffer)
		if err != nil {
			return
		}
		time.Sleep(n.nextDelay(l))
		if cut, _, _ := n.linkState(l); cut == blackhole {
			continue
		}
		if _, err := to.Write(buffer[:size]); err != nil {
			return
		}
	}
}

// listener is the simulated network listener on which a process accepts HTTP connections.
type listener struct{ *process }

// Accept implements net.Listener.
func (l listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.incomingConns:
		return conn, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	case <-l.listenerClosed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l listener) Close() error {
	l.closeListenerOnce.Do(func() { close(l.listenerClosed) })
	return nil
}

// Addr implements net.Listener.
func (l listener) Addr() net.Addr { return &net.TCPAddr{} }

var errProcessDead = errors.New("the process is dead")
