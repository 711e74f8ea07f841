package position

import (
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// Pins are the keys that stay in one region, by this region's topology.yaml.
func (v View) Pins() region.Pins {
	return v.agreement.world.Pins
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
