package simulation

import (
	"context"
	"errors"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/writer"
)

// machine holds the state of a region that outlasts its process: disks, clock and configuration.
type machine struct {
	world                      *World
	name                       string
	topology                   *topology.Topology // the topology with which the process starts
	indexes                    topology.Indexes   // the indexes that are added to each topology
	decommissioning            bool               // whether the region is being decommissioned
	decommissioned             bool               // whether decommissioning has finished and the process has exited
	database                   *database
	stream                     *jetstream
	clockSkew                  atomic.Int64
	backup                     *backup
	voteFile                   *voteFile   // the stored election vote; nil unless this machine is the witness (a voter without data)
	runningProcess             *process    // the running process, or nil
	stockFrozenAt              time.Time   // when an operator last took the region's stock off sale
	mayHaveLostVote            bool        // whether the region deleted its election vote and may have failed to recover it from peers
	knownRegions               []string    // the regions in every topology.yaml that the machine has had with its current disks
	everSyncedWithPeer         bool        // whether the region's database was ever marked as synced with a peer
	startedDuringStreamRefill  bool        // whether a process ever started while the NATS stream was being rebuilt from the database
	appliedByPreviousDatabases crdt.Vector // everything that the machine's databases had applied before they were destroyed or restored
	vectorOfDestroyedDisks     crdt.Vector // the entries that the most recently destroyed disks stored
	vectorBeforeRestore        crdt.Vector // the entries that the database stored before its last restore
}

// backup is a copy of a region's disks.
type backup struct {
	tables *tables
	stream streamState
}

// process is one run of a region's program. It implements node.Machine.
type process struct {
	*machine
	net               *network
	ctx               context.Context // cancelled when the process is killed
	kill              context.CancelFunc
	store             *simStore
	listenerClosed    chan struct{} // closed when the HTTP listener is closed
	closeListenerOnce sync.Once

	topologyReloads chan *topology.Topology

	incomingConns chan net.Conn
	knownPeerLogs sync.Map // the set of logs named in the status reports that the process has received from peers

	peerVectorsAtStart map[string]crdt.Vector // the peers' version vectors when the process started; guarded by World.mu

	mu                sync.Mutex
	reportSubscribers map[*peerConnection]context.Context // the peers that receive the process's status reports, each with the context of its connection
}

// start runs the region's process, and starts it again when it ends by itself.
func (m *machine) start() {
	if m.runningProcess != nil {
		return
	}
	if m.name == region.Witness {
		m.startWitness()
		return
	}
	p := &process{
		machine: m, net: m.world.net, listenerClosed: make(chan struct{}),
		incomingConns: make(chan net.Conn), reportSubscribers: map[*peerConnection]context.Context{}, topologyReloads: make(chan *topology.Topology, 1),
	}
	p.ctx, p.kill = context.WithCancel(context.Background())
	m.world.recordCatchUpTargets(p)
	m.world.noteStreamAtStart(m)
	m.runningProcess, m.decommissioning, m.decommissioned = p, false, false
	m.knownRegions = append(m.knownRegions, m.topology.RegionNames()...)
	aging := *m.topology
	aging.Retention.LogAge = m.world.logRetention()
	n, err := node.New(p.ctx, node.Config{
		Region: m.name, Topology: m.withIndexes(aging), TopologyReloads: &topology.ReloadFeed{Topologies: p.topologyReloads}, DSN: "simulated", StoreDir: "simulated", LogEntriesPerPartition: 16,
		Writer: m.world.writerConfig(), Machine: p, Dial: p.dial, Logger: m.world.logger.With("region", m.name),
	})
	if err != nil {
		panic(err) // no schedule can produce an invalid configuration
	}
	p.net.updateAndNotify(func() { p.net.processByRegion[m.name] = p })
	m.world.processes.Go(func() {
		err := n.Run(p.ctx)
		if p.ctx.Err() != nil {
			return
		}
		if errors.Is(err, recovery.ErrInvariant) {
			m.world.mu.Lock()
			m.world.recordViolation("I14", "%s has stopped: %v", m.name, err)
			m.world.mu.Unlock()
		}
		m.world.logger.Warn("the process ended by itself", "region", m.name, "err", err)
		m.world.withLock(func() {
			if m.decommissioned = m.runningProcess == p && m.decommissioning && err == nil; m.decommissioned {
				m.stop()
			}
		})
		if m.decommissioned {
			m.world.onEvent(m.name, "left", nil)
			return
		}
		time.AfterFunc(time.Second, func() { m.world.withLock(func() { m.restart(p) }) })
	})
}

