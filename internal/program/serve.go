package program

import (
	"context"
	"log/slog"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region/topology"
)

// Service is what a command does until it is told to stop.
type Service func(ctx context.Context, c *cli.Command, log *slog.Logger, changes *topology.Reloads) error

// Serve runs a service. It ends neither with whoever reads its log, nor by SIGHUP, and to be told to stop is no error.
func Serve(ctx context.Context, c *cli.Command, run Service) error {
	log, err := logger(c)
	if err != nil {
		return err
	}
	if err := run(ctx, c, log, Changes(ctx, c, log)); ctx.Err() == nil {
		return err
	}
	return nil
}
