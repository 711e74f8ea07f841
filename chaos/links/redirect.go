package links

import (
	"context"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// RedirectUpstreams points each link at address(link), which must forward all traffic to the link's Upstream. Open
// connections are closed; injected faults remain.
func (n *Network) RedirectUpstreams(ctx context.Context, address func(topology.Link) string) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), func(l topology.Link, p *toxiproxy.Proxy) error {
		p.Upstream = address(l)
		return p.Save()
	})
}
