package links

import (
	"context"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/region/topology"
)

// RedirectUpstreams sends each link's traffic through an intermediary, which listens at address(link). The intermediary
// must forward to the link's Upstream. Open connections are closed. Injected faults remain.
func (n *Network) RedirectUpstreams(ctx context.Context, address func(topology.Link) string) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), func(l topology.Link, p *toxiproxy.Proxy) error {
		p.Upstream = address(l)
		return p.Save()
	})
}
