package router

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

const (
	drainTimeout = 10 * time.Second // for requests under way when the router stops
)

// Config sets a Router. Only Region is required.
type Config struct {
	Region  string            // the place of this router and its clients, by its name in the topology
	Policy  Policy            // how far away a region is; defaults to Static
	Console Console           // answers /console and below
	Trust   *trust.Trust      // of this router; defaults to none. It is watched while the router serves
	Reloads *topology.Reloads // of topology.yaml; defaults to none
	Log     *slog.Logger      // defaults to slog.Default()

	CheckInterval time.Duration // between two checks of a region; defaults to 250 ms
	CheckSlack    time.Duration // how much longer than the round trip a check may take; defaults to 1 s, as busy machines are late
	Hold          time.Duration // how long a region is avoided after a move to it was called off; defaults to 5 s
	Timeout       time.Duration // until an answer begins, with all repeats, besides the wait of the Prefer header; defaults to 10 s
	HeadTimeout   time.Duration // for a client to send a request's line and headers; defaults to 10 s
	BodyTimeout   time.Duration // for each share of a body, which is 1 KiB for each second of it; defaults to 30 s
	WriteTimeout  time.Duration // for a client to take each such share of an answer; defaults to 1 m
}

// Console is a page that is kept up to date while Run runs.
type Console interface {
	http.Handler
	Run(ctx context.Context) error
}

func (c Config) withDefaults() Config {
	c.Policy = cmp.Or(c.Policy, Static)
	c.Log = cmp.Or(c.Log, slog.Default())
	c.CheckInterval = cmp.Or(c.CheckInterval, 250*time.Millisecond)
	c.CheckSlack = cmp.Or(c.CheckSlack, time.Second)
	c.Hold = cmp.Or(c.Hold, 5*time.Second)
	c.Timeout = cmp.Or(c.Timeout, 10*time.Second)
	c.HeadTimeout = cmp.Or(c.HeadTimeout, 10*time.Second)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, httpserver.BodyTimeout)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, httpserver.WriteTimeout)
	return c
}

func (c Config) validate() error {
	if c.Policy != Static && c.Policy != Measured {
		return fmt.Errorf("router: unknown policy %q: use %s or %s", c.Policy, Static, Measured)
	}
	return nil
}
