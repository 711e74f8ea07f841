package topology

import (
	"fmt"
	"net"
	"strings"
)

// WithListenAddresses returns a copy of r whose advertised addresses are replaced by the addresses to bind.
func (r Region) WithListenAddresses() Region {
	for _, address := range []*string{&r.Router, &r.HTTP, &r.NATS, &r.NATSMonitor} {
		*address = bindAddress(r.Listen, *address)
	}
	return r
}

// WithListenAddresses returns a copy of w whose advertised addresses are replaced by the addresses to bind. It returns
// the zero Witness if w is nil.
func (w *Witness) WithListenAddresses() Witness {
	if w == nil {
		return Witness{}
	}
	return Witness{HTTP: bindAddress(w.Listen, w.HTTP), NATS: bindAddress(w.Listen, w.NATS)}
}

// bindAddress returns the address with its host part replaced by the given host. It returns the address unchanged if it
// is a loopback address, or if either argument is empty.
func bindAddress(host, address string) string {
	if host == "" || address == "" || isLoopback(address) {
		return address
	}
	return withHost(host, address)
}

// validateListenHosts checks that each "listen" setting is a host without a port.
func (t *Topology) validateListenHosts() error {
	all := map[string]string{}
	for _, r := range t.Regions {
		all[r.Name] = r.Listen
	}
	if t.Witness != nil {
		all["witness"] = t.Witness.Listen
	}
	for name, host := range all {
		if strings.ContainsAny(host, ":/@[] ") && net.ParseIP(host) == nil {
			return fmt.Errorf("%s.listen is %q, want an address of the machine without a port, such as 0.0.0.0", name, host)
		}
	}
	return nil
}
