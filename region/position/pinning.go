package position

import (
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/region"
)

// pinning is what a region knows of pins (I11). It honours each pin that its topology.yaml ever had or that a peer has reported,
// until the file lists it under unpin and its home has given it up. The maps are replaced, and never changed.
type pinning struct {
	known    region.Pins // all that the region honours; of two homes for a key, the earlier one
	unlisted region.Pins // those of known that topology.yaml does not cover
	own      region.Pins // those under which this region's database may have records
	unpin    region.Pins // of topology.yaml
}

// maxReportedPins bounds the pins of one report. If there are more, each report has a random part of them.
const maxReportedPins = 1000

// Pins returns all pins that this region honours.
func (v View) Pins() region.Pins { return v.pins.known }

// UnlistedPins returns those that its topology.yaml lacks.
func (v View) UnlistedPins() region.Pins { return v.pins.unlisted }

// Unpins reports whether topology.yaml asks for the end of a pin.
func (v View) Unpins(prefix, home string) bool { return v.pins.unpin[prefix] == home }

// SetUnpin records which pins topology.yaml ends. Believe must follow.
func (t *Tracker) SetUnpin(pins region.Pins) {
	t.lock()
	defer t.mu.Unlock()
	t.pins.unpin = pins
}

// RestorePins records the pins under which the database may have records, and adds those that it remembers.
func (t *Tracker) RestorePins(own, remembered region.Pins) {
	t.lock()
	defer t.mu.Unlock()
	t.pins.own = own
	t.setPins(remembered.Adopt(t.pins.known).With(own))
}

// learnPins adds the pins that a peer reports, and drops those that have ended. Only its home can bring back a pin that is to end.
func (t *Tracker) learnPins(reported region.Pins, from string) {
	v, added, ends := t.view(), region.Pins{}, false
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

// setPins has the region honour those of pins that have not ended, and those of topology.yaml.
func (t *Tracker) setPins(pins region.Pins) {
	listed := t.agreement.world.Pins
	pins = maps.Clone(pins)
	maps.DeleteFunc(pins, t.view().pinEnded)
	t.pins.known = pins.Adopt(listed)
	maps.DeleteFunc(pins, func(prefix, home string) bool { _, at := listed.Find(prefix); return at == home })
	t.pins.unlisted = pins
}

// pinEnded reports whether topology.yaml ends a pin, and its home has given it up or has left the world.
func (v View) pinEnded(prefix, home string) bool {
	switch p := v.peer(home); {
	case !v.Unpins(prefix, home):
		return false
	case p == nil:
		return v.pins.own[prefix] != home
	default:
		return v.hears(p) && p.report.World == v.World().Digest && len(p.report.Pins) < maxReportedPins && p.report.Pins[prefix] != home
	}
}

// reportedPins omits the pins of topology.yaml while all reachable peers have the same file.
func (v View) reportedPins() region.Pins {
	pins, some := v.pins.unlisted, region.Pins{}
	if v.reportedWorld().Digest != v.World().Digest || v.Disagreement() != "" {
		pins = v.pins.known
	}
	for prefix, home := range pins {
		if some[prefix] = home; len(some) == maxReportedPins {
			break
		}
	}
	return some
}

// WhyUnpinnable says why another region may still accept, or have accepted, a key that is to stay in one; "" if none can. Each
// region has the same topology.yaml, and what it had written before is applied here.
func (v View) WhyUnpinnable() string {
	if v.local == nil || v.reportedWorld().Digest != v.agreement.world.Digest {
		return "topology.yaml is being taken up"
	}
	for _, p := range v.peers {
		switch {
		case p.lastSeen.IsZero() || !v.answers(p):
			return fmt.Sprintf("%s has not been in reach since this region started", p.name)
		case p.report.World != v.agreement.world.Digest:
			return fmt.Sprintf("%s has another topology.yaml", p.name)
		case !v.local.Applied.Covers(p.report.Stored):
			return fmt.Sprintf("what %s has is still being applied", p.name)
		}
	}
	return ""
}
