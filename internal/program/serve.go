package program

import (
	"context"
	"log/slog"

	"github.com/urfave/cli/v3"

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
	if err := run(ctx, c, log, ReloadOnSIGHUP(ctx, c, log)); ctx.Err() == nil {
		return err
	}
	return nil
}
