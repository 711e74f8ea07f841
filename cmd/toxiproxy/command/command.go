// Package command implements `pangea toxiproxy-server`, which simulates network latency and faults between regions on
// one machine.
package command

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/Shopify/toxiproxy/v2/collectors"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/probe"
)

// New returns the toxiproxy-server command, which accepts the same flags as the upstream program.
func New() *cli.Command {
	return &cli.Command{
		Name:  "toxiproxy-server",
		Usage: "run toxiproxy, which simulates the network between regions",
		Description: "It starts with no links: `pangea up` and `pangea chaos lay` make them, by its HTTP API.\n" +
			"LOG_LEVEL bounds what it logs: trace, debug, info, warn or error.",
		HideVersion: true,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "host", Usage: "host of the API", Value: "localhost"},
			&cli.StringFlag{Name: "port", Usage: "port of the API", Value: "8474"},
			&cli.StringFlag{Name: "config", Usage: "JSON `FILE` with proxies to begin with"},
			&cli.Int64Flag{Name: "seed", Usage: "accepted, and without effect, as in toxiproxy itself"},
			&cli.BoolFlag{Name: "runtime-metrics", Usage: "serve Go runtime metrics at /metrics"},
			&cli.BoolFlag{Name: "proxy-metrics", Usage: "serve proxy metrics at /metrics"},
			&cli.BoolFlag{Name: "check", Usage: "ask the running toxiproxy whether it can list its links, and exit"},
			&cli.BoolFlag{Name: "version", Usage: "print toxiproxy's version, and exit"},
		},
		Action: run,
	}
}

func run(ctx context.Context, c *cli.Command) error {
	if c.Bool("version") {
		fmt.Fprintf(c.Root().Writer, "toxiproxy-server version %s\n", toxiproxy.Version)
		return nil
	}
	address := net.JoinHostPort(c.String("host"), c.String("port"))
	if c.Bool("check") {
		return check(ctx, address)
	}
	registerToxics()
	log := newLogger()
	metrics := toxiproxy.NewMetricsContainer(prometheus.NewRegistry())
	if c.Bool("proxy-metrics") {
		metrics.ProxyMetrics = collectors.NewProxyMetricCollectors()
	}
	if c.Bool("runtime-metrics") {
		metrics.RuntimeMetrics = collectors.NewRuntimeMetricCollectors()
	}
	server := toxiproxy.NewServer(metrics, log)
	if file := c.String("config"); file != "" {
		server.PopulateConfig(file)
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Listen(address) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	if err := server.Shutdown(); err != nil {
		log.Err(err).Msg("a request was broken off")
	}
	return nil
}

func check(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, probe.Timeout)
	defer cancel()
	if err := probe.Get(ctx, "http://"+address+"/proxies"); err != nil {
		return fmt.Errorf("toxiproxy on %s is not ready: %w", address, err)
	}
	return nil
}

// newLogger returns a logger with the level in $LOG_LEVEL. By default it logs everything.
func newLogger() zerolog.Logger {
	log := zerolog.New(os.Stdout).With().Timestamp().Logger()
	level, err := zerolog.ParseLevel(cmp.Or(os.Getenv("LOG_LEVEL"), "trace"))
	if err != nil {
		log.Err(err).Msg("unknown LOG_LEVEL")
		return log
	}
	return log.Level(level)
}