// restart replaces the ended process with a new one, unless the schedule has already stopped or replaced it.
func (m *machine) restart(ended *process) {
	if m.runningProcess == ended {
		m.stop()
		m.start()
	}
}

// stop kills the process. The database still finishes the transactions that it has received.
func (m *machine) stop() {
	p := m.runningProcess
	if p == nil {
		return
	}
	m.runningProcess = nil
	p.kill()
	m.database.updateAndNotify(func() { p.store.processKilled = true })
	p.net.updateAndNotify(func() {
		delete(p.net.processByRegion, m.name)
		for conn, over := range p.net.openConns {
			if over.dialer == m.name || over.target == m.name {
				p.net.close(conn)
			}
		}
	})
}

func (p *process) checkAlive() error {
	if p.ctx.Err() != nil {
		return errProcessDead
	}
	return nil
}

// Now implements node.Machine.
func (p *process) Now() time.Time { return time.Now().Add(time.Duration(p.clockSkew.Load())) }

// OpenStore implements node.Machine.
func (p *process) OpenStore(_ context.Context, cfg store.Config) (node.Store, error) {
	p.store = newSimStore(p.database, cfg.EntriesPerPartition)
	return p.store, nil
}

// ServeStream implements node.Machine.
func (p *process) ServeStream(context.Context, stream.Config) (node.Stream, error) {
	return streamServer{p}, nil
}

// ConnectCluster implements node.Machine. External NATS clusters are not simulated, so it returns the embedded stream.
func (p *process) ConnectCluster(stream.ClusterConfig) (node.Stream, error) {
	return streamServer{p}, nil
}

// Listen implements node.Machine.
func (p *process) Listen(string) (net.Listener, error) { return listener{p}, nil }

// DialPeer implements node.Machine.
func (p *process) DialPeer(cfg stream.PeerConfig) (node.Peer, error) {
	q := &peerConnection{process: p, cfg: cfg, link: p.world.link(p.name, cfg.PeerRegion), connected: make(chan struct{})}
	q.ctx, q.close = context.WithCancel(p.ctx)
	go q.connect()
	return q, nil
}

func (p *process) dial(ctx context.Context, _, address string) (net.Conn, error) {
	target, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	return p.net.dial(ctx, p.world.link(p.name, target))
}

// streamServer implements node.Stream.
type streamServer struct{ *process }

// Log implements node.Stream.
func (s streamServer) Log(origin crdt.Origin) node.Log { return streamLog{s.process, origin} }

// PublishReport implements node.Stream.
func (s streamServer) PublishReport(r region.Report) error {
	r.SentAt = r.SentAt.Round(0)
	for name, echo := range r.Echoes {
		echo.SentAt, echo.ReceivedAt = echo.SentAt.Round(0), echo.ReceivedAt.Round(0)
		r.Echoes[name] = echo
	}
	s.mu.Lock()
	readers := maps.Clone(s.reportSubscribers)
	s.mu.Unlock()
	for p, conn := range readers {
		if conn.Err() == nil && s.ctx.Err() == nil {
			p.deliverReport(conn, r)
		}
	}
	s.world.onEvent(s.name, "reports", nil)
	return s.checkAlive()
}

// knowsLog reports whether the process has learned of the given log from a peer's status report.
func (p *process) knowsLog(log crdt.Origin) bool {
	_, is := p.knownPeerLogs.Load(log)
	return is
}

// subscribe delivers the process's future status reports to reader until the context conn ends.
func (p *process) subscribe(reader *peerConnection, conn context.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reportSubscribers[reader] = conn
}

// Size, Dir and Close implement node.Stream.

func (s streamServer) Size() int64  { return 0 }
func (s streamServer) ID() string   { return s.machine.name }
func (s streamServer) Dir() string  { return "" }
func (s streamServer) Close() error { return nil }

// writerConfig returns the writer's limits for this seed. Half of the seeds cut even small commits into several entries,
// and small merges into several slices.
func (w *World) writerConfig() writer.Config {
	c := writer.Config{MaxRowsDroppedPerTx: maxRowsDroppedPerTx}
	if w.seed/2%2 == 1 {
		c.RowsPerEntry, c.MaxRowsPerSlice = 1, 3
	}
	return c
}
