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

func addToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	stream := "upstream"
	if strings.HasSuffix(name, "_down") {
		stream = "downstream"
	}
	_, err := p.AddToxic(name, kind, stream, 1, attributes)
	return err
}

// replaceToxic removes the named toxic and adds it again, because toxiproxy's update races with the connections that
// read the toxic.
func replaceToxic(p *toxiproxy.Proxy, name, kind string, attributes toxiproxy.Attributes) error {
	if err := removeToxic(p, name); err != nil {
		return err
	}
	return addToxic(p, name, kind, attributes)
}

func removeToxic(p *toxiproxy.Proxy, name string) error {
	if !hasToxic(p, name) {
		return nil
	}
	return p.RemoveToxic(name)
}

// hasToxic reports whether p had the named toxic when p was fetched from toxiproxy.
func hasToxic(p *toxiproxy.Proxy, name string) bool {
	return slices.ContainsFunc(p.ActiveToxics, func(t toxiproxy.Toxic) bool { return t.Name == name })
}
