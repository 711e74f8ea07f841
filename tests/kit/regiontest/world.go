package regiontest

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/linktest"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Options configures a World. The zero value gives three regions with round trips of 20 ms.
type Options struct {
	Regions           []string           // the names of the regions; default us, eu and ap
	RTT               time.Duration      // the round-trip time between any two regions; default 20 ms
	RelayAfter        time.Duration      // how long a region must be unreachable before peers relay its log; default never
	Pins              region.Pins        // the key prefixes that are stored in only one region, as in topology.yaml
	AdjustConfig      func(*node.Config) // adjusts a region's configuration before it starts; running regions share its Topology
	ManualStart       bool               // whether the test, rather than New, starts the regions
	OwnPostgresRegion string             // a region that gets its own Postgres server, so that the test can stop that server
	OwnPostgresDir    string             // the parent directory of the Postgres files of OwnPostgresRegion; default os.TempDir
	NATSClusterRegion string             // a region that publishes its log to an external NATS cluster instead of an embedded server
	ShareNATSWith     *World             // another test deployment whose NATS cluster this one reuses
	NATSWorldName     string             // the name that distinguishes this deployment from others in the NATS cluster
	Quick             bool               // whether the quick tier runs this world too
}

// World is a set of regions in this process.
type World struct {
	Topology *topology.Topology
	Links    *links.Network
	NATS     *NATSCluster // the NATS cluster of the region Options.NATSClusterRegion

	opts              Options
	sharedPostgres    *postgres.Cluster
	dedicatedPostgres *postgres.Cluster // the Postgres cluster of the region Options.OwnPostgresRegion
	dir               string
	databasePrefix    string
	databaseSuffix    string // the suffix of the database names
	runningRegions    map[string]*runningRegion

	restoredRegions sync.Map // the names of regions whose database was restored
	lastWrite       atomic.Pointer[completedWrite]
}

type completedWrite struct {
	region  string
	endedAt time.Time
}

type runningRegion struct {
	node            *node.Node
	stop            context.CancelFunc
	done            chan error
	topologyReloads chan *topology.Topology
}

// New starts a world, and waits until every region is ready and accepts claims of handles and writes of its pinned keys.
// In the quick tier it skips the test, unless opts.Quick is set.
func New(t testing.TB, opts Options) *World {
	t.Helper()
	if !opts.Quick {
		tier.Full(t)
	}
	if len(opts.Regions) == 0 {
		opts.Regions = []string{"us", "eu", "ap"}
	}
	opts.RTT = cmp.Or(opts.RTT, 20*time.Millisecond)
	w := &World{opts: opts, dir: t.TempDir(), databasePrefix: "world_" + strings.ToLower(rand.Text()), runningRegions: map[string]*runningRegion{}}
	w.createDatabases(t)
	server, err := linktest.Serve(t.Context(), w.newTopology(t))
	if err != nil {
		t.Fatalf("start toxiproxy: %v", err)
	}
	w.Topology = server.Topology()
	w.Links = links.Open(w.Topology)
	t.Cleanup(func() {
		for name := range w.runningRegions {
			w.Stop(t, name)
		}
		if err := server.Close(); err != nil {
			t.Errorf("stop toxiproxy: %v", err)
		}
	})
	if opts.ManualStart {
		return w
	}
	w.StartAll(t)
	for _, name := range opts.Regions { // A region can be ready a moment before it has verified its log, which handles need.
		Eventually(t, Timeout, func() string { return w.Status(t, name).Handles.RejectionReason })
	}
	w.waitForPins(t)
	return w
}

// waitForPins waits until every pin is in effect in its home region, which first needs a report from each peer.
func (w *World) waitForPins(t testing.TB) {
	t.Helper()
	for prefix, home := range w.opts.Pins {
		Eventually(t, Timeout, func() string {
			if w.QueryInt(t, home, "select count(*) from pin where starts_with($1, prefix)", prefix) == 0 {
				return prefix + " is not pinned to " + home
			}
			return ""
		})
	}
}

