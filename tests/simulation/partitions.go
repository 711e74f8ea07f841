package simulation

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// PartitionSchedule returns a schedule in which the network splits in two during a change of topology.yaml. Clients
// claim handles (unique names) on both sides, one region loses its disks, and the network splits again into other
// groups.
func PartitionSchedule(seed uint64) []Step {
	g := newElectionGenerator(seed, 9, 2, 3, 3, 3, 4, 5)
	for _, name := range g.voters() {
		g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pauseRandomly(10)
	}
	g.now += 3000e6
	g.addHandleRequests(2)
	was := g.voters()
	g.topologyArgs = slices.Clone(g.topologyArgs)
	switch kind := g.IntN(5); {
	case kind == 0:
		g.reassignShards()
	case kind == 1:
		g.toggleWitness()
	default:
		for range 1 + g.IntN(min(2, 6-len(g.regions))) {
			g.addRegion()
		}
	}
	for _, name := range slices.Backward(g.voters()) { // newly added regions get the new topology.yaml first
		g.deployTopology(name, "change", slices.Contains(was, name))
		g.pauseRandomly(10, 50)
	}
	if g.chanceInTen(5) {
		g.pauseRandomly(2500)
	} else {
		at := g.pick(g.regions...)
		g.addStep("when %s votes partition %s", at, at)
		g.pauseRandomly(200, 1200)
	}
	lost := g.pick(g.regions...)
	for round := range 2 + g.IntN(3) {
		g.partitionVotersInTwo()
		if round == 0 || g.chanceInTen(3) {
			g.crash(lost)
		}
	}
	g.now += 5000e6
	g.addHandleRequests(3)
	return g.steps
}

// partitionVotersInTwo partitions the voters into two random groups, and adds handle requests on both sides.
func (g *electionScheduleGenerator) partitionVotersInTwo() {
	one, other := []string{}, []string{}
	for _, name := range g.voters() {
		if g.chanceInTen(5) {
			one = append(one, name)
		} else {
			other = append(other, name)
		}
	}
	g.addStep("heal")
	for _, a := range one {
		for _, b := range other {
			g.addStep("partition %s %s", a, b)
		}
	}
	g.pauseRandomly(300, 3000, 6000)
	for range 6 {
		g.addHandleRequests(1)
		g.pauseRandomly(100, 1500)
	}
}

// crash destroys or kills the named region, sometimes destroys the witness too, and restarts them.
func (g *electionScheduleGenerator) crash(name string) {
	g.addStep("%s %s", g.pick("destroy", "destroy", "destroy", "kill"), name)
	if g.hasWitness() && g.chanceInTen(3) {
		g.restartAfterCommand(region.Witness, "destroy witness")
	}
	g.pauseRandomly(20, 2000)
	g.addStep("start %s", name)
}
