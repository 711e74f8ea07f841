package position

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// agreement is whether the regions have the same topology.yaml (I10). Otherwise a handle might have two
// owners, or an owner that does not know what the former one decided.
type agreement struct {
	world  region.World // of this region's topology.yaml
	since  time.Time
	former region.World // before; zero if there was none
	behind bool         // decisions from another world may be missing here
	target crdt.Vector  // what to apply to have them; nil until enough peers have reported
}

// World is the one of this region's topology.yaml.
func (v View) World() region.World {
	return v.agreement.world
}

// reportedWorld is the world that peers are told. They take over handles by it, so it is the one before until the
// writer has committed what it decided in that.
func (v View) reportedWorld() region.World {
	if a := v.agreement; a.former.Digest != "" && !v.heartbeat.After(a.since) {
		return a.former
	}
	return v.agreement.world
}

// agrees reports whether a peer has the same world. One of the first release does not say, and counts.
func (v View) agrees(p *peer) bool {
	return p.report.World == "" || p.report.World == v.agreement.world.Digest
}

// unknownToPeers says that no reachable region has this one in its topology.yaml. They would not read what is
// written here, and might delete tombstones that it needs (I7).
func (v View) unknownToPeers() string {
	name := ""
	for _, p := range v.peers {
		if p.lastSeen.IsZero() {
			continue
		}
		if _, known := p.report.Echoes[v.self]; known || v.agrees(p) {
			return ""
		}
		if v.reachable(p) {
			name = p.name
		}
	}
	if name == "" {
		return ""
	}
	return fmt.Sprintf("no reachable region has this one in its topology.yaml: give %s the present file, and restart it", name)
}

// Disagreement says which reachable peers have another world; "" if none has.
func (v View) Disagreement() string {
	others := v.which(func(p *peer) bool { return v.reachable(p) && !v.agrees(p) })
	if len(others) == 0 {
		return ""
	}
	return "regions, shards, owners or pins in topology.yaml differ from those of " + strings.Join(names(others), " and ")
}

// present reports whether a peer has answered this process, and has the same world.
func (v View) present(p *peer) bool { return v.reachable(p) && v.answers(p) && v.agrees(p) }

// outlasted is the silence after which a peer, too, considers itself cut off: the interval of reports and
// their time on the way come on top.
const outlasted = Silence + reportEvery + 500*time.Millisecond

// awaited lists the peers whose decisions may be missing here. One of several may be left out, if no other region
// is gone that may have stored the same decisions. It must have been silent for so long that it, too,
// considers itself cut off, and decides nothing. An only peer may have had a world of its own, and decided alone.
func (v View) awaited() []string {
	gone, missing := len(v.local.World.Lacks(v.agreement.world)), []*peer(nil)
	if v.local.World.Digest != v.agreement.world.Digest { // the database may not have recorded a world of less than a second
		gone = max(gone, len(v.agreement.former.Lacks(v.agreement.world)))
	}
	for _, p := range v.peers {
		switch present := v.present(p); {
		case present && !p.report.Doubtful:
		case present || !p.registered && !v.reachable(p):
			gone++
		default:
			missing = append(missing, p)
		}
	}
	if gone == 0 && len(missing) == 1 && len(v.peers) > 1 && v.silent(missing[0]) >= outlasted {
		return nil
	}
	return names(missing)
}

// undecided says why this region must not decide about handles; "" if it may.
func (v View) undecided() string {
	switch disagreement := v.Disagreement(); {
	case v.local == nil:
		return "the database is not open"
	case disagreement != "":
		return disagreement
	case v.cutOff():
		return "no other region is in reach, and the others may have got another topology.yaml"
	case !v.HasOwnDecisions():
		return "a peer may know of decisions that this region's database lacks"
	case v.agreement.behind && len(v.awaited()) > 0:
		return fmt.Sprintf("topology.yaml has changed, and %s may know of decisions from before", strings.Join(v.awaited(), " or "))
	case v.agreement.behind:
		return "topology.yaml has changed, and decisions from before are still being applied"
	}
	return ""
}

// cutOff reports whether two other regions may have taken over this region's handles: one decides, the
// other confirms.
func (v View) cutOff() bool { return len(v.peers) > 1 && v.Alone() }

// Alone reports whether peers are registered, and none is reachable that could confirm a decision.
func (v View) Alone() bool {
	registered := v.registered()
	return len(registered) > 0 && !slices.ContainsFunc(registered, func(p *peer) bool { return v.hears(p) && v.agrees(p) })
}

// SettledWorld is the world in which this region decides about handles, or the one that it leaves; none while decisions from
// another world may be missing.
func (v View) SettledWorld() region.World {
	if !v.leaving.IsZero() {
		return v.without
	}
	if v.local == nil || v.agreement.behind || v.Disagreement() != "" {
		return region.World{}
	}
	return v.agreement.world
}
