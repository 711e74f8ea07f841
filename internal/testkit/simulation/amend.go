package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// changeTopology edits topology.yaml and rolls it out to one voter at a time. It usually repairs all faults first.
func (g *voting) amend() {
	was := g.parties()
	well := g.maybe(6)
	if well {
		g.add("heal")
		g.revive(10)
		g.pause(100, 3000, 8000)
	}
	g.file = slices.Clone(g.file)
	verb := g.one("change", "change", "configure")
	switch kind := g.IntN(8); {
	case kind < 2:
		g.reassign()
	case kind == 2:
		g.file[2] = fmt.Sprint(1 + g.IntN(9))
	case kind < 5 && len(g.regions) < 5:
		g.admit()
	case kind < 7 && len(g.regions) > 1:
		g.dismiss(well)
		if len(g.regions) > 2 && g.maybe(3) {
			g.dismiss(true)
		}
		verb = "change" // a live change lets the removed region decommission first
	default:
		g.toggleWitness()
	}
	parties := g.parties()
	if !g.hasWitness() && slices.Contains(was, region.Witness) && g.maybe(5) {
		parties = append(parties, region.Witness)
	}
	g.Shuffle(len(parties), func(i, j int) { parties[i], parties[j] = parties[j], parties[i] })
	for _, name := range parties {
		g.hand(name, verb, slices.Contains(was, name))
		g.pause(10, 300, 3000, 6000)
		g.claim(2)
		if g.maybe(1) {
			g.add("%s", g.fault(g.one(g.parties()...)))
		}
	}
}

// deployTopology gives the current topology.yaml to the named voter by the command verb, or starts the voter if it is
// not running.
func (g *voting) hand(name, verb string, runs bool) {
	if !runs {
		verb = "configure"
	}
	g.add("%s %s %s", verb, name, strings.Join(g.file, " "))
}

// reassign moves the shards of handles to other home regions.
func (g *voting) reassign() {
	owners := strings.Split(g.file[1], ",")
	g.file[1] = strings.Join(append(owners[1:], owners[0]), ",")
	if g.maybe(3) {
		g.file[1] = owners[0]
	}
}

// addRegion adds a new or previously removed region to topology.yaml.
func (g *voting) admit() {
	i := slices.IndexFunc(g.all, func(name string) bool { return !slices.Contains(g.regions, name) })
	g.regions = append(slices.Clone(g.regions), g.all[i])
	g.file[0] = strings.Join(g.regions, ",")
	if g.maybe(7) {
		g.file[1] = g.file[0]
	}
}

// removeRegion removes a random region from topology.yaml. The region is decommissioned, or force-removed while it is
// dead or partitioned.
func (g *voting) dismiss(well bool) {
	i := g.IntN(len(g.regions))
	gone := g.regions[i]
	g.regions = slices.Delete(slices.Clone(g.regions), i, i+1)
	g.file[0] = strings.Join(g.regions, ",")
	g.file[1] = g.file[0]
	if !well && gone == g.victim && g.maybe(5) {
		g.add("%s %s", g.one("kill", "destroy", "partition"), gone)
		g.pause(100, 4000)
		g.file[4] = fmt.Sprint(g.next) // a higher generation force-removes the region
	}
}

func (g *voting) toggleWitness() {
	if g.hasWitness() {
		g.file = g.file[:5]
	} else {
		g.file = append(g.file, region.Witness)
	}
}
