package topology

import (
	"net"
	"slices"
)

// ForContainers returns a copy of t in which each component has its container's host name: region-us, postgres-us,
// router-us, toxiproxy, and links-us for the links that the region us dials. The ports are unchanged.
func (t *Topology) ForContainers() *Topology {
	named := *t
	named.Regions = slices.Clone(t.Regions)
	named.Insecure = t.Insecure || t.TrustPath == "" // Plaintext is acceptable, because the container networks are private.
	for i := range named.Regions {
		r := &named.Regions[i]
		for _, p := range t.services(r) {
			if !isDSN(*p.address) {
				*p.address = withHost(p.hostPrefix+"-"+r.Name, *p.address)
			}
		}
	}
	if w := t.Witness; w != nil {
		named.Witness = &Witness{HTTP: withHost("witness", w.HTTP), NATS: withHost("witness", w.NATS), Listen: w.Listen}
	}
	if len(t.Links.Listeners) == 0 {
		return &named
	}
	named.Links = LinkProxies{ToxiproxyAPI: withHost("toxiproxy", t.Links.ToxiproxyAPI), Listeners: map[string]string{}}
	for _, l := range t.AllLinks() {
		named.Links.Listeners[l.Name()] = withHost("links-"+l.Dialer, l.Listen)
	}
	return &named
}

func withHost(host, address string) string {
	_, port, _ := net.SplitHostPort(address) // Load has validated the address.
	return net.JoinHostPort(host, port)
}
