package node

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/writer"
)

// Config describes a region's process.
type Config struct {
	Region          string // name of this region, which Topology must list
	Topology        *topology.Topology
	TopologyReloads *topology.ReloadFeed // delivers reloaded versions of topology.yaml. Defaults to no reloads
	RequirePeer     bool                 // whether a region with an empty database is not ready until it has caught up with a peer

	DSN          string // connection string of the region's database
	PasswordFile string // file with the database password. Defaults to the password from DSN or PGPASSFILE
	StoreDir     string // directory for the region's stream; unused with an external NATS cluster
	DrainFile    string // file that keeps a drain across restarts. Defaults to none

	MaxConnections int // limit of connections to the database. Defaults to store.DefaultConnections
	CacheBytes     int // size of the row cache. Defaults to rowcache.DefaultBytes

	AllowAsyncStandbys bool // whether it is intended that no standby of the database is synchronous

	Clock     state.ClockMode // kind of timestamps for last-writer-wins data types. Defaults to state.HLC
	ClockSkew time.Duration   // offset that is added to the physical clock
	// ClockSkewFile, if it exists, holds a duration such as -200ms that replaces ClockSkew. It is
	// read five times a second.
	ClockSkewFile string

	Writer                 writer.Config // the writer's intervals and limits; New sets its other fields
	MonitorInterval        time.Duration // time between two runs of the periodic maintenance loop. Defaults to 1 s
	LoopStuckAfter         time.Duration // how long a background loop may hang or fail before that is a problem. Defaults to 30 s
	FeedHeartbeatInterval  time.Duration // heartbeat interval of the change feed. Defaults to 5 s
	LogEntriesPerPartition uint64        // log entries per table partition; 0 selects the default of package store
	Machine                Machine       // provides the database, streams, network and clock. Defaults to Postgres, JetStream and the system's own
	Dial                   applier.Dial  // connects to other regions. Defaults to a TCP dialer
	Logger                 *slog.Logger  // defaults to discarding the log
}

func (c Config) withDefaults() Config {
	c.Clock = cmp.Or(c.Clock, state.HLC)
	c.MonitorInterval = cmp.Or(c.MonitorInterval, time.Second)
	c.TopologyReloads = cmp.Or(c.TopologyReloads, &topology.ReloadFeed{})
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Machine == nil {
		c.Machine = realMachine{}
	}
	return c
}

func (c Config) validate() error {
	if c.Topology == nil {
		return errors.New("node: no topology")
	}
	if _, err := c.Topology.Region(c.Region); err != nil {
		return err
	}
	if _, elsewhere := c.Topology.Cluster(c.Region); c.DSN == "" || c.StoreDir == "" && !elsewhere {
		return errors.New("node: DSN and StoreDir must be set")
	}
	return nil
}
