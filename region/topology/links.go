package topology

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// Protocol is the network protocol of a link between regions.
type Protocol string

const (
	NATS Protocol = "nats" // the dialing region reads the target region's log entries and status reports
	HTTP Protocol = "http" // the dialing region sends HTTP requests to the target region
)

// LinkProxies holds the address of toxiproxy's API, and its proxy addresses by link name. Without proxies, regions connect
// directly.
type LinkProxies struct {
	ToxiproxyAPI string            `yaml:"api"`
	Listeners    map[string]string `yaml:"listeners"`
}

// Link is a proxied network path from one region to another. The region Dialer connects to the proxy address Listen in
// order to reach the region Target.
type Link struct {
	Dialer, Target string
	Protocol       Protocol
	ServerIndex    int    // index of the server in Target's NATS cluster
	Listen         string // address of the proxy
	Upstream       string // address to which the proxy forwards
}

// Name is the proxy's name in toxiproxy, such as us_eu_http, or us_eu_nats_2 for the second server of
// eu's cluster.
func (l Link) Name() string {
	name := l.Dialer + "_" + l.Target + "_" + string(l.Protocol)
	if l.ServerIndex > 0 {
		name += "_" + strconv.Itoa(l.ServerIndex+1)
	}
	return name
}

// AllLinks returns all directed network links between regions, sorted by name. Links to and from the witness (the
// tie-breaking voter) are included only if they have a proxy address.
func (t *Topology) AllLinks() []Link {
	return slices.DeleteFunc(t.possibleLinks(), func(l Link) bool { return l.Listen == "" && l.involvesWitness() })
}

func (l Link) involvesWitness() bool { return l.Dialer == region.Witness || l.Target == region.Witness }

func (t *Topology) possibleLinks() []Link {
	var links []Link
	ends := t.regionsAndWitness()
	for _, a := range ends {
		for _, b := range ends {
			if a.Name != b.Name {
				links = append(links, t.linksBetween(a.Name, b, NATS)...)
				links = append(links, t.linksBetween(a.Name, b, HTTP)...)
			}
		}
	}
	links = slices.DeleteFunc(links, func(l Link) bool { return l.Protocol == HTTP && l.involvesWitness() }) // The witness needs no HTTP links: it only exchanges status reports, over NATS.
	slices.SortFunc(links, func(a, b Link) int { return cmp.Compare(a.Name(), b.Name()) })
	return links
}

// regionsAndWitness returns the regions, followed by the witness if there is one.
func (t *Topology) regionsAndWitness() []Region {
	if t.Witness == nil {
		return t.Regions
	}
	return append(slices.Clone(t.Regions), Region{Name: region.Witness, NATS: t.Witness.NATS})
}

// LinkEndpointNames returns the names of all regions, and of the witness if it has proxied links.
func (t *Topology) LinkEndpointNames() []string {
	names := t.RegionNames()
	if slices.ContainsFunc(t.AllLinks(), Link.involvesWitness) {
		names = append(names, region.Witness)
	}
	return names
}

// linksBetween returns the links from dialer to target for protocol p, one per server of target.
func (t *Topology) linksBetween(dialer string, target Region, p Protocol) (links []Link) {
	for i, upstream := range t.serverAddresses(target, p) {
		l := Link{Dialer: dialer, Target: target.Name, Protocol: p, ServerIndex: i, Upstream: upstream}
		l.Listen = t.Links.Listeners[l.Name()]
		links = append(links, l)
	}
	return links
}

// serverAddresses returns the addresses on which a region or its cluster listens.
func (t *Topology) serverAddresses(r Region, p Protocol) []string {
	if p == HTTP {
		return []string{r.HTTP}
	}
	if c, ok := t.Cluster(r.Name); ok {
		return c.Servers
	}
	return []string{r.NATS}
}

// Address returns the address at which dialer reaches target, directly or through a proxy. For a NATS cluster it
// returns a URL with all servers.
func (t *Topology) Address(dialer, target string, p Protocol) string {
	ends := t.regionsAndWitness()
	at := slices.IndexFunc(ends, func(r Region) bool { return r.Name == target })
	if at < 0 {
		return ""
	}
	to := ends[at]
	addresses := t.serverAddresses(to, p)
	if len(t.Links.Listeners) > 0 && dialer != target {
		for i, l := range t.linksBetween(dialer, to, p) {
			addresses[i] = cmp.Or(l.Listen, addresses[i])
		}
	}
	if c, ok := t.Cluster(target); ok && p == NATS {
		return c.urlFor(addresses)
	}
	return addresses[0]
}

// validateLinks checks that either every link between regions has a proxy address, or none has.
func (t *Topology) validateLinks() error {
	if len(t.Links.Listeners) == 0 {
		return nil
	}
	known, missing := map[string]bool{}, ""
	for _, l := range t.possibleLinks() {
		known[l.Name()] = true
		if _, ok := t.Links.Listeners[l.Name()]; !ok && !l.involvesWitness() {
			missing = cmp.Or(missing, l.Name())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Links.Listeners)) {
		if !known[name] {
			return fmt.Errorf("links: %q is not dialer_target_nats or dialer_target_http of two regions", name)
		}
	}
	if got, want := len(t.Links.Listeners), len(t.AllLinks()); missing != "" {
		return fmt.Errorf("links: %d listeners, want %d (every directed pair, http and each server of nats) or none: write %s: host:port", got, want, missing)
	}
	return nil
}
