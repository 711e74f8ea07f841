package links

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
)

// Network controls the links between regions through toxiproxy's API.
type Network struct {
	topo   *topology.Topology
	client *toxiproxy.Client
}

// Open returns the Network for topo. It does not connect to toxiproxy.
func Open(topo *topology.Topology) *Network {
	return &Network{topo: topo, client: toxiproxy.NewClient(topo.Links.ToxiproxyAPI)}
}

// EnsureLinks creates every link of the topology that is missing or incompletely configured.
func (n *Network) EnsureLinks(ctx context.Context) error {
	return n.ensureLinks(ctx, func(string) bool { return true })
}

// ensureLinks creates the missing links, and replaces each incomplete link for which shouldReplace returns true.
func (n *Network) ensureLinks(ctx context.Context, shouldReplace func(name string) bool) error {
	proxies, err := n.fetchProxies()
	if err != nil {
		return err
	}
	for _, l := range n.topo.AllLinks() {
		if err := ctx.Err(); err != nil {
			return err
		}
		p := proxies[l.Name()]
		// Skip proxies that are fully set up. Setup adds two latency toxics and then enables the proxy. A partition may
		// have disabled it again.
		if p != nil && (p.Enabled || len(p.ActiveToxics) >= 2 || !shouldReplace(p.Name)) {
			continue
		}
		if p != nil {
			_ = p.Delete() // if the deletion fails, createProxy below returns an error
		}
		if err := n.createProxy(l); err != nil {
			return fmt.Errorf("create link %s: %w", l.Name(), err)
		}
	}
	return nil
}

// linkCheckInterval is how often MaintainLinks recreates missing links. Toxiproxy loses its links when it restarts, so
// this bounds the resulting outage.
const linkCheckInterval = time.Second

// RemoveLinks deletes the named links and closes their connections.
func (n *Network) RemoveLinks(ctx context.Context, names []string) error {
	proxies, err := n.fetchProxies()
	if err != nil {
		return err
	}
	for _, name := range names {
		if proxies[name] == nil || ctx.Err() != nil {
			continue
		}
		if err := proxies[name].Delete(); err != nil {
			return fmt.Errorf("remove link %s: %w", name, err)
		}
	}
	return ctx.Err()
}

// MaintainLinks creates missing links until ctx is done, and prints the result to out whenever it changes. It replaces a
// link only if two checks in a row find it incomplete, because another process may still be creating it.
func (n *Network) MaintainLinks(ctx context.Context, out io.Writer) error {
	printed, incomplete := "", []string(nil)
	_ = poll.Until(ctx, linkCheckInterval, func() (bool, error) { // the only possible error is the cancellation of ctx
		state := "every link is laid"
		previous := incomplete
		incomplete = nil
		err := n.ensureLinks(ctx, func(name string) bool {
			incomplete = append(incomplete, name)
			return slices.Contains(previous, name)
		})
		if err != nil {
			state = err.Error()
		}
		if state != printed && ctx.Err() == nil {
			fmt.Fprintln(out, state)
			printed = state
		}
		return false, ctx.Err()
	})
	return nil
}

// createProxy adds the toxiproxy proxy for the link l. It enables the proxy only after setting its latency.
func (n *Network) createProxy(l topology.Link) error {
	if l.Listen == "" {
		return errors.New("topology.yaml gives it no listener")
	}
	p := n.client.NewProxy()
	p.Name, p.Listen, p.Upstream = l.Name(), l.Listen, l.Upstream
	if err := p.Save(); err != nil {
		return err
	}
	if err := n.resetLatency(l, p); err != nil {
		return err
	}
	return p.Enable()
}

// forEachLinkBetween calls do for each link between regions a and b.
func (n *Network) forEachLinkBetween(ctx context.Context, a, b string, do func(topology.Link, *toxiproxy.Proxy) error) error {
	for _, name := range []string{a, b} {
		if known := n.topo.LinkEndpointNames(); !slices.Contains(known, name) {
			return fmt.Errorf("unknown region %q: topology.yaml has %v", name, known)
		}
	}
	if a == b {
		return fmt.Errorf("%s has no link to itself: name two of %v", a, n.topo.RegionNames())
	}
	links := slices.DeleteFunc(n.topo.AllLinks(), func(l topology.Link) bool {
		return (l.Dialer != a || l.Target != b) && (l.Dialer != b || l.Target != a)
	})
	return n.forEachLink(ctx, links, do)
}

// forEachLink calls do with each link and its proxy, and stops at the first error.
func (n *Network) forEachLink(ctx context.Context, links []topology.Link, do func(topology.Link, *toxiproxy.Proxy) error) error {
	proxies, err := n.fetchProxies()
	if err != nil {
		return err
	}
	for _, l := range links {
		if err := ctx.Err(); err != nil {
			return err
		}
		p := proxies[l.Name()]
		if p == nil {
			return fmt.Errorf("toxiproxy has no link %s: run `pangea up`", l.Name())
		}
		if err := do(l, p); err != nil {
			return fmt.Errorf("change link %s: %w", l.Name(), explainTimeout(err))
		}
	}
	return nil
}

func (n *Network) fetchProxies() (map[string]*toxiproxy.Proxy, error) {
	proxies, err := n.client.Proxies()
	if transport := (*url.Error)(nil); errors.As(err, &transport) {
		return nil, fmt.Errorf("toxiproxy is not responding on %s: run `pangea up` (%w)", n.topo.Links.ToxiproxyAPI, transport.Err)
	}
	if err != nil {
		return nil, fmt.Errorf("list links: %w", explainTimeout(err))
	}
	return proxies, nil
}

// explainTimeout adds advice to the error that toxiproxy's client returns for the HTML page of a request that has timed out.
func explainTimeout(err error) error {
	if syntax := (*json.SyntaxError)(nil); errors.As(err, &syntax) {
		return fmt.Errorf("toxiproxy probably timed out: try again, or restart it with `pangea down` and `pangea up` (%w)", err)
	}
	return err
}

// RedirectUpstreams sends each link's traffic through an intermediary, which listens at address(link). The intermediary
// must forward to the link's Upstream. Open connections are closed. Injected faults remain.
func (n *Network) RedirectUpstreams(ctx context.Context, address func(topology.Link) string) error {
	return n.forEachLink(ctx, n.topo.AllLinks(), func(l topology.Link, p *toxiproxy.Proxy) error {
		p.Upstream = address(l)
		return p.Save()
	})
}
