package command

import (
	"context"
	"fmt"

	"golang.org/x/sync/singleflight"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region/topology"
)

// linkStatusFetcher returns a function that queries toxiproxy for the state of the network links. It returns nil if the
// topology does not use toxiproxy.
func linkStatusFetcher(top *topology.Topology) func(context.Context) ([]console.ProxyLink, error) {
	if len(top.Links.Listeners) == 0 {
		return nil
	}
	network := links.Open(top)
	var asking singleflight.Group // one request at a time: requests to a hung toxiproxy cannot be canceled and would pile up
	return func(ctx context.Context) ([]console.ProxyLink, error) {
		results := asking.DoChan("", func() (any, error) { return network.Status(context.WithoutCancel(ctx)) })
		select {
		case response := <-results:
			if response.Err != nil {
				return nil, response.Err
			}
			return toConsoleLinks(response.Val.([]links.LinkState)), nil
		case <-ctx.Done():
			return nil, fmt.Errorf("toxiproxy on %s does not respond in time", top.Links.ToxiproxyAPI)
		}
	}
}

// toConsoleLinks converts link states to the web console's type. Regions pull data, so the console draws each link from
// the dialed region to the dialing region.
func toConsoleLinks(states []links.LinkState) []console.ProxyLink {
	var wires []console.ProxyLink
	for _, s := range states {
		wires = append(wires, console.ProxyLink{From: s.Target, To: s.Dialer, RTT: s.RTT, Jitter: s.Jitter, State: string(s.Health)})
	}
	return wires
}
