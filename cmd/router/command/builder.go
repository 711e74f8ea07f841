package command

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/router"
)

// routerBuilder builds a router for each version of topology.yaml. It holds the state that outlives a reload.
type routerBuilder struct {
	cmd                     *cli.Command
	region                  topology.Region // the region's configuration at startup
	listenAddress           net.Addr        // the address of the client listener
	log                     *slog.Logger
	reloads                 *topology.ReloadFeed
	everRequiredCredentials bool // whether any router built so far has required credentials
}

// watchReloads builds a router for each reloaded topology.yaml and sends it on next, until ctx is done.
func (p *routerBuilder) watchReloads(ctx context.Context, next chan<- *router.Router) error {
	for {
		var top *topology.Topology
		select {
		case top = <-p.reloads.Topologies:
		case <-ctx.Done():
			return nil
		}
		r, err := p.rebuild(top)
		if err != nil {
			p.reloads.RecordRefusal(p.log, err)
			continue
		}
		select {
		case next <- r:
		case <-ctx.Done():
			return nil
		}
	}
}

// rebuild returns a router for a reloaded topology. It fails if the router's listen address has changed. It also fails
// if TLS was removed from a non-loopback address without "insecure: true".
func (p *routerBuilder) rebuild(top *topology.Topology) (*router.Router, error) {
	region, err := top.Region(p.region.Name)
	if err != nil {
		return nil, err
	}
	if next, now := region.WithListenAddresses().Router, p.region.WithListenAddresses().Router; next != now {
		return nil, fmt.Errorf("the router address of %s is %s in %s, and this router listens on %s: to move it, restart it",
			region.Name, next, p.cmd.String("topology"), now)
	}
	if exposed := top.FirstUnprotectedAddress(); exposed != "" && p.everRequiredCredentials {
		return nil, fmt.Errorf("anybody could use %s: write the key trust again, or insecure: true", exposed)
	}
	return p.build(top)
}

// build returns a router and its web console, configured for the given topology.
func (p *routerBuilder) build(top *topology.Topology) (r *router.Router, err error) {
	reg := prometheus.NewRegistry()
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	credentials := trust.ConfigFor(top, trust.Identity{Kind: trust.KindRouter, Name: p.region.Name})
	credentials.Registerer, credentials.Logger = reg, p.log
	own, err := trust.Open(credentials)
	if err != nil {
		return nil, err
	}
	program.WarnIfExposedWithoutTLS(p.log, top)
	p.everRequiredCredentials = p.everRequiredCredentials || own.TLSRequired()
	shown := console.Config{
		Title: "router " + p.region.Name, Region: p.region.Name, FetchProxyLinks: linkStatusFetcher(top), ListenAddr: p.listenAddress, Trust: own,
		ChaosProgram: p.cmd.String("console-faults"), StackDir: filepath.Dir(p.cmd.String("topology")), Log: p.log,
		RegionAddress:  p.cmd.String("region-address"),
		PinnedPrefixes: func() region.Pins { return r.Pins() }, // the router r is assigned on return, before the console can call this function
	}
	if shown.ChaosProgram != "" {
		shown.GenerateLoad = demoLoadRunner(top)
	}
	page, err := console.New(shown, top)
	if err != nil {
		return nil, err
	}
	return router.New(router.Config{
		Region: p.region.Name, Policy: router.Policy(cmp.Or(p.cmd.String("policy"), top.Router.Policy)), Console: page, TopologyReloads: p.reloads, Trust: own, Log: p.log,
		RegionAddress: shown.RegionAddress,
	}, top, reg)
}
