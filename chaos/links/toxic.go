package links

import (
	"maps"
	"slices"
	"strings"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"
)

// Names of a link's toxics, which are toxiproxy's fault filters. An upstream toxic affects the bytes that the dialing
// region sends, and a downstream toxic the bytes that it receives.
const (
	upstreamLatencyToxic     = "latency_up"
	downstreamLatencyToxic   = "latency_down"
	upstreamBandwidthToxic   = "limit_up"
	downstreamBandwidthToxic = "limit_down"
	upstreamBlackholeToxic   = "blackhole_up"
	downstreamBlackholeToxic = "blackhole_down"
)

// The functions below keep p.ActiveToxics current.

func addToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	stream := "upstream"
	if strings.HasSuffix(name, "_down") {
		stream = "downstream"
	}
	added, err := p.AddToxic(name, kind, stream, 1, attributes)
	if err == nil {
		p.ActiveToxics = append(p.ActiveToxics, *added)
	}
	return err
}

// setToxic gives p the named latency or bandwidth toxic. The numbers in attributes must be float64, as in toxiproxy's
// responses. A changed toxic is removed and added again, because toxiproxy's update races with the connections that
// read the toxic. An unchanged one is left alone, so that data in flight keeps its delay.
func setToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	if i := slices.IndexFunc(p.ActiveToxics, named(name)); i >= 0 && maps.Equal(p.ActiveToxics[i].Attributes, attributes) {
		return nil
	}
	if err := removeDelayingToxic(p, name); err != nil {
		return err
	}
	return addToxic(p, name, kind, attributes)
}

// removeDelayingToxic removes a latency or bandwidth toxic. Toxiproxy flushes the delayed data, and blocks for 5 s on
// each chunk of a closed connection. A disabled proxy may still have such connections, so it first gets toxics that
// discard their data. These remain until the partition ends.
func removeDelayingToxic(p *toxiproxy.Proxy, name string) error {
	if hasToxic(p, name) && !p.Enabled {
		if err := dropAllBytes(p); err != nil {
			return err
		}
	}
	return removeToxic(p, name)
}

func removeToxic(p *toxiproxy.Proxy, name string) error {
	if !hasToxic(p, name) {
		return nil
	}
	p.ActiveToxics = slices.DeleteFunc(p.ActiveToxics, named(name))
	return p.RemoveToxic(name)
}

func hasToxic(p *toxiproxy.Proxy, name string) bool {
	return slices.ContainsFunc(p.ActiveToxics, named(name))
}

func named(name string) func(toxiproxy.Toxic) bool {
	return func(t toxiproxy.Toxic) bool { return t.Name == name }
}
