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
	cfg              Config
	topology         *topology.Topology
	hub              *broadcastHub
	routes           http.Handler
	faultSemaphore   chan struct{} // a semaphore for fault commands in progress
	requestSemaphore chan struct{} // a semaphore that limits the browser requests waiting for regions
	client           *http.Client  // sends requests to regions on behalf of the browser
	load             *loadRunner
}

// New validates cfg and returns a console for the regions of the topology.
func New(cfg Config, top *topology.Topology) (*Console, error) {
	cfg = cfg.withDefaults()
	if (cfg.ChaosProgram != "" || cfg.GenerateLoad != nil) && !loopback.IsAddress(cfg.ListenAddr) {
		return nil, fmt.Errorf("console: faults are for a stack on this machine, and %v can be reached from elsewhere: serve on 127.0.0.1, or without them", cfg.ListenAddr)
	}
	if cfg.PinnedPrefixes == nil {
		cfg.PinnedPrefixes = func() region.Pins { return top.Pins }
	}
	c := &Console{cfg: cfg, topology: top, hub: newBroadcastHub(), faultSemaphore: make(chan struct{}, maxConcurrentFaults), requestSemaphore: make(chan struct{}, maxConcurrentRegionRequests)}
	c.client = &http.Client{Transport: sizeLimitedTransport{&http.Transport{DialContext: cfg.dialer(top), DisableKeepAlives: true}}}
	c.load = &loadRunner{generate: cfg.GenerateLoad}
	c.routes = c.newMux()
	return c, nil
}

// Run gathers snapshots while at least one page is open. When ctx ends, it ends all event streams and any generated
// load.
func (c *Console) Run(ctx context.Context) error {
	defer c.load.close()
	defer c.hub.close()
	g := newSnapshotGatherer(c.cfg, c.topology)
	defer g.close()
	_ = poll.Until(ctx, c.cfg.SnapshotInterval, func() (bool, error) { // the only possible error is the end of ctx
		for !c.hub.hasWatchers() {
			select {
			case <-c.hub.watcherJoined:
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
	c.hub.publish(encodedSnapshot{id: s.At.UnixMilli(), data: data})
}

func (c *Console) describeCluster(role trust.Role) ClusterInfo {
	w := ClusterInfo{Title: c.cfg.Title, Regions: c.topology.RegionNames(), RegionPairs: []RegionPair{}, CanInjectFaults: c.cfg.ChaosProgram != "", CanGenerateLoad: c.cfg.GenerateLoad != nil}
	w.ViewerRole, w.RegionByPinnedPrefix = role.String(), map[string]string{}
	maps.Copy(w.RegionByPinnedPrefix, c.cfg.PinnedPrefixes())
	if c.topology.Relay.Enabled {
		w.RelayAfterSeconds = c.topology.Relay.AfterUnreachableFor.Seconds()
	}
	for i, a := range w.Regions {
		for _, b := range w.Regions[i+1:] {
			w.RegionPairs = append(w.RegionPairs, RegionPair{RegionA: a, RegionB: b, RTT: c.topology.RoundTripTime(a, b).Seconds()})
		}
	}
	return w
}
