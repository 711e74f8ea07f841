package program

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
)

// WaitUntilBindable waits until the program can listen on the hosts of all addresses. At boot, the network and the name
// servers may come up after the program.
func WaitUntilBindable(ctx context.Context, log *slog.Logger, addresses ...string) error {
	for _, address := range addresses {
		for waits := false; ; waits = true {
			err := probeForTemporaryListenError(ctx, address)
			if err == nil {
				break
			}
			if !waits {
				log.Warn("waiting until this machine has its address: if others reach it by one that is not its own, write listen in topology.yaml and restart",
					"address", address, "err", err)
				NotifySystemd(log)
			}
			if !poll.Sleep(ctx, time.Second) {
				return ctx.Err()
			}
		}
	}
	return nil
}

// probeForTemporaryListenError tries to listen on the host of address. It returns only errors that may go away by themselves:
// the name does not resolve, or the address is not assigned yet.
func probeForTemporaryListenError(ctx context.Context, address string) error {
	host, _, _ := net.SplitHostPort(address)
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, "0"))
	if err == nil {
		return ln.Close()
	}
	if _, unresolved := errors.AsType[*net.DNSError](err); unresolved || errors.Is(err, syscall.EADDRNOTAVAIL) {
		return err
	}
	return nil
}

// CheckNotResolvedToLoopback rejects host names that resolve to loopback in a multi-machine deployment, where peers
// could not connect. Debian's /etc/hosts often maps the machine's own name to loopback.
func CheckNotResolvedToLoopback(ctx context.Context, world *topology.Topology, addresses ...string) error {
	elsewhere := func(r topology.Region) bool { return !resolvesToLoopback(ctx, r.HTTP) }
	for _, address := range addresses {
		if !loopback.IsHost(address) && resolvesToLoopback(ctx, address) && slices.ContainsFunc(world.Regions, elsewhere) {
			return fmt.Errorf("%s is a loopback address on this machine, where no other region reaches it: correct /etc/hosts, or write listen in topology.yaml", address)
		}
	}
	return nil
}

// resolvesToLoopback reports whether the host of address resolves only to loopback addresses.
func resolvesToLoopback(ctx context.Context, address string) bool {
	host, _, _ := net.SplitHostPort(address)
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	return err == nil && !slices.ContainsFunc(found, func(ip netip.Addr) bool { return !ip.Unmap().IsLoopback() })
}
