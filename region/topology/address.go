package topology

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
)

// listener is one listening address in the topology.
type listener struct {
	yamlPath   string // path of the address in topology.yaml, such as us.http
	address    string
	setAddress func(address string)
}

// listeners returns the addresses of all regions, routers, databases, link proxies and the witness.
func (t *Topology) listeners() []listener {
	var all []listener
	for i := range t.Regions {
		r := &t.Regions[i]
		for _, p := range t.services(r) {
			if p.yamlKey != "postgres" || !isDSN(*p.address) {
				all = append(all, listener{r.Name + "." + p.yamlKey, *p.address, func(a string) { *p.address = a }})
			}
		}
	}
	if w := t.Witness; w != nil {
		all = append(all, listener{"witness.http", w.HTTP, func(a string) { w.HTTP = a }}, listener{"witness.nats", w.NATS, func(a string) { w.NATS = a }})
	}
	if len(t.Links.Listeners) == 0 {
		return all
	}
	all = append(all, listener{"links.api", t.Links.ToxiproxyAPI, func(a string) { t.Links.ToxiproxyAPI = a }})
	for _, name := range slices.Sorted(maps.Keys(t.Links.Listeners)) {
		all = append(all, listener{"links." + name, t.Links.Listeners[name], func(a string) { t.Links.Listeners[name] = a }})
	}
	return all
}

// validateAddresses checks that each address is host:port and used only once.
func (t *Topology) validateAddresses() error {
	taken := map[string]string{}
	for _, l := range t.listeners() {
		if host, port, err := net.SplitHostPort(l.address); err != nil || host == "" || port == "" || strings.Contains(port, "@") {
			return fmt.Errorf("%s: address %q is not host:port", l.yamlPath, stripCredentials(l.address))
		}
		if other, ok := taken[l.address]; ok {
			return fmt.Errorf("%s and %s have the same address, %s", other, l.yamlPath, l.address)
		}
		taken[l.address] = l.yamlPath
	}
	return nil
}

// applyPortOffset adds t.PortOffset to the port of every loopback address, and resets the offset to 0. After an error,
// the caller must discard the topology.
func (t *Topology) applyPortOffset() error {
	if t.PortOffset == 0 {
		return nil
	}
	const maxPort = 1<<16 - 1
	low, high := maxPort, 1
	for _, l := range t.listeners() {
		if !isLoopback(l.address) {
			continue
		}
		host, port, _ := net.SplitHostPort(l.address) // Validate has checked the address.
		n, err := strconv.Atoi(port)
		if err != nil {
			return fmt.Errorf("ports: cannot be added to %s: write %q as a number", l.yamlPath, port)
		}
		low, high = min(low, n), max(high, n)
		l.setAddress(net.JoinHostPort(host, strconv.Itoa(n+t.PortOffset)))
	}
	if low+t.PortOffset < 1 || high+t.PortOffset > maxPort {
		return fmt.Errorf("ports is %d, want %d to %d: it is added to ports from %d to %d, and the sum must be 1 to %d",
			t.PortOffset, 1-low, maxPort-high, low, high, maxPort)
	}
	t.PortOffset = 0
	return nil
}

func loopbackAddress(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// isLoopback reports whether address is a host:port that only this machine can reach.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && !isDSN(address) && (host == "localhost" || net.ParseIP(host).IsLoopback())
}
