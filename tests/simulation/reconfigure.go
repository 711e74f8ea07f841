package simulation

import (
	"slices"
	"strconv"
	"strings"
)

// reconfigure schedules a change of topology.yaml: to its regions, its number of handle shards, or the owners of those
// shards.
func (g *scheduleGenerator) reconfigure() {
	names, owners := strings.Split(g.topologyArgs[0], ","), strings.Split(g.topologyArgs[1], ",")
	g.topologyArgs = slices.Clone(g.topologyArgs)
	switch kind := g.IntN(7); {
	case g.regionToAdd != "":
		names = append(names, g.regionToAdd)
		g.topologyArgs[0] = strings.Join(names, ",")
		g.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	case kind == 0 || len(names) == 1:
		g.topologyArgs[2] = g.pick("4", "5", "9")
	case kind == 1:
		names = g.removeFromTopology(names, g.victimRegion)
		g.addStep("%s %s", g.pick("destroy", "kill"), g.victimRegion)
		g.victimDown, g.repairCommand = false, ""
	case kind == 2, kind == 3:
		g.decommissionRegion(names)
		return
	case kind == 4:
		g.forceRemoveRegions(names)
		return
	default:
		successor := g.IntN(len(owners))
		g.topologyArgs[1] = strings.Join(slices.Concat(owners[successor:], owners[:successor]), ",")
	}
	g.rollOutTopology(names, g.pick("configure", "change"))
	g.regionToAdd = ""
}

// removeFromTopology removes regions from topology.yaml, and returns the names of the remaining ones.
func (g *scheduleGenerator) removeFromTopology(names []string, removed ...string) []string {
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(removed, name) })
	g.topologyArgs[0] = strings.Join(names, ",")
	g.topologyArgs[1] = g.topologyArgs[0]
	return names
}

// decommissionRegion decommissions a region. The region may be added again, with its old disks or with empty ones.
func (g *scheduleGenerator) decommissionRegion(names []string) {
	if g.victimDown { // decommissioning needs all regions to run
		g.addStep("start %s", g.victimRegion)
		g.victimDown = false
	}
	leaves := g.pick(names...)
	if len(names) == 2 && slices.Contains(names, g.victimRegion) {
		leaves = g.victimRegion // remove the region that may lose its disks, so that it never holds the only copy
	}
	g.rollOutTopology(g.removeFromTopology(names, leaves), "change")
	if g.chanceInTen(6) {
		if g.regionToAdd = leaves; g.chanceInTen(5) {
			g.addStep("when %s left destroy %s", leaves, leaves)
		}
		g.reconfigure()
	}
}

// forceRemoveRegions kills or partitions the victim, or all regions but one, and force-removes them. One of them may be added
// again.
func (g *scheduleGenerator) forceRemoveRegions(names []string) {
	lost := []string{g.victimRegion}
	if rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == g.victimRegion }); g.chanceInTen(6) {
		left := g.pick(rest...)
		lost = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == left })
	}
	for _, name := range lost {
		g.addStep("%s %s", g.pick("kill", "kill", "partition"), name)
	}
	g.pauseRandomly(300, 8000)
	g.victimDown, g.repairCommand = false, ""
	generation := 1
	if len(g.topologyArgs) > 4 {
		generation, _ = strconv.Atoi(g.topologyArgs[4])
		generation++
	}
	names = g.removeFromTopology(names, lost...)
	g.topologyArgs = append(g.topologyArgs[:4:4], strconv.Itoa(generation))
	g.rollOutTopology(names, g.pick("configure", "change"))
	if g.chanceInTen(5) {
		g.regionToAdd = g.pick(lost...)
		g.reconfigure()
	}
}

// rollOutTopology gives the current topology.yaml to one region at a time, while clients write. The command "configure"
// restarts each region, and "change" reloads the file.
func (g *scheduleGenerator) rollOutTopology(names []string, command string) {
	for _, name := range names {
		if name == g.regionToAdd {
			g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		} else {
			g.addStep("%s %s %s", command, name, strings.Join(g.topologyArgs, " "))
		}
		g.pauseRandomly(300, 3000, 8000)
		if g.chanceInTen(3) {
			g.addConflictDuringPartition(name)
		} else {
			g.writeEverywhere(2)
		}
	}
	g.pauseRandomly(300, 8000)
	g.writeEverywhere(6)
}

// addConflictDuringPartition partitions the given region while it and another region make conflicting writes. This
// tests whether regions with an older topology.yaml purge tombstones too early.
func (g *scheduleGenerator) addConflictDuringPartition(at string) {
	key := g.prepareConflict()
	g.addStep("partition %s", at)
	g.writeConflict(key, at, g.randomPeer())
	g.pauseRandomly(300, 20000)
	g.addStep("heal %s", at)
	g.pauseRandomly(1500)
}

// writeEverywhere makes all regions write one key, and claim the given number of handles, at the same instant.
func (g *scheduleGenerator) writeEverywhere(handleCount int) {
	for _, name := range g.regions {
		g.nextID++
		g.addStep("ask d%d %s put p v%d", g.nextID, name, g.nextID)
	}
	for _, handle := range g.Perm(6)[:handleCount] {
		for _, name := range g.regions {
			g.nextID++
			g.addStep("ask d%d %s claim h%d u%d", g.nextID, name, handle, g.nextID)
		}
	}
}
