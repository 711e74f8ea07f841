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

func (p positions) Shorten(v crdt.Vector) crdt.Vector      { return p.Look().Shorten(v) }
func (p positions) Lengthen(v crdt.Vector) crdt.Vector     { return p.Look().Lengthen(v) }
func (p positions) WithoutLost(v crdt.Vector) crdt.Vector  { return p.Look().WithoutLost(v) }
func (p positions) Reachable(name string) bool             { return p.Look().Reachable(name) }
func (p positions) RegionExists(name string) bool          { return p.Look().RegionExists(name) }
func (p positions) RoutesTo(name string) []string          { return p.Look().RoutesTo(name) }
func (p positions) PeersWithout(f region.Feature) []string { return p.Look().PeersWithout(f) }
func (p positions) NumRegistered() int                     { return p.Look().NumRegistered() }
func (p positions) WorldClock() time.Time                  { return p.Look().WorldClock() }
func (p positions) Alone() bool                            { return p.Look().Alone() }
func (p positions) Disagreement() string                   { return p.Look().Disagreement() }
func (p positions) PeerHead(name string) region.Position   { return p.Look().PeerHead(name) }
func (p positions) Departed(name string) bool              { return p.Look().Departed(name) }
func (p positions) CanSettle() bool                        { return p.Look().CanSettle() }
func (p positions) Tills() region.Tills                    { return p.Look().Tills() }
