// Package command implements `pangea region`, which runs the server process of one region.
package command

import (
	"cmp"
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/topology"
)

// New returns the region command.
func New() *cli.Command {
	return &cli.Command{
		Name:  "region",
		Usage: "run one region of the world that topology.yaml describes",
		Description: "It listens on the region's addresses, keeps its state in the Postgres of that region and its\n" +
			"stream below -data, and follows its peers' logs. GET /status reports its state. With -check it asks\n" +
			"the running region, and exits with 0 if that is ready. It reloads topology.yaml when that changes, and on SIGHUP:\n" +
			"it applies changes to regions, links and owners of handles. If the region has been removed from\n" +
			"the file, it exits when all others have its log.",
		Flags: program.ServiceFlags(
			&cli.StringFlag{Name: "region", Usage: "`name` of the region, as in topology.yaml"},
			&cli.StringFlag{Name: "data", Usage: "`directory` for the stream (default: .pangea/<region>)"},
			&cli.StringFlag{Name: "postgres", Usage: "database `address`, a URL or keywords as libpq understands them (default: as in topology.yaml)"},
			&cli.StringFlag{Name: "postgres-password-file", Usage: "`file` with the database's password, read for each connection (default: as the address, or PGPASSFILE, says)"},
			&cli.IntFlag{Name: "postgres-connections", Value: store.DefaultConnections, Usage: "highest `number` of connections to the database; more read cold data faster"},
			&cli.BoolFlag{Name: "allow-async-standbys", Usage: "do not warn if no standby of the database is synchronous; for standbys that are never promoted"},
			&cli.StringFlag{Name: "cache-size", Value: "256MiB", Usage: "`size` of the cache of rows"},
			&cli.StringFlag{Name: "clock", Usage: "source of timestamps: hlc, or wall to show the writes lost to clock skew (default: as in topology.yaml, or hlc)"},
			&cli.DurationFlag{Name: "clock-skew", Usage: "`time` added to the physical clock (default: as in topology.yaml, or none)"},
			&cli.StringFlag{Name: "clock-skew-file", Usage: "`file` with a duration that overrides -clock-skew; it may change while the region runs"},
			&cli.BoolFlag{Name: "require-peer", Usage: "with an empty database, serve nothing before catching up with another region, if the world has one"},
			&cli.BoolFlag{Name: "wait-for-lock", Usage: "if another process runs the region, wait with no port open, and take over when it ends"},
			program.ShutdownDelayFlag(),
			program.PprofFlag(),
			&cli.BoolFlag{Name: "check", Usage: "ask the running region whether it serves, and exit"},
		),
		Action: func(ctx context.Context, c *cli.Command) error {
			if c.Bool("check") {
				return checkReady(ctx, c)
			}
			return program.Serve(ctx, c, serve)
		},
	}
}

func checkReady(ctx context.Context, c *cli.Command) error {
	_, self, err := program.LoadRegion(c)
	if err != nil {
		return err
	}
	return probe.Ready(ctx, self.WithListenAddresses().HTTP)
}

func serve(ctx context.Context, c *cli.Command, log *slog.Logger, reloads *topology.ReloadFeed) error {
	releaseLock, err := waitForLock(ctx, c, log, reloads)
	if err != nil {
		return err
	}
	defer releaseLock()
	cfg, here, err := loadConfig(ctx, c, log) // topology.yaml may have changed during the wait.
	if err != nil {
		return err
	}
	cfg.TopologyReloads = reloads
	n, err := node.New(ctx, cfg)
	if err != nil {
		return err
	}
	if err := writeTLSMarker(cfg.Topology, filepath.Dir(cfg.StoreDir)); err != nil {
		n.Close()
		return err
	}
	cfg.Logger.Info("listening", "http", here.HTTP, "nats", cfg.Topology.Address(cfg.Region, cfg.Region, topology.NATS), "postgres", n.DatabaseAddress())
	program.NotifySystemd(log)
	releaseLock()
	return runNode(ctx, n)
}

// loadConfig reads and checks the flags and topology.yaml. It also returns the addresses on which the region will listen.
func loadConfig(ctx context.Context, c *cli.Command, log *slog.Logger) (cfg node.Config, here topology.Region, err error) {
	topo, self, err := program.LoadRegion(c)
	if err != nil {
		return cfg, here, err
	}
	log = log.With("region", self.Name)
	here = self.WithListenAddresses()
	if err := program.WaitUntilBindable(ctx, log, here.HTTP, here.NATS, here.NATSMonitor); err != nil {
		return cfg, here, err
	}
	if err := program.CheckNotResolvedToLoopback(ctx, topo, here.HTTP, here.NATS); err != nil {
		return cfg, here, err
	}
	dataDir := cmp.Or(c.String("data"), filepath.Join(".pangea", self.Name))
	cfg = node.Config{
		Region: self.Name, Topology: topo, StoreDir: filepath.Join(dataDir, "stream"),
		DSN: cmp.Or(c.String("postgres"), self.DSN()), PasswordFile: c.String("postgres-password-file"),
		Clock:         state.ClockMode(cmp.Or(c.String("clock"), topo.Clock.Mode, string(state.HLC))),
		ClockSkew:     cmp.Or(c.Duration("clock-skew"), topo.Clock.Skew[self.Name]),
		ClockSkewFile: c.String("clock-skew-file"), DrainFile: filepath.Join(dataDir, "drain"), RequirePeer: c.Bool("require-peer"), Logger: log,
	}
	cfg.AllowAsyncStandbys = c.Bool("allow-async-standbys")
	if err := setLimits(&cfg, c.Int("postgres-connections"), c.String("cache-size")); err != nil {
		return cfg, here, err
	}
	return cfg, here, checkPlaintextExposure(ctx, cfg, dataDir)
}

// leadershipTransferTimeout bounds how long a stopping region waits for its peers to take over its leader roles.
const leadershipTransferTimeout = 2 * time.Second

func runNode(ctx context.Context, n *node.Node) error {
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	defer context.AfterFunc(ctx, func() {
		leaving, cancel := context.WithTimeout(running, leadershipTransferTimeout)
		defer cancel()
		n.Resign(leaving)
		n.HandOverWrites(running)
		stop()
	})()
	return n.RunUntil(context.WithoutCancel(ctx), running)
}
