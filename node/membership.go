package node

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// peerLinks returns the current links to the other regions and to the witness.
func (n *Node) peerLinks() []*peerLink {
	if links := n.links.Load(); links != nil {
		return *links
	}
	return nil
}

// runPeerLinks starts an applier for each peer, and applies every reload of topology.yaml, until ctx is cancelled or this
// region has been decommissioned.
func (n *Node) runPeerLinks(ctx context.Context) error {
	defer func() { n.closeLinks(n.linksToRemovedRegions) }()
	loop := n.watchdog.Loop("topology")
	for {
		for _, l := range n.peerLinks() {
			l.start(ctx)
		}
		var look <-chan time.Time
		if len(n.linksToRemovedRegions) > 0 {
			look = time.After(time.Second)
		}
		loop.End(nil) // A refused file is a problem of its own.
		select {
		case <-ctx.Done():
			return nil
		case <-look:
			loop.Begin()
			n.closeDecommissionedLinks(func(l *peerLink) bool { return !l.Connected() || time.Since(l.removedAt) > decommissionTimeout })
		case next := <-n.cfg.TopologyReloads.Topologies:
			if _, err := next.Region(n.cfg.Region); err != nil {
				return n.decommission(ctx, next)
			}
			loop.Begin()
			if err := n.applyTopology(next); err != nil {
				n.cfg.TopologyReloads.RecordRefusal(n.cfg.Logger, err)
				continue
			}
			n.cfg.Logger.Info("topology.yaml applied", "regions", next.RegionNames())
		}
	}
}

// applyTopology makes next the current topology, and connects to peers that are new or have moved. On error nothing has
// changed.
func (n *Node) applyTopology(next *topology.Topology) error {
	was := n.peerLinks()
	var links, added []*peerLink
	for _, r := range n.streamEndpoints(next) {
		if i := slices.IndexFunc(was, func(l *peerLink) bool { return l.endpoint == r }); i >= 0 {
			links = append(links, was[i])
			continue
		}
		l, err := n.connect(r)
		if err != nil {
			n.closeLinks(added)
			return err
		}
		links, added = append(links, l), append(added, l)
	}
	n.links.Store(&links)
	n.tracker.SetPinsToRemove(next.PinsToRemove)
	n.tracker.SetMembership(next.World()) // must come first, so that the tracker knows of the change before any request uses the new topology
	n.topology.Store(next)
	n.retireLinks(slices.DeleteFunc(slices.Clone(was), func(l *peerLink) bool { return slices.Contains(links, l) }), next)
	for _, l := range added {
		n.registry.MustRegister(l.metrics) // only now that the replaced links have unregistered their metrics, which have the same names
	}
	if !reflect.DeepEqual(next.StartupSettings(n.cfg.Region), n.cfg.Topology.StartupSettings(n.cfg.Region)) {
		n.cfg.Logger.Warn("some changes of topology.yaml need a restart of this region: all but those of regions, links, rtt, handles, witness, generation, origins, indexes, pins and unpin")
	}
	return nil
}

// decommissionTimeout bounds how long this region keeps reading the log of a removed region.
const decommissionTimeout = 10 * time.Minute

// retireLinks closes the links that the new topology no longer uses. A link to a removed region stays open until that
// region disconnects, because the region exits only after its peers have read its whole log.
func (n *Node) retireLinks(links []*peerLink, next *topology.Topology) {
	n.closeDecommissionedLinks(func(l *peerLink) bool { return slices.Contains(next.RegionNames(), l.endpoint.name) })
	for _, l := range links {
		if slices.Contains(next.RegionNames(), l.endpoint.name) || l.endpoint.name == region.Witness {
			n.closeLinks([]*peerLink{l})
			continue
		}
		l.removedAt = time.Now()
		n.linksToRemovedRegions = append(n.linksToRemovedRegions, l)
	}
}

// closeDecommissionedLinks closes each link to a removed region for which shouldClose returns true.
func (n *Node) closeDecommissionedLinks(shouldClose func(*peerLink) bool) {
	n.linksToRemovedRegions = slices.DeleteFunc(n.linksToRemovedRegions, func(l *peerLink) bool {
		if shouldClose(l) {
			n.closeLinks([]*peerLink{l})
			n.tracker.MarkLinkClosed(l.endpoint.name)
			return true
		}
		return false
	})
}

func (n *Node) closeLinks(links []*peerLink) {
	for _, l := range links {
		n.registry.Unregister(l.metrics)
		l.Close()
	}
}

// decommission takes this region out of the deployment. It hands over its leadership for handles, stops accepting
// writes, and returns once the remaining regions store every entry that this region stores. Another reload of
// topology.yaml meanwhile may change which regions remain.
func (n *Node) decommission(ctx context.Context, next *topology.Topology) error {
	n.cfg.Logger.Info("the region is not in topology.yaml: it hands its handles over, and leaves")
	for ctx.Err() == nil {
		n.connectToRemainingRegions(next)
		waits, stop := context.WithCancel(ctx)
		left := make(chan bool, 1)
		go func() { left <- n.handOverToRemainingRegions(waits, next) }()
		select {
		case <-left:
			stop()
			return nil
		case newer := <-n.cfg.TopologyReloads.Topologies: // start over, because the set of remaining regions may have changed
			stop()
			if <-left {
				return nil
			}
			if _, err := newer.Region(n.cfg.Region); err == nil {
				n.cfg.Logger.Warn("the region is in topology.yaml again, but is about to leave: restart it to keep it")
				continue
			}
			next = newer
		}
	}
	return nil
}

// handOverToRemainingRegions gives up this region's leadership, stops writes, and waits until the regions in next store all of its
// entries. It returns false if ctx ends first.
func (n *Node) handOverToRemainingRegions(ctx context.Context, next *topology.Topology) bool {
	n.election.Leave(ctx, next.World())
	if ctx.Err() != nil {
		return false
	}
	n.HandOverWrites(ctx)
	n.tracker.BeginLeaving(next.World())
	n.cfg.Logger.Info("the region accepts no more writes, and ends when the others have its log")
	if n.tracker.WaitLogsHandedOver(ctx, next.RegionNames()) != nil {
		return false
	}
	n.cfg.Logger.Info(region.DecommissionedMessage)
	return true
}

// connectToRemainingRegions handles a new topology that shares no region with the current one. It connects to the new regions,
// so that this region can hand its log over to them.
func (n *Node) connectToRemainingRegions(next *topology.Topology) {
	known := *n.topology.Load()
	if slices.ContainsFunc(next.RegionNames(), func(name string) bool { return slices.Contains(known.RegionNames(), name) }) {
		return
	}
	known.Regions = slices.Concat(known.Regions, next.Regions)
	if err := n.applyTopology(&known); err != nil {
		n.cfg.Logger.Error("this region cannot reach the remaining regions, and waits for them", "why", err)
	}
}
