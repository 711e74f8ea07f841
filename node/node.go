package node

import (
	"context"
	"net"
	"regexp"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/oklog/run"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/bootstrap"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/eraser"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/region/watchdog"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/shipper"
)

// Node is one region. Create it with New, then call Run once.
type Node struct {
	cfg                   Config
	localRegion           topology.Region // this region's entry in the topology, with its listen addresses
	startedAt             time.Time
	instanceID            string // unique id of this process
	clock                 *skewedClock
	registry              *prometheus.Registry
	topology              atomic.Pointer[topology.Topology] // the most recently applied topology.yaml
	links                 atomic.Pointer[[]*peerLink]
	linksToRemovedRegions []*peerLink // links to removed regions whose logs are still being read; accessed only by runPeerLinks
	trust                 *trust.Trust
	store                 Store
	tracker               *position.Tracker
	election              *election.Election
	writer                *writer.Writer
	lostWrites            *lostWrites
	feed                  *feed.Feed
	stream                Stream
	relay                 *applier.Relay
	bootstrapper          *bootstrap.Bootstrapper
	shipper               *shipper.Shipper
	monitor               *monitor
	watchdog              *watchdog.Watchdog
	frozenStock           *escrow.FrozenCounter
	gc                    *gc.Collector
	handles               *handles.Handles
	eraser                *eraser.Eraser
	listener              net.Listener
	api                   *api.API

	peerLoadLock chan struct{} // guards loading the peers; a channel, because simulated time cannot advance while a goroutine waits on a Mutex
	peersLoaded  bool
}

// New opens the region's parts and binds its addresses. It waits neither for the database nor for a
// peer. Run or Close releases everything.
func New(ctx context.Context, cfg Config) (_ *Node, err error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	cfg.Logger = trace.NewRateLimitedLogger(cfg.Logger)
	self, _ := cfg.Topology.Region(cfg.Region) // cannot fail after cfg.validate
	n := &Node{cfg: cfg, localRegion: self.WithListenAddresses(), startedAt: time.Now(), instanceID: uuid.New().String(), clock: newClock(cfg), registry: prometheus.NewRegistry(), peerLoadLock: make(chan struct{}, 1)}
	n.topology.Store(cfg.Topology)
	n.watchdog = watchdog.New(cfg.LoopStuckAfter)
	liveHeap := collectors.GoRuntimeMetricsRule{Matcher: regexp.MustCompile("^/gc/heap/live:bytes$")}
	n.registry.MustRegister(collectors.NewGoCollector(collectors.WithGoCollectorRuntimeMetrics(liveHeap)), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	defer func() {
		if err != nil {
			n.Close()
		}
	}()
	if err := n.loadCredentials(); err != nil {
		return nil, err
	}
	if err := n.openStore(ctx); err != nil {
		return nil, err
	}
	n.monitor = newMonitor(n)
	n.openWriter()
	if err := n.openStream(ctx); err != nil {
		return nil, err
	}
	for _, open := range []func() error{func() error { return n.applyTopology(cfg.Topology) }, n.openRelayAndBootstrapper, n.openAPI} {
		if err := open(); err != nil {
			return nil, err
		}
	}
	n.registry.MustRegister(metricsCollector{n})
	return n, nil
}

// Run runs the region until ctx is cancelled or one of its loops fails, and closes everything.
func (n *Node) Run(ctx context.Context) error { return n.RunUntil(ctx, context.Background()) }

// RunUntil is like Run, but also ends when serving does. Requests in progress then finish while the writer and
// replication still run.
func (n *Node) RunUntil(ctx, serving context.Context) error {
	defer n.Close()
	if off := n.cfg.Topology.Guards.Disabled(); len(off) > 0 {
		n.cfg.Logger.Warn("guards are off for an experiment; clients may read stale or inverted data", "guards", off)
	}
	loops := []func(context.Context) error{
		func(ctx context.Context) error {
			ctx, stop := context.WithCancel(ctx)
			defer context.AfterFunc(serving, stop)()
			return n.api.Run(ctx, n.listener)
		},
		n.writer.Run, n.runShipper, n.relay.Run, n.bootstrapper.Run,
		func(ctx context.Context) error {
			return n.tracker.PublishReports(ctx, watchedPublisher{n.stream, n.watchdog.Loop("reports")})
		},
		func(ctx context.Context) error { return n.frozenStock.Run(ctx, n.watchdog.Loop("frozen_stock")) },
		n.monitor.run, n.runRetention, n.logProblems,
		n.election.Run,
		n.lostWrites.run,
		n.runPeerLinks,
		n.trust.WatchCredentialFiles,
	}
	var g run.Group
	for _, loop := range loops {
		ctx, cancel := context.WithCancel(ctx)
		g.Add(func() error { return loop(ctx) }, func(error) { cancel() })
	}
	return g.Run()
}

// Resign hands the leadership for this region's handles to other regions, so that a shutdown does not interrupt claims.
// It returns when the handover is complete or impossible, or when ctx ends.
func (n *Node) Resign(ctx context.Context) { n.election.Resign(ctx) }

// waitDatabaseOpen waits until the writer has opened the database and the peers' saved state is loaded. It returns false if ctx
// ends first.
func (n *Node) waitDatabaseOpen(ctx context.Context) bool {
	if n.tracker.WaitApplied(ctx, nil) != nil {
		return false
	}
	select {
	case n.peerLoadLock <- struct{}{}:
		defer func() { <-n.peerLoadLock }()
	case <-ctx.Done():
		return false
	}
	for !n.peersLoaded {
		n.monitor.peersLoop.Begin()
		peers, err := n.store.RegisterAndListPeers(ctx, n.topology.Load().Peers(n.cfg.Region))
		n.monitor.peersLoop.End(err)
		for _, p := range peers {
			n.tracker.RestorePeer(p.Region, p.HoldsLogRetention, p.LastReportAt, p.Format, p.StoredUpTo, p.AppliedUpTo)
		}
		if err == nil {
			n.peersLoaded = true
			break
		}
		n.cfg.Logger.Warn("the table peer cannot be read; nothing is shipped or cleaned up until it can", "err", err)
		if !poll.Sleep(ctx, n.cfg.MonitorInterval) {
			return false
		}
	}
	return true
}

// Close releases the node's listeners, connections and database. Run calls it, so callers need it only for a node that
// is never run.
func (n *Node) Close() {
	if n.listener != nil {
		_ = n.listener.Close()
	}
	for _, l := range n.peerLinks() {
		l.Close()
	}
	if n.handles != nil {
		n.handles.Close()
	}
	if n.stream != nil {
		if err := n.stream.Close(); err != nil {
			n.cfg.Logger.Error("closing the stream failed", "err", err)
		}
	}
	if n.store != nil {
		n.store.Close()
	}
}
