package console

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Console serves the web console and its data.
type Console struct {
	cfg          Config
	top          *topology.Topology
	hub          *hub
	routes       http.Handler
	faultSlots   chan struct{} // a semaphore for fault commands in progress
	requestSlots chan struct{} // a semaphore that limits the browser requests waiting for regions
	client       *http.Client  // sends requests to regions on behalf of the browser
	load         *loadRunner
}

// New validates cfg and returns a console for the regions of the topology.
func New(cfg Config, top *topology.Topology) (*Console, error) {
	cfg = cfg.withDefaults()
	if (cfg.Chaos != "" || cfg.Load != nil) && !loopback.IsAddress(cfg.Listener) {
		return nil, fmt.Errorf("console: faults are for a stack on this machine, and %v can be reached from elsewhere: serve on 127.0.0.1, or without them", cfg.Listener)
	}
	if cfg.Pins == nil {
		cfg.Pins = func() region.Pins { return top.Pins }
	}
	c := &Console{cfg: cfg, top: top, hub: newHub(), faultSlots: make(chan struct{}, maxFaults), requestSlots: make(chan struct{}, maxRegionRequests)}
	c.client = &http.Client{Transport: limitedTransport{&http.Transport{DialContext: cfg.dialer(top), DisableKeepAlives: true}}}
	c.load = &loadRunner{generate: cfg.Load}
	c.routes = c.mux()
	return c, nil
}

// Run gathers snapshots while at least one page is open. When ctx ends, it ends all event streams and any generated
// load.
func (c *Console) Run(ctx context.Context) error {
	defer c.load.close()
	defer c.hub.close()
	g := newGatherer(c.cfg, c.top)
	defer g.close()
	_ = poll.Until(ctx, c.cfg.Interval, func() (bool, error) { // the only possible error is the end of ctx
		for !c.hub.hasWatchers() {
			select {
			case <-c.hub.wake:
			case <-ctx.Done():
				return false, ctx.Err()
			}
		}
		c.publish(g.gather(ctx))
		return false, nil
	})
	return nil
}

func (c *Console) publish(s *Snapshot) {
	s.Load = c.load.state()
	data, err := json.Marshal(s)
	if err != nil {
		c.cfg.Log.Error("encode snapshot of the console", "err", err)
		return
	}
	c.hub.publish(message{id: s.At.UnixMilli(), data: data})
}

func (c *Console) describeWorld(role trust.Role) World {
	w := World{Title: c.cfg.Title, Regions: c.top.RegionNames(), Pairs: []Pair{}, Faults: c.cfg.Chaos != "", Load: c.cfg.Load != nil}
	w.Role, w.Pins = role.String(), map[string]string{}
	maps.Copy(w.Pins, c.cfg.Pins())
	if c.top.Relay.Enabled {
		w.Relay = c.top.Relay.AfterUnreachableFor.Seconds()
	}
	for i, a := range w.Regions {
		for _, b := range w.Regions[i+1:] {
			w.Pairs = append(w.Pairs, Pair{A: a, B: b, RTT: c.top.RoundTripTime(a, b).Seconds()})
		}
	}
	return w
}
