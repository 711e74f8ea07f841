package simulation

import (
	"slices"
	"strconv"
	"strings"
)

// reconfigure changes the regions, the shards or the owners in topology.yaml.
func (g *generator) reconfigure() {
	names, owners := strings.Split(g.file[0], ","), strings.Split(g.file[1], ",")
	g.file = slices.Clone(g.file)
	switch kind := g.IntN(7); {
	case g.added != "":
		names = append(names, g.added)
		g.file[0] = strings.Join(names, ",")
		g.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	case kind == 0 || len(names) == 1:
		g.file[2] = g.one("4", "5", "9")
	case kind == 1:
		names = g.without(names, g.victim)
		g.add("%s %s", g.one("destroy", "kill"), g.victim)
		g.down, g.relief = false, ""
	case kind == 2, kind == 3:
		g.leave(names)
		return
	case kind == 4:
		g.recover(names)
		return
	default:
		heir := g.IntN(len(owners))
		g.file[1] = strings.Join(slices.Concat(owners[heir:], owners[:heir]), ",")
	}
	g.rollOut(names, g.one("configure", "change"))
	g.added = ""
}

// removeFromTopology removes the regions in gone from topology.yaml, and returns the remaining names.
func (g *generator) without(names []string, gone ...string) []string {
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(gone, name) })
	g.file[0] = strings.Join(names, ",")
	g.file[1] = g.file[0]
	return names
}

// leave decommissions a region. The region may be added again, with its old disks or with empty ones.
func (g *generator) leave(names []string) {
	if g.down { // decommissioning needs all regions to run
		g.add("start %s", g.victim)
		g.down = false
	}
	leaves := g.one(names...)
	if len(names) == 2 && slices.Contains(names, g.victim) {
		leaves = g.victim // the victim must not remain alone, because it may lose its disks
	}
	g.rollOut(g.without(names, leaves), "change")
	if g.maybe(6) {
		if g.added = leaves; g.maybe(5) {
			g.add("when %s left destroy %s", leaves, leaves)
		}
		g.reconfigure()
	}
}

// forceRemove kills or partitions the victim, or all regions but one, and force-removes them. One of them may be added
// again.
func (g *generator) recover(names []string) {
	lost := []string{g.victim}
	if rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == g.victim }); g.maybe(6) {
		left := g.one(rest...)
		lost = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == left })
	}
	for _, name := range lost {
		g.add("%s %s", g.one("kill", "kill", "partition"), name)
	}
	g.pause(300, 8000)
	g.down, g.relief = false, ""
	generation := 1
	if len(g.file) > 4 {
		generation, _ = strconv.Atoi(g.file[4])
		generation++
	}
	names = g.without(names, lost...)
	g.file = append(g.file[:4:4], strconv.Itoa(generation))
	g.rollOut(names, g.one("configure", "change"))
	if g.maybe(5) {
		g.added = g.one(lost...)
		g.reconfigure()
	}
}

// rollOut gives the current topology.yaml to one region at a time by the command verb. Clients write while the regions'
// files differ.
func (g *generator) rollOut(names []string, verb string) {
	for _, name := range names {
		if name == g.added {
			g.add("configure %s %s", name, strings.Join(g.file, " "))
		} else {
			g.add("%s %s %s", verb, name, strings.Join(g.file, " "))
		}
		g.pause(300, 3000, 8000)
		if g.maybe(3) {
			g.dispute(name)
		} else {
			g.duel(2)
		}
	}
	g.pause(300, 8000)
	g.duel(6)
}

// conflictDuringPartition partitions region at while it and another region make conflicting writes. A region that does
// not yet know about at may meanwhile garbage-collect tombstones that the merge needs.
func (g *generator) dispute(at string) {
	key := g.prepare()
	g.add("partition %s", at)
	g.contest(key, at, g.other())
	g.pause(300, 20000)
	g.add("heal %s", at)
	g.pause(1500)
}

// writeEverywhere makes all regions write one key, and claim the given number of handles, at the same instant.
func (g *generator) duel(handles int) {
	for _, name := range g.regions {
		g.next++
		g.add("ask d%d %s put p v%d", g.next, name, g.next)
	}
	for _, handle := range g.Perm(6)[:handles] {
		for _, name := range g.regions {
			g.next++
			g.add("ask d%d %s claim h%d u%d", g.next, name, handle, g.next)
		}
	}
}
