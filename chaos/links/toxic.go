package links

import (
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

// allConnections is the toxicity of every toxic, which is the share of the connections that it affects.
const allConnections = 1

// The functions below keep p.ActiveToxics current.

func addToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	stream := "upstream"
	if strings.HasSuffix(name, "_down") {
		stream = "downstream"
	}
	added, err := p.AddToxic(name, kind, stream, allConnections, attributes)
	if err == nil {
		p.ActiveToxics = append(p.ActiveToxics, *added)
	}
	return err
}

// setToxic adds the named toxic, or updates it in place. Latency and bandwidth toxics are never removed: toxiproxy
// waits for the receiver to take the data of a removed toxic, and can panic when a toxic is added after such removals.
func setToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	if !hasToxic(p, name) {
		return addToxic(p, name, kind, attributes)
	}
	updated, err := p.UpdateToxic(name, allConnections, attributes)
	if err == nil {
		p.ActiveToxics[slices.IndexFunc(p.ActiveToxics, named(name))] = *updated
	}
	return err
}

// attributeOf returns a numeric attribute of the named toxic, or 0 if that toxic is missing or switched off.
func attributeOf(p *toxiproxy.Proxy, name, key string) int64 {
	i := slices.IndexFunc(p.ActiveToxics, named(name))
	if i < 0 || p.ActiveToxics[i].Toxicity == 0 {
		return 0
	}
	number, _ := p.ActiveToxics[i].Attributes[key].(float64)
	return int64(number)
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
