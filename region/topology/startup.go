package topology

import "time"

// StartupSettings returns the part of t that region reads only at startup. All other settings can be reloaded while it
// runs.
func (t *Topology) StartupSettings(region string) Topology {
	fixed := *t
	fixed.RTT, fixed.Jitter, fixed.Links, fixed.Handles, fixed.Router = nil, 0, LinkProxies{}, HandleSharding{}, Router{}
	fixed.Witness, fixed.Generation, fixed.Origins, fixed.Pins, fixed.PinsToRemove, fixed.Indexes = nil, 0, nil, nil, nil, nil
	if _, clustered := t.Cluster(region); !clustered {
		fixed.NATS = NATSClusters{}
	}
	fixed.Clock.Skew = map[string]time.Duration{region: t.Clock.Skew[region]}
	self, _ := t.Region(region)
	self.Router = ""
	fixed.Regions = []Region{self}
	return fixed
}
