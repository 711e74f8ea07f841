package position

import (
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/region"
)

// pinState is the region's knowledge of pins (I11). The region honours each pin that its topology.yaml ever listed or
// that a peer has reported, until the file lists the pin under unpin and the pin's home region has ended it. Views
// share the maps, so they are replaced and never modified.
type pinState struct {
	known    region.Pins // all pins that the region honours; if two conflict, the one learned first
	unlisted region.Pins // the known pins that topology.yaml does not cover
	own      region.Pins // the pins under which this region's database may have records
	unpin    region.Pins // the pins that topology.yaml lists under unpin
}

// maxReportedPins bounds the pins of one report. If there are more, each report has a random part of them.
const maxReportedPins = 1000

// Pins returns all pins that this region honours.
func (v View) Pins() region.Pins { return v.pins.known }

// UnlistedPins returns the honoured pins that this region's topology.yaml does not list.
func (v View) UnlistedPins() region.Pins { return v.pins.unlisted }

// Unpins reports whether topology.yaml lists the pin of prefix to home under unpin.
func (v View) Unpins(prefix, home string) bool { return v.pins.unpin[prefix] == home }

// SetUnpin records the pins that topology.yaml lists under unpin. It takes effect with the next SetMembership.
func (t *Tracker) SetUnpin(pins region.Pins) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.pins.unpin = pins
}

// RestorePins loads pins from the database: own are those under which it may have records, and remembered are those
// that the region has learned before.
func (t *Tracker) RestorePins(own, remembered region.Pins) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.pins.own = own
	t.setPins(remembered.Adopt(t.pins.known).With(own))
}

// learnPins adds the pins reported by the peer from, and drops the pins that have ended. A pin that is listed under
// unpin is accepted only from its home region.
func (t *Tracker) learnPins(reported region.Pins, from string) {
	v, added, ends := t.lockedView(), region.Pins{}, false
	for prefix, home := range reported {
		if t.pins.known[prefix] == "" && (!v.Unpins(prefix, home) || home == from) {
			added[prefix] = home
		}
	}
	for prefix, home := range t.pins.unpin {
		ends = ends || t.pins.known[prefix] == home && v.pinEnded(prefix, home)
	}
	if len(added) > 0 || ends {
		t.setPins(t.pins.known.Adopt(added))
	}
}

// setPins makes the region honour the pins of topology.yaml, and those in pins that have not ended.
func (t *Tracker) setPins(pins region.Pins) {
	listed := t.membership.world.Pins
	pins = maps.Clone(pins)
	maps.DeleteFunc(pins, t.lockedView().pinEnded)
	t.pins.known = pins.Adopt(listed)
	maps.DeleteFunc(pins, func(prefix, home string) bool { _, at := listed.Find(prefix); return at == home })
	t.pins.unlisted = pins
}

// pinEnded reports whether topology.yaml lists a pin under unpin, and its home region has ended it or was removed.
func (v View) pinEnded(prefix, home string) bool {
	switch p := v.peer(home); {
	case !v.Unpins(prefix, home):
		return false
	case p == nil:
		return v.pins.own[prefix] != home
	default:
		return v.isReporting(p) && p.report.WorldDigest == v.World().Digest && len(p.report.Pins) < maxReportedPins && p.report.Pins[prefix] != home
	}
}

// reportedPins returns the pins to put in a report. It omits those of topology.yaml while all reachable peers have the
// same file.
func (v View) reportedPins() region.Pins {
	pins, some := v.pins.unlisted, region.Pins{}
	if v.reportedWorld().Digest != v.World().Digest || v.TopologyMismatch() != "" {
		pins = v.pins.known
	}
	for prefix, home := range pins {
		if some[prefix] = home; len(some) == maxReportedPins {
			break
		}
	}
	return some
}

// WhyUnpinnable returns why a prefix cannot be pinned yet, or "" if it can. Every peer must have the same
// topology.yaml, so that it accepts no more keys under the prefix, and its earlier writes must be applied here.
func (v View) WhyUnpinnable() string {
	if v.local == nil || v.reportedWorld().Digest != v.membership.world.Digest {
		return "topology.yaml is being applied"
	}
	for _, p := range v.peers {
		switch {
		case p.lastSeen.IsZero() || !v.acknowledgedBy(p):
			return fmt.Sprintf("%s has not been reachable since this region started", p.name)
		case p.report.WorldDigest != v.membership.world.Digest:
			return fmt.Sprintf("%s has another topology.yaml", p.name)
		case !v.local.Applied.Covers(p.report.Stored):
			return fmt.Sprintf("the entries that %s stores are still being applied", p.name)
		}
	}
	return ""
}
