package simulation

import (
	"fmt"
	"time"
)

// endOutage ends the outage that blockStorage began. It may first wait so that other regions have time to react to the
// outage.
func (g *generator) endOutage() {
	if g.outageSeconds > 10 && g.chanceInTen(7) {
		g.now += time.Duration(g.outageSeconds-6) * time.Second
	}
	if g.repairCommand != "" {
		g.add("%s", g.repairCommand)
	}
	g.outageSeconds, g.repairCommand = 0, ""
}

// isolate usually cuts the victim off from all regions but its partner. Otherwise it cuts or slows down another link.
func (g *generator) isolate() {
	how := g.pick("", "", "", string(blackhole))
	if (len(g.regions) > 3 || g.regionToAdd != "") && g.chanceInTen(5) { // cut off the victim and its partner together
		for _, name := range g.regions[2:] {
			g.add("partition %s %s %s", g.victim, name, how)
			g.add("partition %s %s %s", g.partner, name, how)
		}
		return
	}
	switch g.IntN(10) {
	case 0:
		g.add("partition %s>%s %s", g.victim, g.randomPeer(), how)
	case 1:
		g.add("partition %s %s", g.randomPeer(), how)
	case 2: // no fault
	case 3:
		g.add("latency %s %s %ds", g.victim, g.randomPeer(), 1+g.IntN(8))
	case 4, 5: // delay the victim's entries but not its reports
		g.add("stall stream-%s %ds", g.victim, 1+g.IntN(20))
	default:
		for _, name := range g.regions[2:] {
			g.add("partition %s %s %s", g.victim, name, how)
		}
	}
}

// triggeredFault adds a fault that is injected as soon as a region commits or sends a report.
func (g *generator) triggeredFault() {
	at, when := g.partner, g.pick("commits of "+g.victim, "commits of "+g.victim, "commits of "+g.victim, "committed of "+g.victim, "reports")
	if g.chanceInTen(3) {
		at, when = g.victim, g.pick("commits", "committed", "reports")
	}
	if at == g.victim && g.chanceInTen(4) {
		g.add("when %s %s restore %s database", at, when, at)
		return
	}
	then := g.pick("sever "+at, "partition "+at, "heal")
	if g.chanceInTen(8) {
		then = g.blockStorage(at)
	}
	g.add("when %s %s %s", at, when, then)
}

// blockStorage returns a command that prevents region at from storing anything for a while.
func (g *generator) blockStorage(at string) string {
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

// mainFault adds the central fault of a round: a fault of the victim or a membership change.
func (g *generator) mainFault() {
	kind := g.IntN(11)
	switch {
	case (len(g.regions) > 3 || g.regionToAdd != "") && g.chanceInTen(5):
		kind = 7
	case g.topologyArgs[3] != longPeerAge && g.chanceInTen(3):
		kind = 11
	}
	switch kind {
	case 0, 1, 2:
		g.add("destroy %s", g.victim)
		g.victimDown = true
	case 3, 4, 5:
		g.add("restore %s %s", g.victim, g.pick("database", "dump", "machine", "machine"))
		g.randomRequests(4)
		g.reads(g.victim, "handle h0", "handle h1", "handle h2", "handle h3")
	case 6:
		g.restart(g.pick(g.victim, g.randomPeer()))
	case 7, 8:
		if g.chanceInTen(3) || len(g.regions) > 3 {
			g.add("destroy %s", g.victim)
			g.victimDown = true
		}
		g.reconfigure()
	case 10:
		g.handleFailover()
	case 11:
		g.forceSnapshot(g.pick(g.regions...))
	default:
		g.add("skew %s %s", g.victim, g.pick("1h", "-1h", "3s"))
		g.randomRequests(2)
		g.add("skew %s 0s", g.victim)
	}
}

// restart kills region at while the others write, and restarts it, possibly with a stalled database.
func (g *generator) restart(at string) {
	g.add("kill %s", at)
	if g.chanceInTen(5) {
		g.add("heal")
	}
	g.randomRequests(4)
	g.pause(300, 3000)
	if g.chanceInTen(5) {
		g.add("when %s commits of %s stall %s 2s", at, g.randomPeer(), at)
	}
	g.add("start %s", at)
	g.reads(at, "counter a")
}

// reads adds reads of keys at region at, to observe what the region shows as soon as it serves.
func (g *generator) reads(at string, keys ...string) {
	for range 8 {
		g.nextID++
		g.add("ask r%d %s read %s", g.nextID, at, g.pick(keys...))
		g.pause(200)
	}
}
