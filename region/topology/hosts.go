package topology

import (
	"net"
	"slices"
)

// OnNamedHosts returns t as it is in containers, where each part has a host of its own: region-us,
// postgres-us, router-us, toxiproxy, and links-us for the links that us dials. The ports are the same.
func (t *Topology) OnNamedHosts() *Topology {
	named := *t
	named.Regions = slices.Clone(t.Regions)
	named.Insecure = t.Insecure || t.Trust == "" // the networks are its own
	for i := range named.Regions {
		r := &named.Regions[i]
		for _, p := range t.parts(r) {
			if !isDSN(*p.address) {
				*p.address = onHost(p.host+"-"+r.Name, *p.address)
			}
		}
	}
	if w := t.Witness; w != nil {
		named.Witness = &Witness{HTTP: onHost("witness", w.HTTP), NATS: onHost("witness", w.NATS), Listen: w.Listen}
	}
	if len(t.Links.Listeners) == 0 {
		return &named
	}
	named.Links = Links{API: onHost("toxiproxy", t.Links.API), Listeners: map[string]string{}}
	for _, l := range t.AllLinks() {
		named.Links.Listeners[l.Name()] = onHost("links-"+l.Dialer, l.Listen)
	}
	return &named
}

func onHost(host, address string) string {
	_, port, _ := net.SplitHostPort(address) // Load has checked it
	return net.JoinHostPort(host, port)
}
