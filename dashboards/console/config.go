package console

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Config configures a Console.
type Config struct {
	Trust  *trust.Trust // the credentials for requests to regions; defaults to none
	Title  string       // defaults to "all regions"
	Region string       // the region in which the console runs, if any; records pinned to other regions are not shown
	Log    *slog.Logger // defaults to slog.Default()

	// RegionAddress is the host and port at which the console reaches Region. Defaults to its address in the topology.
	RegionAddress string

	SnapshotInterval  time.Duration // the time between snapshots; defaults to 1 s
	MetricsWindow     time.Duration // the period over which quantiles and rates are computed; defaults to 5 s
	DigestInterval    time.Duration // the minimum time between comparisons of all rows; defaults to 3 s
	MaxDigestInterval time.Duration // the maximum time between comparisons, however slow they are; defaults to 5 min

	// FetchProxyLinks asks toxiproxy for the state of the simulated network links. If it is nil, the console shows only
	// whether regions are connected to each other.
	FetchProxyLinks func(context.Context) ([]ProxyLink, error)

	// ChaosProgram is the path of the fault injection program that the page's buttons run. If it is empty, there are no such
	// buttons.
	ChaosProgram string
	StackDir     string        // the directory with the topology.yaml of the stack into which faults are injected
	FaultTimeout time.Duration // the time limit for injecting a fault; defaults to 10 min, because a restarted region may have to catch up
	ListenAddr   net.Addr      // the address on which the console is served; required for fault injection and load generation

	// GenerateLoad sends test traffic to the local cluster until its context ends. If it is nil, the page cannot start
	// load.
	GenerateLoad func(context.Context) error
	// PinnedPrefixes returns the key prefixes that are pinned to a region. Defaults to the prefixes in the topology.
	PinnedPrefixes func() region.Pins
}

// ProxyLink is the state of one toxiproxy link that carries data from the region From to the region To.
type ProxyLink struct {
	From, To    string
	RTT, Jitter time.Duration
	State       string // LinkHealthy, or the kind of failure
}

// LinkHealthy is the State of a ProxyLink that carries data.
const LinkHealthy = "healthy"

func (c Config) withDefaults() Config {
	c.Title = cmp.Or(c.Title, "all regions")
	c.Log = cmp.Or(c.Log, slog.Default())
	c.SnapshotInterval = cmp.Or(c.SnapshotInterval, time.Second)
	c.MetricsWindow = cmp.Or(c.MetricsWindow, 5*time.Second)
	c.DigestInterval = cmp.Or(c.DigestInterval, 3*time.Second)
	c.MaxDigestInterval = cmp.Or(c.MaxDigestInterval, 5*time.Minute)
	c.FaultTimeout = cmp.Or(c.FaultTimeout, 10*time.Minute)
	return c
}

// dialer returns the dial function for connections to the regions of the topology.
func (c Config) dialer(top *topology.Topology) trust.Dial {
	base := trust.Redirect(new(net.Dialer).DialContext, top.Address(c.Region, c.Region, topology.HTTP), c.RegionAddress)
	return c.Trust.Dialer(base, func() *topology.Topology { return top })
}
