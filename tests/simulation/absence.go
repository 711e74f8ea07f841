package simulation

import (
	"fmt"
	"strings"
	"time"
)

// forceSnapshotInstall partitions a region until its peers have trimmed their logs, so that it must install a snapshot.
// It first removes some fields, so that the installation has to handle tombstones.
func (g *scheduleGenerator) forceSnapshotInstall(at string) {
	g.addStep("heal")
	for _, value := range []string{"v", "null"} {
		for _, field := range []string{"b", "a"} {
			for object := range 4 {
				g.addStep("ask e%d %s patch e%d %s %s", object, g.pick(g.regions...), object, field, value)
				g.pauseRandomly(3000)
			}
		}
	}
	g.pauseRandomly(8000)
	g.addStep("partition %s", at)
	for range 40 {
		g.addStep("ask w%s %s incr a 1", at, g.randomPeer())
		g.now += 20 * time.Millisecond
	}
	g.now += 25 * time.Second
	g.addStep("heal")
}

// collectTextGarbage deletes words of a text and waits until all regions have garbage-collected them.
func (g *scheduleGenerator) collectTextGarbage() {
	for range 6 {
		g.addStep("ask %d %s splice t %d 1 x", g.IntN(3), g.pick(g.regions...), g.IntN(4))
		g.pauseRandomly(300)
	}
	g.now += 150 * time.Second
}

// forceHandleFailover partitions a leader of handles (unique names), so that other regions take over. It then usually
// destroys one region's disks and partitions another region. Together these two may hold all copies of a claim.
func (g *scheduleGenerator) forceHandleFailover() {
	owners := strings.Split(g.topologyArgs[1], ",")
	home := owners[len(owners)-1]
	handles := g.unusedHandles(home)
	g.addStep("heal")
	g.addStep("start %s", g.victimRegion)
	g.pauseRandomly(3000)
	g.addStep("partition %s", home)
	g.now += 1900 * time.Millisecond
	g.claimAndReadHandles(home, handles, 50)
	if g.chanceInTen(7) {
		g.addStep("destroy %s", g.victimRegion)
		g.addStep("heal")
		g.addStep("when %s votes partition %s", g.victimRegion, g.victimsPeer)
		g.addStep("start %s", g.victimRegion)
		g.claimAndReadHandles(g.victimRegion, handles, 400)
	}
	g.addStep("heal")
}

// unusedHandles returns eight new handles (unique names) that the topology assigns to the region home. Handles without
// earlier operations keep the linearizability check fast.
func (g *scheduleGenerator) unusedHandles(home string) (names []string) {
	for t := parseTopologyArgs(g.topologyArgs); len(names) < 8; {
		g.nextID++
		if name := fmt.Sprint("n", g.nextID); t.Handles.Owner(name) == home {
			names = append(names, name)
		}
	}
	return names
}

// claimAndReadHandles schedules claims of the handles (unique names) in random regions, and reads of the same handles
// in the given region.
func (g *scheduleGenerator) claimAndReadHandles(at string, handles []string, maxPauseMillis int) {
	for range 40 {
		g.nextID++
		handle := g.pick(handles...)
		g.addStep("ask k%d %s claim %s u%d", g.nextID, g.pick(g.regions...), handle, g.nextID)
		g.addStep("ask l%d %s read handle %s", g.nextID, at, handle)
		g.pauseRandomly(maxPauseMillis)
	}
}
