package simulation

import (
	"fmt"
	"strings"
	"time"
)

// forceSnapshot partitions region at until its peers have dropped entries that it lacks, so that it must install a
// snapshot. It first removes all fields of some prefs, whose tombstones the regions garbage-collect at different times.
func (g *generator) forceSnapshot(at string) {
	g.add("heal")
	for _, value := range []string{"v", "null"} {
		for _, field := range []string{"b", "a"} {
			for object := range 4 {
				g.add("ask e%d %s patch e%d %s %s", object, g.pick(g.regions...), object, field, value)
				g.pause(3000)
			}
		}
	}
	g.pause(8000)
	g.add("partition %s", at)
	for range 40 {
		g.add("ask w%s %s incr a 1", at, g.randomPeer())
		g.now += 20 * time.Millisecond
	}
	g.now += 25 * time.Second
	g.add("heal")
}

// collectTextGarbage deletes words of a text and waits until all regions have garbage-collected them. A backup may
// still contain them.
func (g *generator) collectTextGarbage() {
	for range 6 {
		g.add("ask %d %s splice t %d 1 x", g.IntN(3), g.pick(g.regions...), g.IntN(4))
		g.pause(300)
	}
	g.now += 150 * time.Second
}

// handleFailover partitions a region so that others take over its handles. The victim may then lose its disks. As soon
// as it votes again, its partner is partitioned too, although that may be the only region that knows the latest claims.
func (g *generator) handleFailover() {
	owners := strings.Split(g.topologyArgs[1], ",")
	home := owners[len(owners)-1]
	handles := g.freshHandles(home)
	g.add("heal")
	g.add("start %s", g.victim)
	g.pause(3000)
	g.add("partition %s", home)
	g.now += 1900 * time.Millisecond
	g.claimAndRead(home, handles, 50)
	if g.chanceInTen(7) {
		g.add("destroy %s", g.victim)
		g.add("heal")
		g.add("when %s votes partition %s", g.victim, g.partner)
		g.add("start %s", g.victim)
		g.claimAndRead(g.victim, handles, 400)
	}
	g.add("heal")
}

// freshHandles returns eight unused handles whose home is the given region. Unused handles keep the linearizability
// check fast.
func (g *generator) freshHandles(home string) (names []string) {
	for t := topologyOf(g.topologyArgs); len(names) < 8; {
		g.nextID++
		if name := fmt.Sprint("n", g.nextID); t.Handles.Owner(name) == home {
			names = append(names, name)
		}
	}
	return names
}

// claimAndRead adds claims of handles in random regions, and reads of the same handles at region at.
func (g *generator) claimAndRead(at string, handles []string, pause int) {
	for range 40 {
		g.nextID++
		handle := g.pick(handles...)
		g.add("ask k%d %s claim %s u%d", g.nextID, g.pick(g.regions...), handle, g.nextID)
		g.add("ask l%d %s read handle %s", g.nextID, at, handle)
		g.pause(pause)
	}
}
