package chaos

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// linkSet selects the network links between one region and one or all of its peers.
type linkSet struct {
	region           string
	peers            []string
	includesAllPeers bool            // whether peers lists every other region
	direction        links.Direction // with OneWay, only the links that carry data from the region to its peers are selected
}

// parseLinkSet parses a pair of regions ("us eu"), one direction ("us>eu"), or all links of one region ("eu").
func parseLinkSet(topo *topology.Topology, args []string) (linkSet, error) {
	if ends := topo.LinkEndpointNames(); len(args) == 1 && slices.Contains(ends, args[0]) {
		peers := slices.DeleteFunc(ends, func(name string) bool { return name == args[0] })
		return linkSet{region: args[0], peers: peers, includesAllPeers: true}, nil
	}
	a, b, direction, err := parseRegionPair(topo, args)
	return linkSet{region: a, peers: []string{b}, direction: direction}, err
}

// parseRegionPair parses "us eu" or "us>eu". It ignores backslashes and quotes that were meant to escape ">" in a shell.
func parseRegionPair(topo *topology.Topology, args []string) (a, b string, d links.Direction, err error) {
	known := strings.Join(topo.LinkEndpointNames(), ", ")
	switch len(args) {
	case 1:
		oneWay := false
		if a, b, oneWay = strings.Cut(strings.NewReplacer(`\`, "", `'`, "", `"`, "").Replace(args[0]), ">"); !oneWay {
			return "", "", d, usageErrorf("%q is not a pair of regions: write two of %s, or one way as 'us>eu'", args[0], known)
		}
		d = links.OneWay
	case 2:
		a, b = args[0], args[1]
	default:
		return "", "", d, usageErrorf("name one pair of regions: two of %s, or one way as 'us>eu'", known)
	}
	for _, name := range []string{a, b} {
		if !slices.Contains(topo.LinkEndpointNames(), name) {
			return "", "", d, usageErrorf("unknown region %q: the regions are %s", name, known)
		}
	}
	if a == b {
		return "", "", d, usageErrorf("%s has no link to itself: name two of %s", a, known)
	}
	return a, b, d, nil
}

// endpointNames returns the names of the two sides of the links, for use in messages.
func (e linkSet) endpointNames() (a, b string) {
	if e.includesAllPeers {
		return e.region, "all others"
	}
	return e.region, e.peers[0]
}

// healCommand returns the chaos command that removes all faults from the selected links.
func (e linkSet) healCommand() string {
	if e.includesAllPeers {
		return "heal " + e.region
	}
	return "heal " + e.region + " " + e.peers[0]
}

// forEachPair calls do with the region and each selected peer, and stops at the first error.
func (e linkSet) forEachPair(do func(a, b string) error) error {
	for _, peer := range e.peers {
		if err := do(e.region, peer); err != nil {
			return err
		}
	}
	return nil
}

// countLinks returns how many of the topology's network links belong to the set.
func (e linkSet) countLinks(topo *topology.Topology) int {
	return len(slices.DeleteFunc(topo.AllLinks(), func(l topology.Link) bool {
		from := l.Target == e.region && slices.Contains(e.peers, l.Dialer)
		to := l.Dialer == e.region && slices.Contains(e.peers, l.Target)
		return !from && (!to || e.direction == links.OneWay)
	}))
}

func formatRegionNames(topo *topology.Topology) string { return strings.Join(topo.RegionNames(), ", ") }
