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
	world                   region.World // the membership in this region's topology.yaml
	changedAt               time.Time
	previousWorld           region.World // the membership before the last change, or zero if there was none
	mayLackClaimsOrReleases bool         // whether handle claims or releases made under another topology.yaml may be missing here
	handoverCatchUpTarget   crdt.Vector  // the log positions that cover all claims made under the previous membership, or nil if unknown yet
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

// sameTopology reports whether p has the same topology.yaml as this region. Old builds that report no topology match.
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

// inContactWithSameTopology reports whether p is reachable, has sent a fresh report, and has the same topology.yaml.
func (v View) inContactWithSameTopology(p *peer) bool {
	return v.reachable(p) && v.acknowledgedBy(p) && v.sameTopology(p)
}

// isolationTimeout is how long a peer must have sent no report before it is certain to have noticed the partition too.
// It adds the report interval and the network delay to ReportTimeout.
const isolationTimeout = ReportTimeout + reportInterval + 500*time.Millisecond

// peersWithUnseenClaims returns the peers that may store handle claims or releases that this region has not seen.
//
// Every claim has two copies, so one unreachable peer is ignored if no other region was lost. That peer must have been
// isolated long enough to stop granting handles. The only peer is never ignored, because it may now run alone.
func (v View) peersWithUnseenClaims() []string {
	gone, missing := len(v.local.World.RegionsRemovedIn(v.membership.world)), []*peer(nil)
	// Two quick topology changes can leave the first one unsaved. So also count the regions that the last change
	// removed.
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
	case v.handlesMayHaveNewOwners():
		return "no other region is reachable, and the others may have another topology.yaml"
	case !v.HasAllOwnHandleWrites():
		return "a peer may know of decisions that this region's database lacks"
	case v.membership.mayLackClaimsOrReleases && len(v.peersWithUnseenClaims()) > 0:
		return fmt.Sprintf("topology.yaml has changed, and %s may know of decisions from before", strings.Join(v.peersWithUnseenClaims(), " or "))
	case v.membership.mayLackClaimsOrReleases:
		return "topology.yaml has changed, and decisions from before are still being applied"
	}
	return ""
}

// handlesMayHaveNewOwners reports whether this region is cut off from all peers, and has at least two. Two peers can
// take over its handles (unique names), because a claim needs only two copies.
func (v View) handlesMayHaveNewOwners() bool { return len(v.peers) > 1 && v.Isolated() }

// Isolated reports whether the region has registered peers, but none of them is both reporting and using the same
// topology.yaml. No peer could then replicate a claim of a handle.
func (v View) Isolated() bool {
	registered := v.registeredPeers()
	return len(registered) > 0 && !slices.ContainsFunc(registered, func(p *peer) bool { return v.isReporting(p) && v.sameTopology(p) })
}

// MembershipToStore returns the membership to save in the database. A leaving region saves the one without itself. The
// result is zero, meaning save nothing, until the region has caught up after a change of topology.yaml.
func (v View) MembershipToStore() region.World {
	if !v.leavingSince.IsZero() {
		return v.membershipAfterLeaving
	}
	if v.local == nil || v.membership.mayLackClaimsOrReleases || v.TopologyMismatch() != "" {
		return region.World{}
	}
	return v.membership.world
}
