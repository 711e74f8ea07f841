package node

import (
	"fmt"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/topology"
)

// replicationProblems returns the replication problems that need an operator: merges that keep failing, peers' logs
// that cannot be read further, and signs of an outdated topology.yaml.
func (n *Node) replicationProblems() (problems []region.Problem) {
	add := func(kind, detail, remedy string) {
		if detail != "" {
			problems = append(problems, region.Problem{Kind: kind, Detail: detail, Remedy: remedy})
		}
	}
	view := n.tracker.View()
	add("merge", view.WhyMergeStalled(), "Remove the cause from this region's database. Merging resumes by itself; do not restart the region.")
	add("topology", view.TopologyMismatch(), "Give all regions and routers the same topology.yaml, and reload them.")
	detail, remedy := n.describePinMissingFromTopology(view)
	add("pins", detail, remedy)
	for _, l := range n.peerLinks() {
		if l.applier != nil {
			problems = append(problems, l.applier.Problems()...)
		}
	}
	return problems
}

// describePinMissingFromTopology describes the first key prefix that is still pinned (confined) to a region although topology.yaml does not
// list it. It returns empty strings if there is none.
func (n *Node) describePinMissingFromTopology(view position.View) (detail, remedy string) {
	unlisted := view.PinsNotInTopology()
	if len(unlisted) == 0 {
		return "", ""
	}
	prefix := slices.Min(slices.Collect(maps.Keys(unlisted)))
	home := unlisted[prefix]
	detail = fmt.Sprintf("topology.yaml lacks %d of the pins that this region honours: the prefix %q remains pinned to %s", len(unlisted), prefix, home)
	if n.topology.Load().PinsToRemove[prefix] == home {
		return detail, fmt.Sprintf("The pin ends when %s is reachable, has the same file, and stores no record or tombstone with that prefix. Delete the records there.", home)
	}
	return detail, fmt.Sprintf("If the pin is intended, add %q: %s to pins in topology.yaml. If it was a mistake or is to end, add it to unpin in all regions. Then reload.", prefix, home)
}

// topologyWithAllPins returns the current topology with all pins (key prefixes confined to one region) that this region
// enforces, including those that topology.yaml does not list.
func (n *Node) topologyWithAllPins() *topology.Topology {
	pins := n.tracker.Pins()
	if len(pins) == 0 {
		return n.topology.Load()
	}
	pinned := *n.topology.Load()
	pinned.Pins = pins
	return &pinned
}