// newTopology returns a topology on free ports, including a proxy listener for each server of a NATS cluster.
func (w *World) newTopology(t testing.TB) *topology.Topology {
	t.Helper()
	topo := porttest.Topology(t, w.opts.RTT, w.opts.Regions...)
	topo.Relay = topology.Relay{Enabled: w.opts.RelayAfter > 0, AfterUnreachableFor: w.opts.RelayAfter}
	topo.Pins = w.opts.Pins
	name := w.opts.NATSClusterRegion
	if name == "" {
		return topo
	}
	if w.opts.ShareNATSWith != nil {
		w.NATS = w.opts.ShareNATSWith.NATS
	} else {
		w.NATS = newNATSCluster(t)
	}
	i := slices.Index(w.opts.Regions, name)
	topo.Regions[i].NATS, topo.Regions[i].NATSMonitor = "", ""
	topo.NATS = topology.NATSClusters{URL: map[string]string{name: w.NATS.URL()}, NamePrefix: w.opts.NATSWorldName}
	for _, l := range topo.AllLinks() {
		if topo.Links.Listeners[l.Name()] == "" {
			topo.Links.Listeners[l.Name()] = porttest.Address(t)
		}
	}
	return topo
}

// Config returns the configuration with which the named region starts.
func (w *World) Config(name string) node.Config {
	c := node.Config{
		Region: name, Topology: w.Topology, DSN: w.DSN(name), StoreDir: w.dir + "/" + name,
		Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})).With("region", name),
	}
	if w.opts.AdjustConfig != nil {
		w.opts.AdjustConfig(&c)
	}
	return c
}

// StartAll starts every region that does not run, and waits until all are ready.
func (w *World) StartAll(t testing.TB) {
	t.Helper()
	for _, name := range w.opts.Regions {
		if w.runningRegions[name] == nil {
			w.StartWithoutWaiting(t, name)
		}
	}
	for _, name := range w.opts.Regions {
		w.WaitReady(t, name)
	}
}

func (w *World) Start(t testing.TB, name string) {
	t.Helper()
	w.StartWithoutWaiting(t, name)
	w.WaitReady(t, name)
}

// StartWithoutWaiting starts a region without waiting for it.
func (w *World) StartWithoutWaiting(t testing.TB, name string) {
	t.Helper()
	c := w.Config(name)
	changes := make(chan *topology.Topology)
	c.TopologyReloads = &topology.ReloadFeed{Topologies: changes}
	n, err := node.New(t.Context(), c)
	if err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	r := &runningRegion{node: n, stop: cancel, done: make(chan error, 1), topologyReloads: changes}
	go func() { r.done <- n.Run(ctx) }()
	w.runningRegions[name] = r
}

// HandOverWrites takes the step of a graceful shutdown that precedes Stop.
func (w *World) HandOverWrites(t testing.TB, name string) {
	w.runningRegions[name].node.HandOverWrites(t.Context())
}

// Stop stops a region and waits until it has exited.
func (w *World) Stop(t testing.TB, name string) {
	t.Helper()
	r := w.runningRegions[name]
	if r == nil {
		t.Fatalf("stop %s: it does not run", name)
	}
	r.stop()
	w.WaitExited(t, name)
}

// ReloadTopology makes a running region reload its configuration, as if topology.yaml had changed to topo.
func (w *World) ReloadTopology(t testing.TB, name string, topo *topology.Topology) {
	t.Helper()
	select {
	case w.runningRegions[name].topologyReloads <- topo:
	case <-time.After(Timeout):
		t.Fatalf("%s has not applied the changed topology.yaml", name)
	}
}

// WaitExited waits until a region has exited.
func (w *World) WaitExited(t testing.TB, name string) {
	t.Helper()
	r := w.runningRegions[name]
	delete(w.runningRegions, name)
	select {
	case err := <-r.done:
		if err != nil {
			t.Errorf("%s ended: %v", name, err)
		}
	case <-time.After(30 * time.Second):
		t.Errorf("%s does not stop", name)
	}
}

func (w *World) RegionNames() []string { return w.opts.Regions }
