// Package dial connects to hosts by name, and tolerates slow name servers and names with some dead addresses.
package dial

import (
	"context"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

// Dialer is like net.Dialer, with three differences: Timeout does not include the DNS lookup, a name's addresses are
// tried in a staggered race, and cached addresses are used while the name servers do not respond.
type Dialer struct {
	// Timeout limits connecting to one address. A lost SYN is repeated after 1 s (RFC 6298).
	Timeout time.Duration
	// Resolver defaults to net.DefaultResolver.
	Resolver *net.Resolver

	mu    sync.Mutex
	names map[string]*name
}

const (
	stagger      = 250 * time.Millisecond // the delay before the next address is tried in parallel (RFC 8305)
	freshness    = 250 * time.Millisecond // how long to wait for a lookup before using the cached addresses
	lookupLimit  = 30 * time.Second       // allows two attempts of 5 s at each of three name servers (resolv.conf(5))
	maxAddresses = 16                     // the maximum number of addresses tried for one name
)

// DialContext connects to the first of the host's addresses that accepts the connection.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if _, numeric := netip.ParseAddr(host); err != nil || numeric == nil || host == "" {
		return d.connect(ctx, network, address)
	}
	hosts, err := d.lookUp(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return d.race(ctx, network, hosts[:min(len(hosts), maxAddresses)], port)
}

func (d *Dialer) connect(ctx context.Context, network, address string) (net.Conn, error) {
	if d.Timeout > 0 {
		limited, cancel := Within(ctx, d.Timeout)
		defer cancel()
		ctx = limited
	}
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil && context.Cause(ctx) == os.ErrDeadlineExceeded {
		err = &net.OpError{Op: "dial", Net: network, Err: os.ErrDeadlineExceeded}
	}
	return c, err
}

type attempt struct {
	conn net.Conn
	err  error
}

// dialStaggered starts a connection attempt to each host in turn, and returns the first connection that succeeds. If
// all attempts fail, it returns the first error.
func (d *Dialer) race(ctx context.Context, network string, hosts []string, port string) (net.Conn, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	attempts := make(chan attempt, len(hosts))
	var failed error
	for next, under := time.NewTimer(0), 0; len(hosts)+under > 0; {
		select {
		case <-next.C:
			if len(hosts) == 0 {
				continue
			}
			address := net.JoinHostPort(hosts[0], port)
			hosts, under = hosts[1:], under+1
			go func() {
				conn, err := d.connect(ctx, network, address)
				attempts <- attempt{conn, err}
			}()
			next.Reset(stagger)
		case a := <-attempts:
			under--
			if a.err == nil {
				go closeAll(attempts, under)
				return a.conn, nil
			}
			if failed == nil {
				failed = a.err
			}
			next.Reset(0)
		}
	}
	return nil, failed
}

// closeLosers waits for the attempts that are still pending, and closes their connections.
func closeAll(attempts <-chan attempt, under int) {
	for range under {
		if a := <-attempts; a.err == nil {
			a.conn.Close()
		}
	}
}
