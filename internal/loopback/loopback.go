package loopback

import (
	"net"
	"net/netip"
	"strings"
)

// IsAddress reports whether a is a TCP loopback address.
func IsAddress(a net.Addr) bool {
	tcp, ok := a.(*net.TCPAddr)
	return ok && tcp.IP.IsLoopback()
}

// IsHost reports whether host, with or without a port, is "localhost" or a loopback IP address. It does not resolve
// names, because any other name may be used for DNS rebinding.
func IsHost(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	addr, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil && addr.IsLoopback()
}
