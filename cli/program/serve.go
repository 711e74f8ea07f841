package program

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/topology"
)

// Service is the main function of a long-running command. It runs until ctx ends.
type Service func(ctx context.Context, c *cli.Command, log *slog.Logger, changes *topology.ReloadFeed) error

// Serve runs a service with a logger and with topology reloads. Neither a closed stderr nor SIGHUP ends the process.
// Serve returns nil if the service stopped because ctx ended.
func Serve(ctx context.Context, c *cli.Command, run Service) error {
	log, err := newLogger(c)
	if err != nil {
		return err
	}
	if address := c.String("pprof"); address != "" {
		profiles, err := serveProfiles(address, log)
		if err != nil {
			return err
		}
		defer profiles.Close()
	}
	serving, stop := httpserver.WithShutdownDelay(ctx, c.Duration("shutdown-delay"))
	defer stop()
	if err := run(serving, c, log, WatchTopology(ctx, c, log)); ctx.Err() == nil {
		return err
	}
	return nil
}

// PprofFlag returns the flag that makes Serve offer runtime profiles.
func PprofFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "pprof", DefaultText: "off",
		Usage: "serve Go's profiles at /debug/pprof/ on this `ADDRESS`; it has no authentication, so use a loopback address such as 127.0.0.1:6060",
	}
}

// serveProfiles serves runtime profiles on address until the server is closed. It omits the command line, which may
// contain the database's password.
func serveProfiles(address string, log *slog.Logger) (*http.Server, error) {
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("-pprof needs a free HOST:PORT of this machine: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(ln) }()
	log.Info("serving profiles without authentication", "address", ln.Addr())
	return server, nil
}
