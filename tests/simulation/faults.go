package simulation

import (
	"fmt"
	"time"
)

// endOutage ends the outage that storageOutageCommand began. It may first wait so that other regions have time to react to the
// outage.
func (g *scheduleGenerator) endOutage() {
	if g.outageSeconds > 10 && g.chanceInTen(7) {
		g.now += time.Duration(g.outageSeconds-6) * time.Second
	}
	if g.repairCommand != "" {
		g.addStep("%s", g.repairCommand)
	}
	g.outageSeconds, g.repairCommand = 0, ""
}

// isolateVictim hinders replication from the victim region. Usually it cuts the links to all peers but one.
func (g *scheduleGenerator) isolateVictim() {
	how := g.pick("", "", "", string(blackhole))
	if (len(g.regions) > 3 || g.regionToAdd != "") && g.chanceInTen(5) { // partition the victim and one peer together from all other regions
		for _, name := range g.regions[2:] {
			g.addStep("partition %s %s %s", g.victimRegion, name, how)
			g.addStep("partition %s %s %s", g.victimsPeer, name, how)
		}
		return
	}
	switch g.IntN(10) {
	case 0:
		g.addStep("partition %s>%s %s", g.victimRegion, g.randomPeer(), how)
	case 1:
		g.addStep("partition %s %s", g.randomPeer(), how)
	case 2: // no fault
	case 3:
		g.addStep("latency %s %s %ds", g.victimRegion, g.randomPeer(), 1+g.IntN(8))
	case 4, 5: // delay the victim's log entries, but not its status reports
		g.addStep("stall stream-%s %ds", g.victimRegion, 1+g.IntN(20))
	default:
		for _, name := range g.regions[2:] {
			g.addStep("partition %s %s %s", g.victimRegion, name, how)
		}
	}
}

// addTriggeredFault schedules a fault that is injected as soon as a region commits or sends a status report.
func (g *scheduleGenerator) addTriggeredFault() {
	at, when := g.victimsPeer, g.pick("commits of "+g.victimRegion, "commits of "+g.victimRegion, "commits of "+g.victimRegion, "committed of "+g.victimRegion, "reports")
	if g.chanceInTen(3) {
		at, when = g.victimRegion, g.pick("commits", "committed", "reports")
	}
	if at == g.victimRegion && g.chanceInTen(4) {
		g.addStep("when %s %s restore %s database", at, when, at)
		return
	}
	then := g.pick("sever "+at, "partition "+at, "heal")
	if g.chanceInTen(8) {
		then = g.storageOutageCommand(at)
	}
	g.addStep("when %s %s %s", at, when, then)
}

// storageOutageCommand returns a command that prevents the given region from storing anything for a while.
func (g *scheduleGenerator) storageOutageCommand(at string) string {
	g.outageSeconds = 1 + g.IntN(40)
	switch g.IntN(7) {
	case 0:
		g.repairCommand = "start " + at
		return "kill " + at
	case 1, 2:
		g.repairCommand = "start postgres-" + at
		return "kill postgres-" + at
	case 3:
		g.repairCommand = "empty " + at
		return "fill " + at
	}
	return fmt.Sprintf("stall %s %ds", at, g.outageSeconds)
}

// addRandomMajorFault schedules the principal fault of one round of the schedule, such as a disk loss, a restore, a restart or
// a membership change.
func (g *scheduleGenerator) addRandomMajorFault() {
	kind := g.IntN(11)
	switch {
	case (len(g.regions) > 3 || g.regionToAdd != "") && g.chanceInTen(5):
		kind = 7
	case g.topologyArgs[3] != longPeerRetention && g.chanceInTen(3):
		kind = 11
	}
	switch kind {
	case 0, 1, 2:
		g.addStep("destroy %s", g.victimRegion)
		g.victimDown = true
	case 3, 4, 5:
		g.addStep("restore %s %s", g.victimRegion, g.pick("database", "dump", "machine", "machine"))
		g.addRandomRequests(4)
		g.addReads(g.victimRegion, "handle h0", "handle h1", "handle h2", "handle h3")
	case 6:
		g.restartRegion(g.pick(g.victimRegion, g.randomPeer()))
	case 7, 8:
		if g.chanceInTen(3) || len(g.regions) > 3 {
			g.addStep("destroy %s", g.victimRegion)
			g.victimDown = true
		}
		g.reconfigure()
	case 10:
		g.forceHandleFailover()
	case 11:
		g.forceSnapshotInstall(g.pick(g.regions...))
	default:
		g.addStep("skew %s %s", g.victimRegion, g.pick("1h", "-1h", "3s"))
		g.addRandomRequests(2)
		g.addStep("skew %s 0s", g.victimRegion)
	}
}

// restartRegion kills the given region while the others write, and restarts it, possibly with a stalled database.
func (g *scheduleGenerator) restartRegion(at string) {
	g.addStep("kill %s", at)
	if g.chanceInTen(5) {
		g.addStep("heal")
	}
	g.addRandomRequests(4)
	g.pauseRandomly(300, 3000)
	if g.chanceInTen(5) {
		g.addStep("when %s commits of %s stall %s 2s", at, g.randomPeer(), at)
	}
	g.addStep("start %s", at)
	g.addReads(at, "counter a")
}

// addReads schedules reads of keys in the given region, to observe what the region shows as soon as it serves.
func (g *scheduleGenerator) addReads(at string, keys ...string) {
	for range 8 {
		g.nextID++
		g.addStep("ask r%d %s read %s", g.nextID, at, g.pick(keys...))
		g.pauseRandomly(200)
	}
}
