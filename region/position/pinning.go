package position

import (
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/region"
)

// pinState is the region's knowledge of pins. A pin confines the keys with a given prefix to one home region (I11).
//
// The region enforces every pin that its topology.yaml ever listed or that a peer has reported. A pin ends only when
// the file's unpin section lists it and its home region has dropped it.
//
// Views share the maps, so the maps are replaced and never modified.
type pinState struct {
	enforcedPins      region.Pins // all key-prefix pins that the region enforces; of two conflicting pins, the earlier wins
	pinsNotInTopology region.Pins // the key-prefix pins that are still enforced although topology.yaml does not list them
	pinnedHere        region.Pins // the key prefixes pinned to this region, under which its database may have records
	pinsToRemove      region.Pins // the key-prefix pins that the unpin section of topology.yaml asks to remove
}

// maxReportedPins limits the pinned key prefixes in one status report. If there are more, each report carries a random
// subset.
const maxReportedPins = 1000

// Pins returns all pins (key prefixes confined to one region) that this region enforces.
func (v View) Pins() region.Pins { return v.pins.enforcedPins }

// Pins is like View.Pins, but reads no clock. It is called for every key of a request.
func (t *Tracker) Pins() region.Pins {
	return readState(t, func(s *trackerState) region.Pins { return s.pins.enforcedPins })
}

// PinsNotInTopology returns the pins (key prefixes confined to one region) that this region enforces although its
// topology.yaml does not list them.
func (v View) PinsNotInTopology() region.Pins { return v.pins.pinsNotInTopology }

// IsUnpinRequested reports whether the unpin section of topology.yaml asks to stop confining the keys with prefix to the region
// home.
func (v View) IsUnpinRequested(prefix, home string) bool { return v.pins.pinsToRemove[prefix] == home }

// SetPinsToRemove records the key-prefix pins that the unpin section of topology.yaml asks to remove. It takes effect with the
// next SetMembership.
func (t *Tracker) SetPinsToRemove(pins region.Pins) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.pins.pinsToRemove = pins
}

// RestorePins loads the key-prefix pins that were saved in the database.
func (t *Tracker) RestorePins(pinnedHere, allKnown region.Pins) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.pins.pinnedHere = pinnedHere
	t.setPins(allKnown.MergeWithoutMovingKeys(t.pins.enforcedPins).With(pinnedHere))
}

// learnPins adds the key-prefix pins that a peer has reported, and drops those that have ended. If a pin is being
// removed, only a report from its home region can add it.
func (t *Tracker) learnPins(reported region.Pins, peerName string) {
	v, added, ends := t.lockedView(), region.Pins{}, false
	for prefix, home := range reported {
		if t.pins.enforcedPins[prefix] == "" && (!v.IsUnpinRequested(prefix, home) || home == peerName) {
			added[prefix] = home
		}
	}
	for prefix, home := range t.pins.pinsToRemove {
		ends = ends || t.pins.enforcedPins[prefix] == home && v.pinEnded(prefix, home)
	}
	if len(added) > 0 || ends {
		t.setPins(t.pins.enforcedPins.MergeWithoutMovingKeys(added))
	}
}

// setPins sets the key-prefix pins that the region enforces: the given pins that have not ended, plus those in
// topology.yaml.
func (t *Tracker) setPins(pins region.Pins) {
	listed := t.membership.world.Pins
	pins = maps.Clone(pins)
	maps.DeleteFunc(pins, t.lockedView().pinEnded)
	t.pins.enforcedPins = pins.MergeWithoutMovingKeys(listed)
	maps.DeleteFunc(pins, func(prefix, home string) bool { _, at := listed.Find(prefix); return at == home })
	t.pins.pinsNotInTopology = pins
}

// pinEnded reports whether a key prefix is no longer confined to its home region. topology.yaml must request the
// unpinning, and the home region must have complied or been removed.
func (v View) pinEnded(prefix, home string) bool {
	switch p := v.peer(home); {
	case !v.IsUnpinRequested(prefix, home):
		return false
	case p == nil:
		return v.pins.pinnedHere[prefix] != home
	default:
		return v.isReporting(p) && p.lastReport.WorldDigest == v.World().Digest && len(p.lastReport.Pins) < maxReportedPins && p.lastReport.Pins[prefix] != home
	}
}

// pinsToReport returns the key-prefix pins to announce in a status report. Pins listed in topology.yaml are omitted
// while all reachable peers have the same file, because the peers know them already.
func (v View) pinsToReport() region.Pins {
	pins, some := v.pins.pinsNotInTopology, region.Pins{}
	if v.membershipToReport().Digest != v.World().Digest || v.TopologyMismatch() != "" {
		pins = v.pins.enforcedPins
	}
	for prefix, home := range pins {
		if some[prefix] = home; len(some) == maxReportedPins {
			break
		}
	}
	return some
}

// WhyCannotPinPrefixesYet returns why no key prefix can be pinned to this region yet, or "" if one can. Every peer must have the
// same topology.yaml, so that the peer refuses new keys with the prefix. The peers' earlier writes must also be applied
// here.
func (v View) WhyCannotPinPrefixesYet() string {
	if v.local == nil || v.membershipToReport().Digest != v.membership.world.Digest {
		return "topology.yaml is being applied"
	}
	for _, p := range v.peers {
		switch {
		case p.lastSeen.IsZero() || !v.acknowledgedBy(p):
			return fmt.Sprintf("%s has not been reachable since this region started", p.name)
		case p.lastReport.WorldDigest != v.membership.world.Digest:
			return fmt.Sprintf("%s has another topology.yaml", p.name)
		case !v.local.Applied.Covers(p.lastReport.Stored):
			return fmt.Sprintf("the entries that %s stores are still being applied", p.name)
		}
	}
	return ""
}
