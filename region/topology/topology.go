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
	RTT       map[string]time.Duration `yaml:"rtt"`    // by pair, "us-eu"
	Jitter    time.Duration            `yaml:"jitter"` // plus or minus, on the round trip
	Links     Links                    `yaml:"links"`
	Handles   Handles                  `yaml:"handles"`
	Retention Retention                `yaml:"retention"`
	Relay     Relay                    `yaml:"relay"`
	NATS      Clusters                 `yaml:"nats,omitempty"`
	Clock     Clock                    `yaml:"clock,omitempty"`
	Router    Router                   `yaml:"router,omitempty"`
	Guards    Guards                   `yaml:"guards,omitempty"`
	Witness   *Witness                 `yaml:"witness,omitempty"` // nil: there is none
	// Generation is raised when regions are lost for good: those in the file then decide without them.
	Generation uint64 `yaml:"generation,omitempty"`
	// Ports is added to every port on this machine, so that two worlds run side by side. It is 0 once
	// loaded.
	Ports int `yaml:"ports,omitempty"`
	// Trust is the directory of certificates and tokens (package trust); "" if the world has no TLS. See TrustDir.
	Trust string `yaml:"trust,omitempty"`
	// Insecure admits plain connections without credentials, beside TLS if there is any.
	Insecure bool `yaml:"insecure,omitempty"`
	// Dir is the directory of the file, if Trust is relative to it.
	Dir string `yaml:"-"`
	// Pins are the keys that stay in one region, by prefix.
	Pins region.Pins `yaml:"pins,omitempty"`
	// Unpin are former pins that are to end. Regions remember a pin that is merely missing from Pins.
	Unpin region.Pins `yaml:"unpin,omitempty"`
	// Origins are the sites whose pages may write, besides those of a region's or router's own host.
	Origins []string `yaml:"origins,omitempty"`
}

// Region is a region's name and the addresses (host:port) at which others reach it. NATS and Monitor are
// empty if a cluster keeps its log.
type Region struct {
	Name     string `yaml:"name"`
	Router   string `yaml:"router"`
	HTTP     string `yaml:"http"`
	NATS     string `yaml:"nats,omitempty"`
	Monitor  string `yaml:"monitor,omitempty"`
	Listen   string `yaml:"listen,omitempty"`  // the host on which it listens, if not on those addresses
	Postgres string `yaml:"postgres"`          // host:port, or a libpq connection string
	Removed  bool   `yaml:"removed,omitempty"` // it is no part of the world; false once loaded
}

// Retention limits what a region keeps for its peers (I4) and its clients.
type Retention struct {
	PeerAge     time.Duration `yaml:"peer_age"`     // silence after which a peer is de-registered
	PeerBytes   int64         `yaml:"peer_bytes"`   // size of the logs kept for one peer after which it is
	StreamBytes int64         `yaml:"stream_bytes"` // size of the stream
	Conflicts   int64         `yaml:"conflicts"`    // lost writes that can be looked up
	Idempotency time.Duration `yaml:"idempotency"`  // life of an Idempotency-Key

	// LogAge is the age at which an entry that all registered peers have applied is gone. See Age for its default.
	LogAge time.Duration `yaml:"log_age,omitempty"`
}

// Age is LogAge, or its default. That is not filled in, as builds up to 210faf3 refuse a file with the key.
func (r Retention) Age() time.Duration { return cmp.Or(r.LogAge, time.Hour) }

// Relay says whether, and after which silence of its origin, a log is read from other regions.
type Relay struct {
	Enabled bool          `yaml:"enabled"`
	After   time.Duration `yaml:"after"`
}

// Clock is the source of stamps. Only experiments change it.
type Clock struct {
	Mode string                   `yaml:"mode,omitempty"` // hlc or wall. Defaults to hlc
	Skew map[string]time.Duration `yaml:"skew,omitempty"` // by region, added to its physical clock
}

// Router is how routers choose a region.
type Router struct {
	Policy string `yaml:"policy,omitempty"` // the nearest is: static, by rtt, or measured. Defaults to static
}

// Region returns the region of that name.
func (t *Topology) Region(name string) (Region, error) {
	for _, r := range t.Regions {
		if r.Name == name {
			return r, nil
		}
	}
	return Region{}, fmt.Errorf("unknown region %q: topology.yaml has %v", name, t.Names())
}

// Names lists the regions in the file's order.
func (t *Topology) Names() []string {
	names := make([]string, len(t.Regions))
	for i, r := range t.Regions {
		names[i] = r.Name
	}
	return names
}

// URLs returns the regions' own URLs by name, without routers and links.
func (t *Topology) URLs() map[string]string {
	urls := map[string]string{}
	for _, r := range t.Regions {
		urls[r.Name] = "http://" + r.HTTP
	}
	return urls
}

// Peers lists every region but self, in the file's order.
func (t *Topology) Peers(self string) []string {
	return slices.DeleteFunc(t.Names(), func(name string) bool { return name == self })
}

// Distance returns the round-trip time between two regions, 0 from one to itself.
func (t *Topology) Distance(a, b string) time.Duration {
	if d, ok := t.RTT[a+"-"+b]; ok {
		return d
	}
	return t.RTT[b+"-"+a]
}
