package topology

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Topology is the content of topology.yaml.
type Topology struct {
	Regions   []Region                 `yaml:"regions"`
	RTT       map[string]time.Duration `yaml:"rtt"`    // round-trip time by pair of regions, such as "us-eu"
	Jitter    time.Duration            `yaml:"jitter"` // maximum random deviation from the round-trip time
	Links     LinkProxies              `yaml:"links"`
	Handles   HandleSharding           `yaml:"handles"`
	Retention Retention                `yaml:"retention"`
	Relay     Relay                    `yaml:"relay"`
	NATS      NATSClusters             `yaml:"nats,omitempty"`
	Clock     Clock                    `yaml:"clock,omitempty"`
	Router    Router                   `yaml:"router,omitempty"`
	Guards    ConsistencyGuards        `yaml:"guards,omitempty"`
	Witness   *Witness                 `yaml:"witness,omitempty"` // nil if there is no witness
	// Generation is a number that an operator raises when regions are permanently lost. The remaining regions then form
	// a quorum and elect leaders without the lost ones.
	Generation uint64 `yaml:"generation,omitempty"`
	// PortOffset is added to every loopback port, so that two deployments can run on one machine. Load applies it and
	// resets it to 0.
	PortOffset int `yaml:"ports,omitempty"`
	// TrustPath is the directory of certificates and tokens as written in the file, or "" if the deployment has no TLS.
	// TrustDir resolves a relative path.
	TrustPath string `yaml:"trust,omitempty"`
	// Insecure allows plaintext connections without credentials, even if TLS is configured.
	Insecure bool `yaml:"insecure,omitempty"`
	// ConfigDir is the directory of topology.yaml. It is set only if TrustPath is relative.
	ConfigDir string `yaml:"-"`
	// Pins maps key prefixes to the only region that may store such keys.
	Pins region.Pins `yaml:"pins,omitempty"`
	// PinsToRemove lists the key prefixes that are no longer restricted to one region. Deleting a prefix from Pins is
	// not enough, because regions remember their pins.
	PinsToRemove region.Pins `yaml:"unpin,omitempty"`
	// Indexes are local to each region, so they are no part of World.
	Indexes Indexes `yaml:"indexes,omitempty"`
	// Origins lists the web origins that may send cross-origin requests (CORS).
	Origins []string `yaml:"origins,omitempty"`
}

// Region is a region's name and the addresses (host:port) at which others reach it. NATS and NATSMonitor are empty if
// the region uses an external NATS cluster.
type Region struct {
	Name        string `yaml:"name"`
	Router      string `yaml:"router"`
	HTTP        string `yaml:"http"`
	NATS        string `yaml:"nats,omitempty"`
	NATSMonitor string `yaml:"monitor,omitempty"`
	Listen      string `yaml:"listen,omitempty"`  // host to bind, if it differs from the advertised addresses
	Postgres    string `yaml:"postgres"`          // host:port, or a libpq connection string
	Removed     bool   `yaml:"removed,omitempty"` // marks a decommissioned region; Load drops such regions
}

// Retention limits how much history a region keeps: log entries for lagging peers (I4), conflict records, and
// idempotency keys.
type Retention struct {
	MaxPeerAbsence    time.Duration `yaml:"peer_age"`     // how long log entries are retained for a peer that sends no status reports
	MaxBytesPerPeer   int64         `yaml:"peer_bytes"`   // the maximum size of the log entries retained for a lagging peer; beyond it, retention for that peer ends
	MaxStreamBytes    int64         `yaml:"stream_bytes"` // size limit of the region's NATS stream
	MaxConflicts      int64         `yaml:"conflicts"`    // number of conflict records to retain
	IdempotencyKeyTTL time.Duration `yaml:"idempotency"`  // how long an Idempotency-Key is retained

	// LogAge is the age at which a log entry is deleted, provided that no peer still needs it. See LogAgeOrDefault.
	LogAge time.Duration `yaml:"log_age,omitempty"`
}

// LogAgeOrDefault returns LogAge, or one hour if it is unset. The default is not stored in the field, because older
// builds reject a file that contains log_age.
func (r Retention) LogAgeOrDefault() time.Duration { return cmp.Or(r.LogAge, time.Hour) }

// Relay configures fetching an unreachable region's log through a third region.
type Relay struct {
	Enabled             bool          `yaml:"enabled"`
	AfterUnreachableFor time.Duration `yaml:"after"`
}

// Clock configures the clock that timestamps writes. Only experiments change it.
type Clock struct {
	Mode string                   `yaml:"mode,omitempty"` // hlc or wall. Defaults to hlc
	Skew map[string]time.Duration `yaml:"skew,omitempty"` // offset added to each region's physical clock
}

// Router configures how routers choose a region.
type Router struct {
	Policy string `yaml:"policy,omitempty"` // how to find the nearest region: "static" (the default) by RTT, or "measured"
}

// Region returns the region of that name.
func (t *Topology) Region(name string) (Region, error) {
	for _, r := range t.Regions {
		if r.Name == name {
			return r, nil
		}
	}
	return Region{}, fmt.Errorf("unknown region %q: topology.yaml has %v", name, t.RegionNames())
}

// RegionNames lists the regions in the file's order.
func (t *Topology) RegionNames() []string {
	names := make([]string, len(t.Regions))
	for i, r := range t.Regions {
		names[i] = r.Name
	}
	return names
}

// URLs returns each region's direct URL, which bypasses routers and link proxies, by region name.
func (t *Topology) URLs() map[string]string {
	urls := map[string]string{}
	for _, r := range t.Regions {
		urls[r.Name] = "http://" + r.HTTP
	}
	return urls
}

// Peers lists every region but self, in the file's order.
func (t *Topology) Peers(self string) []string {
	return slices.DeleteFunc(t.RegionNames(), func(name string) bool { return name == self })
}

// RoundTripTime returns the round-trip time between two regions, 0 from one to itself.
func (t *Topology) RoundTripTime(a, b string) time.Duration {
	if d, ok := t.RTT[a+"-"+b]; ok {
		return d
	}
	return t.RTT[b+"-"+a]
}
