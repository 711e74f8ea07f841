package node

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// positions adapts the tracker to the Positions interfaces of api, handles, escrow and feed. Each call uses a fresh
// position.View.
type positions struct{ *position.Tracker }

func (p positions) ShortenVector(v crdt.Vector) crdt.Vector { return p.View().ShortenVector(v) }
func (p positions) ExpandVector(v crdt.Vector) crdt.Vector  { return p.View().ExpandVector(v) }
func (p positions) WithoutLostEntries(v crdt.Vector) crdt.Vector {
	return p.View().WithoutLostEntries(v)
}
func (p positions) Reachable(name string) bool    { return p.View().Reachable(name) }
func (p positions) RegionExists(name string) bool { return p.View().RegionExists(name) }
func (p positions) RoutesTo(name string) []string { return p.View().RoutesTo(name) }
func (p positions) PeersWithout(f region.FeatureCheck) []string {
	return p.View().PeersWithoutFeature(f)
}
func (p positions) NumRegistered() int                    { return p.View().NumRegisteredPeers() }
func (p positions) WorldClock() time.Time                 { return p.View().MedianClockTime() }
func (p positions) Isolated() bool                        { return p.View().Isolated() }
func (p positions) TopologyMismatch() string              { return p.View().TopologyMismatch() }
func (p positions) PeerHead(name string) region.Position  { return p.View().PeerHead(name) }
func (p positions) FullyRemoved(name string) bool         { return p.View().FullyRemoved(name) }
func (p positions) CanSettle() bool                       { return p.View().CanResolveReservations() }
func (p positions) EscrowAccounts() region.EscrowAccounts { return p.View().EscrowAccounts() }
