package node

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// trackerAdapter adapts the tracker to the Positions interfaces of api, handles, escrow and feed. Each call uses a fresh
// position.View.
type trackerAdapter struct{ *position.Tracker }

func (p trackerAdapter) ShortenVector(v crdt.Vector) crdt.Vector { return p.View().ShortenVector(v) }
func (p trackerAdapter) ExpandVector(v crdt.Vector) crdt.Vector  { return p.View().ExpandVector(v) }
func (p trackerAdapter) WithoutLostEntries(v crdt.Vector) crdt.Vector {
	return p.View().WithoutLostEntries(v)
}
func (p trackerAdapter) Reachable(name string) bool    { return p.View().Reachable(name) }
func (p trackerAdapter) RegionExists(name string) bool { return p.View().RegionExists(name) }
func (p trackerAdapter) RoutesTo(name string) []string { return p.View().RoutesTo(name) }
func (p trackerAdapter) PeersWithoutFeature(f region.FeatureCheck) []string {
	return p.View().PeersWithoutFeature(f)
}

func (p trackerAdapter) NumRegisteredPeers() int              { return p.View().NumRegisteredPeers() }
func (p trackerAdapter) WorldClock() time.Time                { return p.View().MedianClockTime() }
func (p trackerAdapter) Isolated() bool                       { return p.View().Isolated() }
func (p trackerAdapter) TopologyMismatch() string             { return p.View().TopologyMismatch() }
func (p trackerAdapter) PeerHead(name string) region.Position { return p.View().PeerHead(name) }
func (p trackerAdapter) FullyRemoved(name string) bool        { return p.View().FullyRemoved(name) }

func (p trackerAdapter) CanResolveReservations() bool          { return p.View().CanResolveReservations() }
func (p trackerAdapter) EscrowAccounts() region.EscrowAccounts { return p.View().EscrowAccounts() }
