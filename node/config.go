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
	Region   string // one of Topology's regions
	Topology *topology.Topology
	Reloads  *topology.Reloads // delivers reloaded versions of topology.yaml. Defaults to no reloads

	DSN          string // of the region's database
	PasswordFile string // of the database's user. Defaults to what DSN or PGPASSFILE says
	StoreDir     string // of the region's stream, unless a cluster keeps it

	Clock     state.ClockMode // of last-writer-wins classes. Defaults to state.HLC
	ClockSkew time.Duration   // added to the physical clock
	// ClockSkewFile, if it exists, holds a duration such as -200ms that replaces ClockSkew. It is
	// read five times a second.
	ClockSkewFile string

	Writer           writer.Config // New sets what is no pace or limit
	KeepEvery        time.Duration // between two rounds of the keeper. Defaults to 1 s
	Heartbeat        time.Duration // of the feed. Defaults to 5 s
	PartitionEntries uint64        // defaults to that of package store
	Machine          Machine       // defaults to Postgres, JetStream, and the network and clock of the system
	Dial             applier.Dial  // connects to other regions. Defaults to that of package net
	Logger           *slog.Logger  // defaults to none
}

func (c Config) withDefaults() Config {
	c.Clock = cmp.Or(c.Clock, state.HLC)
	c.KeepEvery = cmp.Or(c.KeepEvery, time.Second)
	c.Reloads = cmp.Or(c.Reloads, &topology.Reloads{})
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Machine == nil {
		c.Machine = machine{}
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
