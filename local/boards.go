package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/dashboards"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/local/prometheus"
	"github.com/pangea-db/pangea/local/running"
	"github.com/pangea-db/pangea/local/stack"
)

const dashboardsHelp = `Runs Prometheus beside the stack until Ctrl-C, with the scrape file and the alerts of
dashboards/prometheus. Its data is kept in .pangea/prometheus.
Prometheus is fetched from Debian where it is missing, and not installed.

The boards are for Grafana, which is not in Debian: "pangea compose up" brings one
up with all of them, or give one of your own dashboards/provisioning (README.md there).`

func dashboardsCommand() *cli.Command {
	return &cli.Command{
		Name:        "boards",
		Usage:       "run Prometheus beside the stack, with its alerts",
		Description: dashboardsHelp,
		Flags:       []cli.Flag{&cli.StringFlag{Name: "listen", Usage: "`ADDRESS` of Prometheus", Value: "127.0.0.1:9090"}},
		Action:      WithStack(runPrometheus),
	}
}

func runPrometheus(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if !running.AnyAlive(s) {
		return errors.New("the stack is down, and there is nothing to watch: start it with `pangea up`")
	}
	server, err := newPrometheus(ctx, c, s)
	if err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return server.Run(ctx) })
	g.Go(func() error {
		if err := waitForPrometheus(ctx, server); err != nil || ctx.Err() != nil {
			return err
		}
		fmt.Fprintf(c.Root().Writer, prometheusBanner, server.URL())
		return nil
	})
	return g.Wait()
}

const prometheusBanner = `Prometheus watches the stack until Ctrl-C:
  %[1]s/targets  scrape targets
  %[1]s/alerts   active alerts
  %[1]s/graph    any expression of dashboards/grafana
`

// newPrometheus returns a Prometheus server configured to scrape the stack's processes. It does not start the server.
func newPrometheus(ctx context.Context, c *cli.Command, s *stack.Stack) (*prometheus.Server, error) {
	address := c.String("listen")
	if err := process.CheckAddressFree(ctx, address); err != nil {
		return nil, fmt.Errorf("prometheus cannot start: %w: end that process, or choose another -listen", err)
	}
	programs, err := prometheus.EnsureInstalled(ctx, func(note string) { fmt.Fprintln(c.Root().Writer, note) })
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(filepath.Join(c.String("root"), ".pangea", "prometheus"))
	if err != nil {
		return nil, err
	}
	file, err := dashboards.WritePrometheusConfig(dir, s.Topology())
	if err != nil {
		return nil, err
	}
	return prometheus.New(prometheus.Config{ConfigFile: file, DataDir: dir, Address: address}, programs)
}

// prometheusStartTimeout bounds the startup of Prometheus, which includes loading its stored data.
const prometheusStartTimeout = time.Minute

// waitForPrometheus waits until server is ready. It returns nil if ctx is canceled.
func waitForPrometheus(ctx context.Context, server *prometheus.Server) error {
	waiting, cancel := context.WithTimeout(ctx, prometheusStartTimeout)
	defer cancel()
	var reason error
	err := poll.Until(waiting, 100*time.Millisecond, func() (bool, error) {
		reason = server.Ready(waiting)
		return reason == nil, nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("wait for prometheus: %w", reason)
	}
	return nil
}
