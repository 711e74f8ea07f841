package node

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/bootstrap"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/eraser"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/snapshot"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/shipper"
)

func (n *Node) loadCredentials() (err error) {
	c := trust.ConfigFor(n.cfg.Topology, trust.Identity{Kind: trust.KindRegion, Name: n.cfg.Region})
	c.Registerer, c.Logger, c.Watchdog = n.registry, n.cfg.Logger, n.watchdog
	n.trust, err = trust.Open(c)
	return err
}

// peerDialer returns the dial function for other regions' HTTP interfaces. The result may be nil, in which case each
// component uses its default dialer.
func (n *Node) peerDialer() trust.Dial {
	base := n.cfg.Dial
	if base == nil && n.trust.TLSEnabled() {
		base = (&dial.Dialer{Timeout: 2 * time.Second}).DialContext
	}
	return n.trust.Dialer(base, n.topology.Load)
}

func (n *Node) openStore(ctx context.Context) (err error) {
	n.store, err = n.cfg.Machine.OpenStore(ctx, store.Config{
		DSN: n.cfg.DSN, PasswordFile: n.cfg.PasswordFile, Region: n.cfg.Region, EntriesPerPartition: n.cfg.LogEntriesPerPartition,
		MaxConnections: n.cfg.MaxConnections, CacheBytes: n.cfg.CacheBytes, SessionIdleTimeout: store.WriterIdleTimeout, Registerer: n.registry, Logger: n.cfg.Logger,
		MaxPartitionBytes: max(n.cfg.Topology.Retention.MaxBytesPerPeer/16, 2<<20), // keep partitions small, because retention can never drop a log's newest partition
	})
	return err
}

func (n *Node) openWriter() {
	n.tracker = position.New(n.cfg.Region, n.instanceID, n.clock.now)
	n.tracker.SetMembership(n.cfg.Topology.World())
	n.tracker.TrackDatabase(n.store.WhyUnreadable)
	n.tracker.TrackIndexes(func() map[string]bool { return n.store.Indexes().Completeness(n.indexDefinitions()) })
	n.election = election.New(election.Config{
		Region: n.cfg.Region, ProcessID: n.instanceID, Watchdog: n.watchdog, Logger: n.cfg.Logger,
	}, n.store, n.tracker)
	guards := n.cfg.Topology.Guards
	if guards.ReadinessOff() {
		n.tracker.AllowServingStaleData()
	}
	if n.cfg.RequirePeer {
		n.tracker.RequirePeer()
	}
	c := n.cfg.Writer
	c.Region, c.Now, c.Clock = n.cfg.Region, n.clock.now, n.cfg.Clock
	c.Logger, c.Registerer, c.CheckStream = n.cfg.Logger, n.registry, n.checkStreamForRollback
	c.StreamID = func() string { return n.stream.ID() }
	c.IgnoreDeps = guards.CausalWaitOff()
	n.feed = feed.New(feed.Config{ReadLog: n.store.ReadLog, Positions: trackerAdapter{n.tracker}, HeartbeatInterval: n.cfg.FeedHeartbeatInterval, Registerer: n.registry})
	n.frozenStock = &escrow.FrozenCounter{List: n.store.List, Accounts: n.escrowAccounts}
	n.lostWrites = newLostWrites(n.tracker, n.cfg.Logger, n.registry)
	c.PublishApplied = func(applied crdt.Vector, entries []*region.Entry) {
		n.lostWrites.noteApplied(entries)
		n.feed.Publish(applied, entries)
	}
	c.OnCommit = func(rows *state.Rows) {
		n.lostWrites.noteRows(rows)
		n.gc.NotifyCommit(rows)
		n.frozenStock.NotifyCommit(rows)
	}
	c.BackgroundBacklog = func(kind schedule.Kind) schedule.Backlog { return n.gc.Backlog(kind) }
	c.RunInBackground = func(ctx context.Context) {
		if n.waitDatabaseOpen(ctx) {
			n.gc.Run(ctx, append(n.eraser.Jobs(), n.gc.IndexJobs(n.store, n.indexDefinitions)...)...)
		}
	}
	n.writer = writer.New(c, n.store, n.tracker)
	n.gc = gc.New(gc.Config{Region: n.cfg.Region, Store: n.store, Writer: n.writer, Tracker: n.tracker, Clock: n.cfg.Clock, Watchdog: n.watchdog, Logger: n.cfg.Logger})
}

func (n *Node) escrowAccounts() (accounts region.EscrowAccounts, ready bool) {
	ready, _ = n.tracker.Ready()
	return n.tracker.View().EscrowAccounts(), ready
}

func (n *Node) indexDefinitions() []index.Definition { return n.topology.Load().IndexDefinitions() }

// runRetention deletes old log entries and rows. It runs even while the writer cannot open a database session, because
// the cause may be a full disk that only these deletions can free.
func (n *Node) runRetention(ctx context.Context) error {
	if n.waitDatabaseOpen(ctx) {
		n.gc.RunRetention(ctx, gc.Retention{Retention: n.cfg.Topology.Retention, TrimInterval: n.cfg.MonitorInterval, DeletableEntries: n.monitor.deletableLogEntries})
	}
	return nil
}

