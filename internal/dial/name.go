package dial

import (
	"cmp"
	"context"
	"errors"
	"net"
	"time"
)

// cacheEntry holds the DNS results for one host name. Dialer.mu guards it.
type name struct {
	hosts  []string      // the last known addresses
	err    error         // the error of the last lookup
	asking chan struct{} // closed when the lookup in progress ends; nil if there is none
}

// lookUp resolves host. If the lookup takes longer than cacheFallbackDelay, it returns the cached addresses, if there
// are any.
func (d *Dialer) lookUp(ctx context.Context, host string) ([]string, error) {
	d.mu.Lock()
	if d.names == nil {
		d.names = map[string]*name{}
	}
	n := d.names[host]
	if n == nil {
		n = &name{}
		d.names[host] = n
	}
	if n.asking == nil {
		n.asking = make(chan struct{})
		go d.ask(context.WithoutCancel(ctx), host, n) // the lookup outlives ctx, because later calls use its result
	}
	asking, known := n.asking, len(n.hosts) > 0
	d.mu.Unlock()

	soon := make(<-chan time.Time)
	if known {
		soon = time.After(freshness)
	}
	select {
	case <-asking:
	case <-soon:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(n.hosts) == 0 {
		return nil, n.err
	}
	return n.hosts, nil
}

// refresh queries the name servers for host and updates n. A temporary failure keeps the cached addresses.
func (d *Dialer) ask(ctx context.Context, host string, n *name) {
	ctx, cancel := context.WithTimeout(ctx, lookupLimit)
	defer cancel()
	hosts, err := cmp.Or(d.Resolver, net.DefaultResolver).LookupHost(ctx, host)
	missing, ok := errors.AsType[*net.DNSError](err)
	gone := ok && missing.IsNotFound
	d.mu.Lock()
	defer d.mu.Unlock()
	if n.err = err; err == nil || gone {
		n.hosts = hosts
	}
	close(n.asking)
	n.asking = nil
}
