package console

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Config sets a Console.
type Config struct {
	Trust  *trust.Trust // by which regions are asked; defaults to none
	Title  string       // defaults to "all regions"
	Region string       // where the console runs: it shows the pinned records of no other; defaults to none
	Log    *slog.Logger // defaults to slog.Default()

	Interval          time.Duration // between two snapshots; defaults to 1 s
	Window            time.Duration // of quantiles and rates; defaults to 5 s
	DigestInterval    time.Duration // between two comparisons of all rows, at least; defaults to 3 s
	MaxDigestInterval time.Duration // and at most, however long they take; defaults to 5 min

	// Links asks toxiproxy for the state of the links. If it is nil, only the regions' connections are known.
	Links func(context.Context) ([]Wire, error)

	// Chaos is the program that the buttons run. Without it there are no buttons.
	Chaos        string
	Root         string        // directory of the topology.yaml of the stack that Chaos breaks
	FaultTimeout time.Duration // defaults to 10 min: Chaos waits for the stack's lock, and for a region to catch up
	Listener     net.Addr      // what the console is served on; required with Chaos and Load

	// Load sends load to the stack until its context ends. Without it the page cannot start any.
	Load    func(context.Context) error
	LoadFor time.Duration // after which it ends; defaults to 5 min
	// Pins returns the pins that the router knows. Defaults to those of the topology.
	Pins func() region.Pins
}

// Wire is the state of one link that carries the data of From to To.
type Wire struct {
	From, To    string
	RTT, Jitter time.Duration
	State       string // Healthy, or how it fails
}

// Healthy is the State of a Wire that carries bytes.
const Healthy = "healthy"

func (c Config) withDefaults() Config {
	c.Title = cmp.Or(c.Title, "all regions")
	c.Log = cmp.Or(c.Log, slog.Default())
	c.Interval = cmp.Or(c.Interval, time.Second)
	c.Window = cmp.Or(c.Window, 5*time.Second)
	c.DigestInterval = cmp.Or(c.DigestInterval, 3*time.Second)
	c.MaxDigestInterval = cmp.Or(c.MaxDigestInterval, 5*time.Minute)
	c.FaultTimeout = cmp.Or(c.FaultTimeout, 10*time.Minute)
	c.LoadFor = cmp.Or(c.LoadFor, 5*time.Minute)
	return c
}

func (c Config) validate() error {
	if (c.Chaos != "" || c.Load != nil) && !loopback.Address(c.Listener) {
		return fmt.Errorf("console: faults are for a stack on this machine, and %v can be reached from elsewhere: serve on 127.0.0.1, or without them", c.Listener)
	}
	return nil
}

// dial connects to the regions of a world.
func (c Config) dial(top *topology.Topology) trust.Dial {
	return c.Trust.Dialer(new(net.Dialer).DialContext, func() *topology.Topology { return top })
}
