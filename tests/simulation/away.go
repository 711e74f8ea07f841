package simulation

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// LongOutageSchedule returns a schedule in which one region is unreachable for a long time. Meanwhile the others must
// keep collecting their local garbage. Once the region returns, all expired records must be deleted.
func LongOutageSchedule(seed uint64) []Step {
	g := &deletionScheduleGenerator{scheduleGenerator: &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 8)), regions: []string{"us", "eu", "ap"}}, recordClasses: workload.ClassNames(workload.MergeableClasses())}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	all, away := g.regions, g.regions[0]
	g.startRegions(pinsKeyword)
	if seed%3 == 0 {
		g.writeWithStalePins(all[1], all[2])
	}
	g.addStep("erase %s nobody", away) // a deployment's first erasure needs all regions, so run a dummy one before the outage
	g.writePersonalData("person")
	g.now += 2 * time.Second
	g.addStep("%s %s", g.pick("kill", "partition"), away)
	g.regions = all[1:]
	g.restartOrStallRegions()
	g.writePersonalData("person")
	g.addStep("erase %s person", g.randomRegion())
	g.createGarbage()
	g.now += 5*time.Second + idempotencyTTL + localGCTimeout
	g.addStep("progress %s", strings.Join(g.regions, " "))
	g.addStep("heal")
	g.addStep("start %s", away)
	g.now += expiryGCTimeout
	g.addStep("progress %s", strings.Join(all, " "))
	return g.steps
}

// startRegions starts all regions, with extraTopologyArgs appended to the arguments that describe their topology.
func (g *deletionScheduleGenerator) startRegions(extraTopologyArgs ...string) {
	all := strings.Join(g.regions, ",")
	for _, name := range g.regions {
		g.addStep("configure %s %s %s 6 %s %s", name, all, all, longPeerRetention, strings.Join(extraTopologyArgs, " "))
	}
	g.now += 4 * time.Second
}

// restartOrStallRegions may restart or stall the regions, or their databases, and waits until they serve again.
func (g *deletionScheduleGenerator) restartOrStallRegions() {
	how := g.IntN(5)
	for _, name := range g.regions {
		switch how {
		case 0, 1:
			g.addStep("kill %s", name)
			g.addStep("start %s", name)
		case 2:
			g.addStep("kill postgres-%s", name)
			g.addStep("start postgres-%s", name)
		case 3:
			g.addStep("stall %s 8s", name)
		}
	}
	g.now += 15 * time.Second
}

// createGarbage creates deleted records, expired records and idempotency keys, both for replicated keys and for keys
// pinned to one region.
func (g *deletionScheduleGenerator) createGarbage() {
	at := g.randomRegion()
	for _, g.recordKey = range []string{"m", pinnedKeyPrefix(at) + "m"} {
		g.growRecordsToManyRows(at)
		g.deleteRecords(at)
		g.recordKey += "e"
		g.growRecordsToManyRows(at)
		for range 1 + g.IntN(3) {
			g.writeRecords(at, fmt.Sprint("once until=", g.now+time.Second))
			g.pauseRandomly(300, 1500)
			g.readRecords(at)
		}
	}
}

// SingleRegionSchedule returns a schedule for a world of one region, which accepts writes during an erasure and is restored
// from backups.
func SingleRegionSchedule(seed uint64) []Step {
	g := &deletionScheduleGenerator{scheduleGenerator: &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 9)), regions: []string{"us"}, victimRegion: "us"}, recordClasses: workload.ClassNames(workload.MergeableClasses())[:2]}
	g.startRegions()
	g.recordKey = "m"
	g.writePersonalData("person")
	g.addStep("erase us person")
	for range 1 + g.IntN(3) {
		for range 20 + g.IntN(40) {
			g.addStep("ask 0 us incr a 1")
			g.pauseRandomly(300, 2000)
		}
		g.addStep("copy us")
		for range 1 + g.IntN(3) {
			g.writeRecords("us", g.pick("", fmt.Sprint("until=", g.now+time.Second)))
			g.pauseRandomly(300, 1500)
		}
		g.addStep("restore us %s", g.pick("database", "dump", "dump"))
		g.pauseRandomly(3000)
		g.readRecords("us")
	}
	return g.steps
}
