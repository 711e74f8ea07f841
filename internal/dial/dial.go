// Package dial connects to hosts by name, and tolerates slow name servers and names with some dead addresses.
package dial

import (
	"cmp"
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
	// Timeout limits connecting to one address. It must exceed 1 s for TCP to retransmit a lost SYN (RFC 6298).
	Timeout time.Duration
	// Resolver defaults to net.DefaultResolver.
	Resolver *net.Resolver

	mu    sync.Mutex
	cache map[string]*cacheEntry
}

const (
	nextAddressDialDelay  = 250 * time.Millisecond // the delay before the next address is tried in parallel (RFC 8305)
	dnsCacheFallbackDelay = 250 * time.Millisecond // how long to wait for a lookup before using the cached addresses
	lookupTimeout         = 30 * time.Second       // allows two attempts of 5 s at each of three name servers (resolv.conf(5))
	maxAddresses          = 16                     // the maximum number of addresses tried for one name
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
	return d.dialStaggered(ctx, network, hosts[:min(len(hosts), maxAddresses)], port)
}

func (d *Dialer) connect(ctx context.Context, network, address string) (net.Conn, error) {
	if d.Timeout > 0 {
		limited, cancel := WithLoadTolerantTimeout(ctx, d.Timeout)
		defer cancel()
		ctx = limited
	}
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil && context.Cause(ctx) == os.ErrDeadlineExceeded {
		err = &net.OpError{Op: "dial", Net: network, Err: os.ErrDeadlineExceeded}
	}
	return c, err
}

type dialResult struct {
	conn net.Conn
	err  error
}

// dialStaggered starts a connection attempt to each host in turn, and returns the first connection that succeeds. If
// all attempts fail, it returns the first error.
func (d *Dialer) dialStaggered(ctx context.Context, network string, hosts []string, port string) (net.Conn, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	attempts := make(chan dialResult, len(hosts))
	var failed error
	for next, pending := time.NewTimer(0), 0; len(hosts)+pending > 0; {
		select {
		case <-next.C:
			if len(hosts) == 0 {
				continue
			}
			address := net.JoinHostPort(hosts[0], port)
			hosts, pending = hosts[1:], pending+1
			go func() {
				conn, err := d.connect(ctx, network, address)
				attempts <- dialResult{conn, err}
			}()
			next.Reset(nextAddressDialDelay)
		case a := <-attempts:
			pending--
			if a.err == nil {
				go closeLateConns(attempts, pending)
				return a.conn, nil
			}
			failed = cmp.Or(failed, a.err)
			next.Reset(0)
		}
	}
	return nil, failed
}

// closeLateConns waits for the attempts that are still pending, and closes their connections.
func closeLateConns(attempts <-chan dialResult, pending int) {
	for range pending {
		if a := <-attempts; a.err == nil {
			a.conn.Close()
		}
	}
}
