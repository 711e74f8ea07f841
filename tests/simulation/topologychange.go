package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// changeTopology edits topology.yaml and rolls it out to one voter at a time. It usually repairs all faults first.
func (g *electionScheduleGenerator) changeTopology() {
	was := g.voters()
	healthy := g.chanceInTen(6)
	if healthy {
		g.addStep("heal")
		g.repairRandomVoters(10)
		g.pauseRandomly(100, 3000, 8000)
	}
	g.topologyArgs = slices.Clone(g.topologyArgs)
	verb := g.pick("change", "change", "configure")
	switch kind := g.IntN(8); {
	case kind < 2:
		g.reassignShards()
	case kind == 2:
		g.topologyArgs[2] = fmt.Sprint(1 + g.IntN(9))
	case kind < 5 && len(g.regions) < 5:
		g.addRegion()
	case kind < 7 && len(g.regions) > 1:
		g.removeRegion(healthy)
		if len(g.regions) > 2 && g.chanceInTen(3) {
			g.removeRegion(true)
		}
		verb = "change" // reload without a restart, so that the removed region is decommissioned first
	default:
		g.toggleWitness()
	}
	parties := g.voters()
	if !g.hasWitness() && slices.Contains(was, region.Witness) && g.chanceInTen(5) {
		parties = append(parties, region.Witness)
	}
	g.Shuffle(len(parties), func(i, j int) { parties[i], parties[j] = parties[j], parties[i] })
	for _, name := range parties {
		g.deployTopology(name, verb, slices.Contains(was, name))
		g.pauseRandomly(10, 300, 3000, 6000)
		g.addHandleRequests(2)
		if g.chanceInTen(1) {
			g.addStep("%s", g.randomFaultCommand(g.pick(g.voters()...)))
		}
	}
}

// deployTopology gives the current topology.yaml to the named region or witness. The command "configure" restarts the
// process, and "change" reloads the file. A process that is not running is started.
func (g *electionScheduleGenerator) deployTopology(name, command string, isRunning bool) {
	if !isRunning {
		command = "configure"
	}
	g.addStep("%s %s %s", command, name, strings.Join(g.topologyArgs, " "))
}

// reassignShards changes which regions own the shards of handles (unique names) in topology.yaml.
func (g *electionScheduleGenerator) reassignShards() {
	owners := strings.Split(g.topologyArgs[1], ",")
	g.topologyArgs[1] = strings.Join(append(owners[1:], owners[0]), ",")
	if g.chanceInTen(3) {
		g.topologyArgs[1] = owners[0]
	}
}

// addRegion adds a new or previously removed region to topology.yaml.
func (g *electionScheduleGenerator) addRegion() {
	i := slices.IndexFunc(g.allRegions, func(name string) bool { return !slices.Contains(g.regions, name) })
	g.regions = append(slices.Clone(g.regions), g.allRegions[i])
	g.topologyArgs[0] = strings.Join(g.regions, ",")
	if g.chanceInTen(7) {
		g.topologyArgs[1] = g.topologyArgs[0]
	}
}

// removeRegion removes a random region from topology.yaml. The region is decommissioned, or force-removed while it is
// dead or partitioned.
func (g *electionScheduleGenerator) removeRegion(healthy bool) {
	i := g.IntN(len(g.regions))
	gone := g.regions[i]
	g.regions = slices.Delete(slices.Clone(g.regions), i, i+1)
	g.topologyArgs[0] = strings.Join(g.regions, ",")
	g.topologyArgs[1] = g.topologyArgs[0]
	if !healthy && gone == g.victimRegion && g.chanceInTen(5) {
		g.addStep("%s %s", g.pick("kill", "destroy", "partition"), gone)
		g.pauseRandomly(100, 4000)
		g.topologyArgs[4] = fmt.Sprint(g.nextID) // raising the topology's generation number force-removes the omitted region
	}
}

func (g *electionScheduleGenerator) toggleWitness() {
	if g.hasWitness() {
		g.topologyArgs = g.topologyArgs[:5]
	} else {
		g.topologyArgs = append(g.topologyArgs, region.Witness)
	}
}
