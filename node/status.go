package node

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/build"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
)

// Status returns the response to GET /status. It does not use the database.
func (n *Node) Status(context.Context) (region.Status, error) {
	r, view := n.tracker.Readiness(), n.tracker.View()
	permitted := r.OwnLogState.Permissions() & r.DataState.Permissions()
	if !view.HasAllOwnHandleWrites() {
		permitted &^= recovery.MayLeadHandles
	}
	s := region.Status{
		Version: build.Release,
		Region:  n.cfg.Region, Ready: r.Ready, NotReadyReason: r.Reason, Isolated: r.Ready && r.Isolated, StartedAt: n.startedAt, Instance: n.instanceID,
		Recovery: region.RecoveryStatus{LogState: string(r.OwnLogState), DataState: string(r.DataState), PermittedActions: permitted.Names()},
		Clock: region.Clock{
			Mode: string(n.cfg.Clock), SkewSeconds: n.clock.currentSkew().Seconds(), SecondsAheadOfMedian: view.ClockAheadOfMedian().Seconds(),
		},
		BlockedOn: map[string]string{}, Lag: map[string]region.LagStatus{},
		Peers: []region.PeerStatus{}, Links: []region.LinkStatus{}, StorageUsage: []region.StorageUsage{}, // empty slices, so that JSON has [] instead of null
		Handles: n.handleStatus(), DisabledGuards: n.cfg.Topology.Guards.Disabled(), Work: n.writer.Status(), GC: n.gc.Status(), Problems: n.problems(),
		Warnings: n.warnings(), Loops: n.watchdog.Status(),
	}
	local := view.Local()
	if local == nil {
		return s, nil
	}
	s.Epoch, s.Vector, s.StoredVector = local.Origin.Epoch, local.Applied.String(), local.Stored.String()
	s.Head = region.HeadStatus{Seq: local.Head.Seq, Ordinal: local.Head.Ordinal, Checksum: local.Head.Checksum.String()}
	for origin, w := range local.BlockedLogs {
		s.BlockedOn[origin.String()] = fmt.Sprintf("%s=%d for %s", w.MissingDep.Origin, w.MissingDep.Seq, time.Since(w.Since).Round(time.Millisecond))
	}
	for origin, lag := range view.Lag() {
		s.Lag[origin.String()] = region.LagStatus{
			Entries: lag.Entries, Writes: lag.Writes, Seconds: lag.Age.Seconds(), SecondsToCatchUp: lag.TimeToCatchUp.Seconds(), OriginUnreachable: lag.OriginUnreachable, RelayPeer: lag.RelayPeer,
		}
	}
	s.Indexes = n.store.Indexes().Status(n.indexDefinitions())
	s.Warnings = append(s.Warnings, n.gc.EmptyIndexWarnings()...)
	s.Bootstrap = n.bootstrapper.Status()
	space := n.monitor.latestSpaceUsage.Load()
	s.StorageUsage = append(s.StorageUsage, space.stores...)
	for _, p := range view.Peers() {
		s.Peers = append(s.Peers, peerStatus(p, local.Origin, space.retainedBytesByPeer[p.Region]))
	}
	for _, p := range n.peerLinks() {
		s.Links = append(s.Links, region.LinkStatus{Region: p.Name(), Up: p.Connected()})
	}
	return s, nil
}

// WorldStatus returns the response to GET /world. It does not use the database.
func (n *Node) WorldStatus() region.WorldStatus {
	world := n.tracker.View().World()
	s := region.WorldStatus{
		Region: n.cfg.Region, Members: world.Regions, TopologyDigest: world.Digest,
		RejectionReason: n.whyHandlesUnavailable(), Homes: n.election.HomeRegionStatuses(),
	}
	if a := n.election.Assignment(); a != nil {
		s.OwnersElected, s.AssignmentVersion, s.Members = a.HasLeaders() && !a.NeedsUnanimity, a.Version, a.Members
	}
	s.AcceptsClaims = s.RejectionReason == ""
	return s
}

// DatabaseAddress returns the address of the region's database, without a password.
func (n *Node) DatabaseAddress() string { return n.store.Address() }

func peerStatus(p position.PeerState, ownLog crdt.Origin, retainedBytes int64) region.PeerStatus {
	s := region.PeerStatus{
		Region: p.Region, RegisteredForRetention: p.Registered, Reachable: p.Reachable, Ready: p.Ready,
		SecondsSinceLastReport: -1, StoredSeq: p.Stored[ownLog], AppliedSeq: p.Applied[ownLog], RetainedLogBytes: retainedBytes,
	}
	if p.HasReported {
		s.SecondsSinceLastReport = p.SinceReport.Seconds()
	}
	return s
}

func (n *Node) handleStatus() region.HandleStatus {
	s := region.HandleStatus{
		Shards: n.topology.Load().Handles.Shards, OwnedShards: n.election.OwnedShards(), Durability: "peer", RejectionReason: n.whyHandlesUnavailable(),
	}
	s.AcceptsClaims = s.RejectionReason == ""
	if n.tracker.View().NumRegisteredPeers() == 0 && !n.election.UsesElectedLeaders() {
		s.Durability = "local"
	}
	return s
}

// whyHandlesUnavailable returns why the region accepts no claims of handles, or "" if it accepts them.
func (n *Node) whyHandlesUnavailable() string {
	if n.election.UsesElectedLeaders() {
		return n.election.WhyUnavailable()
	}
	if why := n.tracker.WhyCannotOwnHandles(); why != "" || !n.tracker.View().Isolated() {
		return why
	}
	return "no other region is reachable to confirm a decision"
}
