package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region/trust"
)

// serveConsoleOnly serves the web console without a router. In containers each router can reach only its own region
// directly, so the console runs as a separate process that can reach all regions.
func serveConsoleOnly(ctx context.Context, c *cli.Command, address string, log *slog.Logger) error {
	if c.String("console-faults") != "" {
		return errors.New("-console-faults needs the router of a stack on this machine: leave out -console-only")
	}
	top, err := program.LoadTopology(c)
	if err != nil {
		return err
	}
	// The console has no certificate of its own. It uses the router certificate of the region named by -region, or by
	// default of the first region.
	credentials := trust.ConfigFor(top, trust.Identity{Kind: trust.KindRouter, Name: cmp.Or(c.String("region"), top.Regions[0].Name)})
	credentials.Logger = log
	own, err := trust.Open(credentials)
	if err != nil {
		return err
	}
	if err := program.WaitUntilBindable(ctx, log, address); err != nil {
		return err
	}
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("listen for browsers: %w", err)
	}
	defer ln.Close()
	page, err := console.New(console.Config{FetchProxyLinks: linkStatusFetcher(top), ListenAddr: ln.Addr(), Trust: own, Log: log}, top)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: consoleHandler(page), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	log.Info("serving the console", "address", ln.Addr())
	program.NotifySystemd(log)
	return runConcurrently(ctx, page.Run, own.WatchCredentialFiles,
		func(context.Context) error { return own.Serve(server, ln) },
		func(ctx context.Context) error {
			<-ctx.Done() // cancellation also makes the console close its event streams
			closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
			defer cancel()
			return server.Shutdown(closing)
		})
}

// consoleHandler serves page under /console, redirects / to it, and responds to health checks.
func consoleHandler(page http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/console", page)
	mux.Handle("/console/", page)
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ready") })
	mux.Handle("GET /{$}", http.RedirectHandler("/console", http.StatusFound))
	return mux
}
