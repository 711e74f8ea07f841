package dial

import (
	"cmp"
	"context"
	"errors"
	"net"
	"time"
)

// cacheEntry holds the DNS results for one host name. Dialer.mu guards it.
type cacheEntry struct {
	addresses  []string      // the last known addresses
	err        error         // the error of the last lookup
	lookupDone chan struct{} // closed when the lookup in progress ends; nil if there is none
}

// lookUp resolves host. If the lookup takes longer than dnsCacheFallbackDelay, it returns the cached addresses, if there
// are any.
func (d *Dialer) lookUp(ctx context.Context, host string) ([]string, error) {
	d.mu.Lock()
	if d.cache == nil {
		d.cache = map[string]*cacheEntry{}
	}
	n := d.cache[host]
	if n == nil {
		n = &cacheEntry{}
		d.cache[host] = n
	}
	if n.lookupDone == nil {
		n.lookupDone = make(chan struct{})
		go d.refresh(context.WithoutCancel(ctx), host, n) // the lookup outlives ctx, because later calls use its result
	}
	asking, known := n.lookupDone, len(n.addresses) > 0
	d.mu.Unlock()

	soon := make(<-chan time.Time)
	if known {
		soon = time.After(dnsCacheFallbackDelay)
	}
	select {
	case <-asking:
	case <-soon:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(n.addresses) == 0 {
		return nil, n.err
	}
	return n.addresses, nil
}

// refresh queries the name servers for host and updates the cache entry. A temporary failure keeps the cached
// addresses.
func (d *Dialer) refresh(ctx context.Context, host string, n *cacheEntry) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	hosts, err := cmp.Or(d.Resolver, net.DefaultResolver).LookupHost(ctx, host)
	missing, ok := errors.AsType[*net.DNSError](err)
	gone := ok && missing.IsNotFound
	d.mu.Lock()
	defer d.mu.Unlock()
	if n.err = err; err == nil || gone {
		n.addresses = hosts
	}
	close(n.lookupDone)
	n.lookupDone = nil
}
