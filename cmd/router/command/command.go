// Package command implements `pangea router`, which proxies client requests to the nearest ready region.
package command

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"syscall"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/router"
)

// New returns the router command.
func New() *cli.Command {
	return &cli.Command{
		Name:  "router",
		Usage: "proxy client requests to the nearest ready region",
		Description: "Listens on the region's router address in the topology. Regions are ordered by their\n" +
			"distance, its own first, and checked by GET /readyz four times a second.\n" +
			"GET /router/status shows their health; /metrics is for Prometheus,\n" +
			"/console for a browser. It reloads the topology file when that changes, and on SIGHUP.",
		Flags: program.ServiceFlags(
			&cli.StringFlag{Name: "region", Usage: "`NAME` of the region near which the router runs"},
			&cli.StringFlag{Name: "region-address", Usage: "reach that region at `HOST:PORT`, such as its Kubernetes Service (default: as in topology.yaml)"},
			&cli.StringFlag{Name: "policy", Usage: "how to find the nearest region: static, from the topology, or measured, from health checks (default: as in topology.yaml, or static)"},
			&cli.StringFlag{Name: "console-faults", Usage: "give the console buttons that start load, and run this chaos `PROGRAM`; for a stack on this machine, and a loopback address only"},
			&cli.StringFlag{Name: "console-only", Usage: "serve only the console, on this `ADDRESS`; for a host that can reach all regions"},
			program.ShutdownDelayFlag(),
			program.PprofFlag(),
			&cli.BoolFlag{Name: "check", Usage: "ask the running router whether a request gets through to a region, or the console of -console-only whether it serves, and exit"},
		),
		OnUsageError: program.UsageError,
		Action: func(ctx context.Context, c *cli.Command) error {
			if c.Bool("check") {
				return checkReady(ctx, c)
			}
			return program.Serve(ctx, c, serve)
		},
	}
}

func checkReady(ctx context.Context, c *cli.Command) error {
	if address := c.String("console-only"); address != "" {
		return probe.Ready(ctx, address)
	}
	_, region, err := program.LoadRegion(c)
	if err != nil {
		return err
	}
	return probe.Ready(ctx, region.WithListenAddresses().Router)
}

func serve(ctx context.Context, c *cli.Command, log *slog.Logger, reloads *topology.ReloadFeed) error {
	if address := c.String("console-only"); address != "" {
		return serveConsoleOnly(ctx, c, address, log)
	}
	top, region, err := program.LoadRegion(c)
	if err != nil {
		return err
	}
	log = log.With("region", region.Name)
	if err := program.WaitUntilBindable(ctx, log, region.WithListenAddresses().Router); err != nil {
		return err
	}
	ln, err := listen(region, c.String("topology"))
	if err != nil {
		return err
	}
	defer ln.Close()
	p := &routerBuilder{cmd: c, region: region, listenAddress: ln.Addr(), log: log, reloads: reloads}
	r, err := p.build(top)
	if err != nil {
		return err
	}
	log.Info("serving", "address", ln.Addr())
	program.NotifySystemd(log)
	next := make(chan *router.Router)
	return runConcurrently(ctx,
		func(ctx context.Context) error { return router.Serve(ctx, ln, r, next) },
		func(ctx context.Context) error { return p.watchReloads(ctx, next) })
}

func listen(region topology.Region, file string) (net.Listener, error) {
	ln, err := net.Listen("tcp", region.WithListenAddresses().Router)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%s, the router address of %s in %s, is taken: stop what listens there or change the file",
			region.Router, region.Name, file)
	case err != nil:
		return nil, fmt.Errorf("listen for clients: %w", err)
	}
	return ln, nil
}

// runConcurrently runs the tasks concurrently and waits for them. The first error cancels the others, and is returned.
func runConcurrently(ctx context.Context, tasks ...func(context.Context) error) error {
	g, running := errgroup.WithContext(ctx)
	for _, actor := range tasks {
		g.Go(func() error { return actor(running) })
	}
	return g.Wait()
}
