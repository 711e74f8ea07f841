package node

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// peers are the links to all other regions.
func (n *Node) peers() []*link {
	if links := n.links.Load(); links != nil {
		return *links
	}
	return nil
}

// follow reads the peers' logs, and applies each change of topology.yaml, until ctx is cancelled or this region
// has left the world.
func (n *Node) follow(ctx context.Context) error {
	defer func() { n.closeLinks(n.parting) }()
	for {
		for _, l := range n.peers() {
			l.start(ctx)
		}
		var look <-chan time.Time
		if len(n.parting) > 0 {
			look = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-look:
			n.part(func(l *link) bool { return !l.Connected() || time.Since(l.removed) > partWithin })
		case next := <-n.cfg.Reloads.Files:
			if _, err := next.Region(n.cfg.Region); err != nil {
				return n.leave(ctx, next)
			}
			if err := n.takeUp(next); err != nil {
				n.cfg.Reloads.Refuse(n.cfg.Logger, err)
				continue
			}
			n.cfg.Logger.Info("topology.yaml applied", "regions", next.Names())
		}
	}
}

// takeUp makes next the topology.yaml that counts: it connects to peers that are new or have moved. After an error
// nothing has changed.
func (n *Node) takeUp(next *topology.Topology) error {
	was := n.peers()
	var links, added []*link
	for _, r := range n.routes(next) {
		if i := slices.IndexFunc(was, func(l *link) bool { return l.route == r }); i >= 0 {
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
	n.tracker.SetUnpin(next.Unpin)
	n.tracker.Believe(next.World()) // before a request may see who owns a handle in it
	n.topology.Store(next)
	n.drop(slices.DeleteFunc(slices.Clone(was), func(l *link) bool { return slices.Contains(links, l) }), next)
	for _, l := range added {
		n.registry.MustRegister(l.metrics) // after those of a link that it replaces have gone
	}
	if !reflect.DeepEqual(next.Fixed(n.cfg.Region), n.cfg.Topology.Fixed(n.cfg.Region)) {
		n.cfg.Logger.Warn("some changes of topology.yaml need a restart of this region: all but those of regions, links, rtt, handles, witness, generation, origins, pins and unpin")
	}
	return nil
}

// partWithin bounds how long the log of a region that was removed is read on.
const partWithin = 10 * time.Minute

// drop closes links that are replaced. A region that was removed ends when all others have its log, so that is read
// until the link is down.
func (n *Node) drop(links []*link, next *topology.Topology) {
	n.part(func(l *link) bool { return slices.Contains(next.Names(), l.route.name) })
	for _, l := range links {
		if slices.Contains(next.Names(), l.route.name) || l.route.name == region.Witness {
			n.closeLinks([]*link{l})
			continue
		}
		l.removed = time.Now()
		n.parting = append(n.parting, l)
	}
}

// part closes some of the links to regions that were removed.
func (n *Node) part(over func(*link) bool) {
	n.parting = slices.DeleteFunc(n.parting, func(l *link) bool {
		if over(l) {
			n.closeLinks([]*link{l})
			n.tracker.Parted(l.route.name)
			return true
		}
		return false
	})
}

func (n *Node) closeLinks(links []*link) {
	for _, l := range links {
		n.registry.Unregister(l.metrics)
		l.Close()
	}
}

// leave ends this region's part in the world: it hands its handles over, accepts no more writes, and returns when those that
// stay store all that it does. A later topology.yaml may say that others stay.
func (n *Node) leave(ctx context.Context, next *topology.Topology) error {
	n.cfg.Logger.Info("the region is not in topology.yaml: it hands its handles over, and leaves")
	for ctx.Err() == nil {
		n.meet(next)
		waits, stop := context.WithCancel(ctx)
		left := make(chan bool, 1)
		go func() { left <- n.handOver(waits, next) }()
		select {
		case <-left:
			stop()
			return nil
		case newer := <-n.cfg.Reloads.Files: // others may stay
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

// handOver reports whether those that stay have all that this region had.
func (n *Node) handOver(ctx context.Context, next *topology.Topology) bool {
	n.election.Leave(ctx, next.World())
	if ctx.Err() != nil {
		return false
	}
	n.tracker.Leave(next.World())
	n.cfg.Logger.Info("the region accepts no more writes, and ends when the others have its log")
	if n.tracker.WaitLeft(ctx, next.Names()) != nil {
		return false
	}
	n.cfg.Logger.Info(region.Left)
	return true
}

// meet connects to the regions that stay if this one knows none of them: its last topology.yaml was that of a world of its own.
func (n *Node) meet(next *topology.Topology) {
	known := *n.topology.Load()
	if slices.ContainsFunc(next.Names(), func(name string) bool { return slices.Contains(known.Names(), name) }) {
		return
	}
	known.Regions = slices.Concat(known.Regions, next.Regions)
	if err := n.takeUp(&known); err != nil {
		n.cfg.Logger.Error("this region cannot reach those that stay, and waits for them", "why", err)
	}
}
