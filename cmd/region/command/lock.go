package command

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/node"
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
	topo, self, err := program.LoadRegion(c)
	if err != nil {
		return nil, err
	}
	if err := setLimits(&node.Config{}, c.Int("postgres-connections"), c.String("cache-size")); err != nil {
		return nil, err
	}
	if _, err := trust.Open(trust.ConfigFor(topo, trust.Identity{Kind: trust.KindRegion, Name: self.Name})); err != nil {
		return nil, err
	}
	program.NotifySystemd(log)
	defer discardReloads(reloads)()
	return store.WaitForLock(ctx, store.Config{
		DSN: cmp.Or(c.String("postgres"), self.DSN()), PasswordFile: c.String("postgres-password-file"), Region: self.Name, Logger: log.With("region", self.Name),
	})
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
