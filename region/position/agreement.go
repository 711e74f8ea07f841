package position

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// membershipState tracks changes of the region's topology.yaml, so that each handle (unique name) has one owner (I10).
// Regions with different files could assign a handle to two owners, or to an owner that lacks the claims granted by its
// predecessor.
type membershipState struct {
	world                  region.World // the membership in this region's topology.yaml
	changedAt              time.Time
	previousWorld          region.World // the membership before the last change, or zero if there was none
	mayLackHandleDecisions bool         // whether handle claims or releases made under another topology.yaml may be missing here
	handoverTarget         crdt.Vector  // log positions to apply to get the missing handle claims; nil until enough peers have reported
}

// World returns the membership in this region's topology.yaml.
func (v View) World() region.World {
	return v.membership.world
}

// membershipToReport returns the membership to announce in this region's status reports. After a change it returns the
// previous membership until the writer's next heartbeat. Peers take over handles as soon as they see the new
// membership, so claims in progress must be committed first.
func (v View) membershipToReport() region.World {
	if a := v.membership; a.previousWorld.Digest != "" && !v.lastWriterHeartbeat.After(a.changedAt) {
		return a.previousWorld
	}
	return v.membership.world
}

// sameTopology reports whether p has the same topology.yaml as this region. The first release does not report its
// topology, and is assumed to match.
func (v View) sameTopology(p *peer) bool {
	return p.lastReport.WorldDigest == "" || p.lastReport.WorldDigest == v.membership.world.Digest
}

// whyUnlistedByPeers returns a reason not to serve if no reachable peer lists this region in its topology.yaml, and ""
// otherwise. Such peers would not read this region's writes, and might delete tombstones that it needs (I7).
func (v View) whyUnlistedByPeers() string {
	name := ""
	for _, p := range v.peers {
		if p.lastSeen.IsZero() {
			continue
		}
		if _, known := p.lastReport.Echoes[v.self]; known || v.sameTopology(p) {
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

// inContactWithSameTopology reports whether p is reachable, has acknowledged this process, and has the same topology.yaml.
func (v View) inContactWithSameTopology(p *peer) bool {
	return v.reachable(p) && v.acknowledgedBy(p) && v.sameTopology(p)
}

// isolationTimeout is how long a peer must have sent no report before it is certain to have noticed the partition too.
// It adds the report interval and the network delay to ReportTimeout.
const isolationTimeout = ReportTimeout + reportInterval + 500*time.Millisecond

// peersWithUnseenClaims returns the peers that may store claims or releases of handles that this region has not
// seen.
//
// Each claim or release is stored by two regions, so a single unreachable peer is left out if all of these hold:
//
//   - No other region was lost.
//   - The peer has been isolated long enough to have stopped granting handles.
//   - It is not the only peer. An only peer may have been reconfigured to run alone.
func (v View) peersWithUnseenClaims() []string {
	gone, missing := len(v.local.World.RegionsRemovedIn(v.membership.world)), []*peer(nil)
	// The membership is stored only once a second, so the database may have missed the previous one. Count the regions
	// removed since that membership too.
	if v.local.World.Digest != v.membership.world.Digest {
		gone = max(gone, len(v.membership.previousWorld.RegionsRemovedIn(v.membership.world)))
	}
	for _, p := range v.peers {
		switch present := v.inContactWithSameTopology(p); {
		case present && !p.lastReport.MayLackHandleWrites:
		case present || !p.registeredForRetention && !v.reachable(p):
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

// whyCannotOwnHandles returns why this region must not grant or release the handles (unique names) that topology.yaml assigns
// to it, or "" if it may. It applies only when leaders are not elected.
func (v View) whyCannotOwnHandles() string {
	switch disagreement := v.TopologyMismatch(); {
	case v.local == nil:
		return "the database is not open"
	case disagreement != "":
		return disagreement
	case v.peersMayHaveTakenOver():
		return "no other region is reachable, and the others may have another topology.yaml"
	case !v.HasAllOwnHandleWrites():
		return "a peer may know of decisions that this region's database lacks"
	case v.membership.mayLackHandleDecisions && len(v.peersWithUnseenClaims()) > 0:
		return fmt.Sprintf("topology.yaml has changed, and %s may know of decisions from before", strings.Join(v.peersWithUnseenClaims(), " or "))
	case v.membership.mayLackHandleDecisions:
		return "topology.yaml has changed, and decisions from before are still being applied"
	}
	return ""
}

// peersMayHaveTakenOver reports whether other regions may have taken over this region's handles (unique names). That is
// possible if it is cut off from two or more peers, because granting a handle takes only an owner and one confirming
// peer.
func (v View) peersMayHaveTakenOver() bool { return len(v.peers) > 1 && v.Isolated() }

// Isolated reports whether the region has registered peers, but none of them is both reporting and using the same
// topology.yaml. No peer could then replicate a claim of a handle.
func (v View) Isolated() bool {
	registered := v.registeredPeers()
	return len(registered) > 0 && !slices.ContainsFunc(registered, func(p *peer) bool { return v.isReporting(p) && v.sameTopology(p) })
}

// MembershipToStore returns the membership that the writer should store in the database. Normally that is the current
// membership. For a region that is being removed, it is the membership of the remaining regions. The result is zero, so
// that nothing is stored, while handle claims made under another topology.yaml may be missing here.
func (v View) MembershipToStore() region.World {
	if !v.leavingSince.IsZero() {
		return v.membershipAfterLeaving
	}
	if v.local == nil || v.membership.mayLackHandleDecisions || v.TopologyMismatch() != "" {
		return region.World{}
	}
	return v.membership.world
}
