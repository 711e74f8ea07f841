// Package witness implements `pangea witness`, the third voter in the leader elections of a world with two regions.
package witness

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/witness"
)

// New returns the witness command.
func New() *cli.Command {
	return &cli.Command{
		Name:  "witness",
		Usage: "run the third voter of a world with two regions, so that handles can fail over",
		Description: "Run it at a third place, from which both regions can be reached. It stores no data but its vote. It\n" +
			"listens on the addresses under witness in topology.yaml; GET /world shows the elected owners of handles.",
		Flags: program.ServiceFlags(
			&cli.StringFlag{Name: "data", Usage: "`directory` for the vote", Value: ".pangea/witness"},
		),
		Action: func(ctx context.Context, c *cli.Command) error { return program.Serve(ctx, c, run) },
	}
}

func run(ctx context.Context, c *cli.Command, log *slog.Logger, reloads *topology.ReloadFeed) error {
	world, err := program.LoadTopology(c)
	if err != nil {
		return err
	}
	log = log.With("region", region.Witness)
	if err := os.MkdirAll(c.String("data"), 0o700); err != nil {
		return fmt.Errorf("make the directory of the vote: %w", err)
	}
	here := world.Witness.WithListenAddresses()
	if err := program.WaitUntilBindable(ctx, log, here.HTTP, here.NATS); err != nil {
		return err
	}
	if err := program.CheckNotResolvedToLoopback(ctx, world, here.HTTP, here.NATS); err != nil {
		return err
	}
	program.WarnIfExposedWithoutTLS(log, world)
	w, err := witness.New(witness.Config{Topology: world, Reloads: reloads, Dir: c.String("data"), Logger: log})
	if err != nil {
		return err
	}
	log.Info("listening", "http", here.HTTP, "nats", here.NATS)
	program.NotifySystemd(log)
	return w.Run(ctx)
}
