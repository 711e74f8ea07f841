package program

import (
	"context"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region/topology"
)

// ReloadOnSIGHUP reloads the topology file at each SIGHUP, until ctx ends. An invalid file is logged and ignored.
func ReloadOnSIGHUP(ctx context.Context, c *cli.Command, log *slog.Logger) *topology.ReloadFeed {
	signals, reloads := make(chan os.Signal, 1), &topology.ReloadFeed{Topologies: make(chan *topology.Topology)}
	signal.Notify(signals, syscall.SIGHUP)
	go func() {
		defer signal.Stop(signals)
		for {
			select {
			case <-ctx.Done():
				return
			case <-signals:
			}
			world, err := LoadTopology(c)
			if err != nil {
				reloads.RecordRefusal(log, err)
				continue
			}
			reloads.LastReloadRefused.Store(false)
			select {
			case <-ctx.Done():
				return
			case reloads.Topologies <- world:
			}
		}
	}()
	return reloads
}
