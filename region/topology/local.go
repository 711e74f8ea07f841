package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// maxLocalRegions is the maximum number of regions that get default ports. The default port of a proxy between two
// regions encodes each region's position as one decimal digit.
const maxLocalRegions = 9

// service is one of a region's listening services, such as its router or database.
type service struct {
	yamlKey    string // key of the address in topology.yaml
	hostPrefix string // container host name, without the region suffix
	address    *string
	basePort   int // default port in the first region; each further region adds 1
}

func (t *Topology) services(r *Region) []service {
	all := []service{{"router", "router", &r.Router, 8081}, {"http", "region", &r.HTTP, 8101}}
	if _, ok := t.NATS.URL[r.Name]; !ok {
		all = append(all, service{"nats", "region", &r.NATS, 4201}, service{"monitor", "region", &r.NATSMonitor, 8201})
	}
	return append(all, service{"postgres", "postgres", &r.Postgres, 5401})
}

// fillDefaultAddresses assigns a default loopback address to every service that has no address.
func (t *Topology) fillDefaultAddresses() error {
	remote := t.firstNonLoopbackSetting()
	for i := range t.Regions {
		r := &t.Regions[i]
		var missing []string
		for _, p := range t.services(r) {
			switch {
			case *p.address != "":
			case i >= maxLocalRegions:
				missing = append(missing, r.Name+"."+p.yamlKey)
			case remote != "" && (p.yamlKey == "http" || p.yamlKey == "nats"):
				return fmt.Errorf("%s.%s is missing: %s is not on this machine, so write the host:port at which other regions reach %[1]s", r.Name, p.yamlKey, remote)
			default:
				*p.address = loopbackAddress(p.basePort + i)
			}
		}
		if len(missing) > 0 {
			return fmt.Errorf("regions: only the first %d have default ports: write %s, each as host:port, and links.listeners if there is to be a distance",
				maxLocalRegions, strings.Join(missing, ", "))
		}
	}
	return nil
}

// IsMultiHost reports whether regions dial each other at addresses that are not loopback.
func (t *Topology) IsMultiHost() bool { return t.firstNonLoopbackSetting() != "" }

// firstNonLoopbackSetting returns the name of the first HTTP or NATS setting with a non-loopback address, such as
// "us.http". It returns "" if there is none.
func (t *Topology) firstNonLoopbackSetting() string {
	for _, r := range t.Regions {
		if r.HTTP != "" && !isLoopback(r.HTTP) {
			return r.Name + ".http"
		}
		if r.NATS != "" && !isLoopback(r.NATS) {
			return r.Name + ".nats"
		}
	}
	return ""
}

// needsDefaultLinkProxies reports whether connections between regions get default toxiproxy addresses. That requires several
// regions, all on this machine.
//
// If topology.yaml lists some proxies, the rest get defaults; "listeners: {}" disables all proxies. If the file does
// not mention proxies, they are added unless a region has an explicit HTTP or NATS address.
func (t *Topology) needsDefaultLinkProxies() bool {
	if len(t.Regions) < 2 || t.firstNonLoopbackSetting() != "" {
		return false
	}
	if t.Links.Listeners != nil {
		return len(t.Links.Listeners) > 0
	}
	return !slices.ContainsFunc(t.Regions, func(r Region) bool { return r.HTTP != "" || r.NATS != "" })
}

// fillDefaultLinkProxies assigns default addresses to the proxies between regions. A port's last two digits number the dialing and
// the target region: 21012 leads from the first region to the second. The witness has the number 0.
func (t *Topology) fillDefaultLinkProxies() {
	t.Links.ToxiproxyAPI = cmp.Or(t.Links.ToxiproxyAPI, loopbackAddress(8474))
	if t.Links.Listeners == nil {
		t.Links.Listeners = map[string]string{}
	}
	names := t.RegionNames()
	for _, l := range t.possibleLinks() {
		port := 21000 + 10*(slices.Index(names, l.Dialer)+1) + slices.Index(names, l.Target) + 1
		if l.Protocol == HTTP {
			port += 100
		}
		if l.ServerIndex > 0 {
			port += 100 * (l.ServerIndex + 1)
		}
		setDefault(t.Links.Listeners, l.Name(), loopbackAddress(port))
	}
}
