package command

import (
	"context"
	"log/slog"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// waitForLock takes the database's lock if --wait-for-lock is set. It first checks the settings, so that a mistake
// does not remain hidden until the takeover.
func waitForLock(ctx context.Context, c *cli.Command, log *slog.Logger, reloads *topology.ReloadFeed) (release func(), err error) {
	if !c.Bool("wait-for-lock") {
		return func() {}, nil
	}
	cfg, _, err := loadConfig(ctx, c, log)
	if err != nil {
		return nil, err
	}
	if _, err := trust.Open(trust.ConfigFor(cfg.Topology, trust.Identity{Kind: trust.KindRegion, Name: cfg.Region})); err != nil {
		return nil, err
	}
	program.NotifySystemd(log)
	defer discardReloads(reloads)()
	return store.WaitForLock(ctx, store.Config{DSN: cfg.DSN, PasswordFile: cfg.PasswordFile, Region: cfg.Region, Logger: cfg.Logger})
}

// discardReloads drops new versions of topology.yaml until stop is called. The feed would otherwise keep the first one,
// and the region would apply it after the current one.
func discardReloads(reloads *topology.ReloadFeed) (stop func()) {
	stopped := make(chan struct{})
	go func() {
		for {
			select {
			case <-reloads.Topologies:
			case <-stopped:
				return
			}
		}
	}()
	return func() { stopped <- struct{}{} }
}