// openStream opens the region's own stream and prepares to ship to it.
func (n *Node) openStream(ctx context.Context) (err error) {
	streamBytes := n.cfg.Topology.Retention.MaxStreamBytes
	if c, ok := n.cfg.Topology.Cluster(n.cfg.Region); ok {
		n.stream, err = n.cfg.Machine.ConnectCluster(stream.ClusterConfig{
			Region: n.cfg.Region, Namespace: c.NamePrefix, InstanceID: n.instanceID, URL: c.URL(), CredentialsFile: c.Credentials,
			Replicas: c.Replicas, StreamBytes: streamBytes, Trust: n.trust, Logger: n.cfg.Logger,
		})
	} else {
		n.stream, err = n.cfg.Machine.ServeStream(ctx, stream.Config{
			Region: n.cfg.Region, ListenAddress: n.localRegion.NATS, MonitorAddress: n.localRegion.NATSMonitor, StoreDir: n.cfg.StoreDir,
			StreamBytes: streamBytes, Trust: n.trust, Logger: n.cfg.Logger,
		})
	}
	if err != nil {
		return err
	}
	age := n.cfg.Topology.Retention.LogAgeOrDefault()
	c := shipper.Config{StreamCheckInterval: min(5*time.Second, age/5), MinRebuildInterval: age / 10, Watchdog: n.watchdog, Logger: n.cfg.Logger}
	n.shipper, err = shipper.New(c, n.writer.Commits(), n.registry)
	return err
}

// openRelayAndBootstrapper creates the relay and the bootstrapper, which fetch the data that the peers' streams cannot deliver.
func (n *Node) openRelayAndBootstrapper() (err error) {
	c := applier.RelayConfig{Address: n.peerAddress, Peers: n.cfg.Topology.Peers(n.cfg.Region), Dial: n.peerDialer(), Watchdog: n.watchdog, Logger: n.cfg.Logger}
	if relay := n.cfg.Topology.Relay; relay.Enabled {
		c.UnreachableAfter = relay.AfterUnreachableFor
	}
	if n.relay, err = applier.NewRelay(c, n.writer, n.tracker, n.registry); err != nil {
		return err
	}
	n.bootstrapper, err = bootstrap.New(bootstrap.Config{
		Region: n.cfg.Region, Address: n.peerAddress, Dial: n.peerDialer(), Watchdog: n.watchdog, Registerer: n.registry, Logger: n.cfg.Logger,
	}, n.tracker, n.writer)
	return err
}

// peerAddress returns the address at which this region reaches the HTTP interface of the region name.
func (n *Node) peerAddress(name string) string {
	return n.topology.Load().Address(n.cfg.Region, name, topology.HTTP)
}

func (n *Node) openAPI() (err error) {
	n.handles = handles.New(
		handles.Config{Region: n.cfg.Region, Topology: n.topology.Load, Dial: n.peerDialer(), Registerer: n.registry},
		handles.Dependencies{Election: n.election, Writer: n.writer, Reader: n.store, Positions: trackerAdapter{n.tracker}})
	n.eraser = eraser.New(eraser.Deps{
		Store: n.store, Writer: n.writer, Handles: n.handles, Tracker: n.tracker,
		EnsureRemovedFromStream: n.shipper.Expunge, TombstonesCollectedUpTo: n.gc.CollectedUpTo,
	})
	stock := escrow.New(escrow.Dependencies{Reader: n.store, Positions: trackerAdapter{n.tracker}, CallRegion: n.handles.CallRegion}, n.registry)
	n.api = api.New(api.Config{
		Region: n.cfg.Region, Topology: n.topologyWithAllPins, Trust: n.trust, OnStreamGap: n.shipper.CheckEntry, RefuseBatches: n.writer.RefuseBatches,
		Registerer: n.registry, Gatherer: n.registry, DrainFile: n.cfg.DrainFile, Logger: n.cfg.Logger,
	}, api.Backends{
		Writer: n.writer, Reader: n.store, Indexes: n.store, Positions: trackerAdapter{n.tracker}, Handles: n.handles, Audit: n.store, ReadLog: n.readLog, Feed: n.feed,
		WriteSnapshot: n.sendSnapshot, Status: n.Status, WorldStatus: n.WorldStatus, ErasureStatus: n.eraser.Status, UnfinishedErasures: n.eraser.ListUnfinished, CountErasureMatches: n.eraser.CountMatches,
		Escrow: stock, StockReleaseRegion: func() string { return n.tracker.View().RegionThatReleasesStock() }, FreezeEscrow: n.freezeStock,
		MergeStallReason: func() string { return n.tracker.View().WhyMergeStalled() },
		Bootstrap:        n.bootstrapper.Status,
		CannotMerge:      n.tracker.CannotMerge,
		Alone:            func() bool { return n.tracker.View().Alone() },
	})
	if n.listener, err = n.cfg.Machine.Listen(n.localRegion.HTTP); err != nil {
		return fmt.Errorf("listen for HTTP: %w", err)
	}
	return nil
}

// sendSnapshot writes a snapshot of the region's state to w for the named peer. It registers the peer first, so that
// the log entries after the snapshot are retained (I4).
//
// Once leaders for handles are elected, it refuses a peer whose build predates elections. That peer would ignore the
// leaders, and grant handles as their fixed owner (I10).
func (n *Node) sendSnapshot(ctx context.Context, peer string, w io.Writer) error {
	if n.election.UsesElectedLeaders() && slices.Contains(n.tracker.View().PeersWithoutFeature(region.SupportsElections), peer) {
		return fmt.Errorf("%w: %s runs an older build, which would ignore the elected leaders for handles", region.ErrUnavailable, peer)
	}
	n.tracker.SetPeerRegistered(peer, true)
	return n.store.Snapshot(ctx, func(s writer.Snapshot) error {
		// Prefer a snapshot format that includes all deletion metadata, if the peer can read it.
		if n.tracker.View().VoterReports()[peer].Format >= format.Deletion {
			s.Header.Format = max(s.Header.Format, format.Deletion)
		}
		return snapshot.Write(w, s.Header, s.Rows, s.UnappliedEntries)
	})
}
