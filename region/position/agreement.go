package position

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// membership tracks the region's topology.yaml across changes (I10). Regions with different files could assign one
// handle to two owners, or to an owner that lacks the decisions of its predecessor.
type membership struct {
	world            region.World // the membership in this region's topology.yaml
	changedAt        time.Time
	previous         region.World // the membership before the last change, or zero if there was none
	mayLackDecisions bool         // whether decisions about handles from another membership may be missing here
	target           crdt.Vector  // the positions that cover those decisions, or nil until enough peers have reported
}

// World returns the membership in this region's topology.yaml.
func (v View) World() region.World {
	return v.membership.world
}

// reportedWorld returns the membership to put in reports. Peers take over handles once they see a new membership, so
// the previous one is reported until the writer has committed all decisions that it made under that one.
func (v View) reportedWorld() region.World {
	if a := v.membership; a.previous.Digest != "" && !v.heartbeat.After(a.changedAt) {
		return a.previous
	}
	return v.membership.world
}

// sameTopology reports whether p has the same topology.yaml as this region. The first release does not report its
// topology, and is assumed to match.
func (v View) sameTopology(p *peer) bool {
	return p.report.WorldDigest == "" || p.report.WorldDigest == v.membership.world.Digest
}

// whyUnlisted returns a reason not to serve if no reachable peer lists this region in its topology.yaml, and ""
// otherwise. Such peers would not read this region's writes, and might delete tombstones that it needs (I7).
func (v View) whyUnlisted() string {
	name := ""
	for _, p := range v.peers {
		if p.lastSeen.IsZero() {
			continue
		}
		if _, known := p.report.Echoes[v.self]; known || v.sameTopology(p) {
			return ""
		}
		if v.reachable(p) {
			name = p.name
		}
	}
	if name == "" {
		return ""
	}
	return fmt.Sprintf("no reachable region has this one in its topology.yaml: give %s the current file, and restart it", name)
}

// TopologyMismatch describes the reachable peers whose topology.yaml differs from this region's, or returns "".
func (v View) TopologyMismatch() string {
	others := v.peersWhere(func(p *peer) bool { return v.reachable(p) && !v.sameTopology(p) })
	if len(others) == 0 {
		return ""
	}
	return "regions, shards, owners or pins in topology.yaml differ from those of " + strings.Join(peerNames(others), " and ")
}

// inContact reports whether p is reachable, has acknowledged this process, and has the same topology.yaml.
func (v View) inContact(p *peer) bool {
	return v.reachable(p) && v.acknowledgedBy(p) && v.sameTopology(p)
}

// isolationTimeout is how long a peer must have sent no report before it is certain to have noticed the partition too.
// It adds the report interval and the network delay to ReportTimeout.
const isolationTimeout = ReportTimeout + reportInterval + 500*time.Millisecond

// peersWithUnknownDecisions returns the peers that may store decisions about handles which are missing here.
//
// Each decision is stored by two regions, so one of several peers may be ignored, provided that no other region was
// lost, and that the peer has been isolated long enough to have stopped leading. A sole peer is never ignored, because
// it may have run as a world of one region.
func (v View) peersWithUnknownDecisions() []string {
	gone, missing := len(v.local.World.RemovedIn(v.membership.world)), []*peer(nil)
	if v.local.World.Digest != v.membership.world.Digest { // The database may have missed a membership that lasted under a second.
		gone = max(gone, len(v.membership.previous.RemovedIn(v.membership.world)))
	}
	for _, p := range v.peers {
		switch present := v.inContact(p); {
		case present && !p.report.MayLackDecisions:
		case present || !p.registered && !v.reachable(p):
			gone++
		default:
			missing = append(missing, p)
		}
	}
	if gone == 0 && len(missing) == 1 && len(v.peers) > 1 && v.sinceReport(missing[0]) >= isolationTimeout {
		return nil
	}
	return peerNames(missing)
}

// whyNotLeading returns why this region must not claim or release handles as their fixed owner, or "" if it may.
func (v View) whyNotLeading() string {
	switch disagreement := v.TopologyMismatch(); {
	case v.local == nil:
		return "the database is not open"
	case disagreement != "":
		return disagreement
	case v.mayBeReplaced():
		return "no other region is reachable, and the others may have another topology.yaml"
	case !v.HasOwnDecisions():
		return "a peer may know of decisions that this region's database lacks"
	case v.membership.mayLackDecisions && len(v.peersWithUnknownDecisions()) > 0:
		return fmt.Sprintf("topology.yaml has changed, and %s may know of decisions from before", strings.Join(v.peersWithUnknownDecisions(), " or "))
	case v.membership.mayLackDecisions:
		return "topology.yaml has changed, and decisions from before are still being applied"
	}
	return ""
}

// mayBeReplaced reports whether this region is isolated from two or more peers. They could have taken over its handles,
// because a decision needs only an owner and one confirming peer.
func (v View) mayBeReplaced() bool { return len(v.peers) > 1 && v.Isolated() }

// Isolated reports whether the region has registered peers, but none that could confirm a decision now.
func (v View) Isolated() bool {
	registered := v.registered()
	return len(registered) > 0 && !slices.ContainsFunc(registered, func(p *peer) bool { return v.isReporting(p) && v.sameTopology(p) })
}

// SettledWorld returns the membership that the database should record: the current one or, if the region is leaving,
// the one that continues without it. It is zero while decisions from another membership may be missing.
func (v View) SettledWorld() region.World {
	if !v.leavingSince.IsZero() {
		return v.remainingWorld
	}
	if v.local == nil || v.membership.mayLackDecisions || v.TopologyMismatch() != "" {
		return region.World{}
	}
	return v.membership.world
}
