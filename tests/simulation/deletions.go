package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// deletionScheduleGenerator builds schedules in which records are deleted, are written again, and expire.
type deletionScheduleGenerator struct {
	*scheduleGenerator
	recordKey      string   // the key of the records in the current scenario
	recordClasses  []string // the data classes, such as "counter", that have a record under recordKey
	tagRemovalVerb string   // "remove" if random writes may remove tags; "" if they only add tags
	skewsClocks    bool     // whether the schedule skews clocks instead of losing disks; with both faults, convergence is not guaranteed
}

// DeletionSchedule returns a schedule in which deletions and expiries race with writes and with each other, and some regions
// miss them.
func DeletionSchedule(seed uint64) []Step {
	g := &deletionScheduleGenerator{scheduleGenerator: &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 4)), regions: []string{"us", "eu", "ap"}}, tagRemovalVerb: "remove"}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	g.victimRegion, g.victimsPeer, g.skewsClocks = g.regions[0], g.regions[1], g.chanceInTen(3)
	all := strings.Join(g.regions, ",")
	g.topologyArgs = []string{all, all, "6", g.pick(longPeerRetention, longPeerRetention, longPeerRetention, "12s")}
	for _, name := range g.regions {
		g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pauseRandomly(10, 500)
	}
	g.now += 2 * time.Second
	for range 1 + g.IntN(2) {
		g.addRandomDeletionScenario()
	}
	return g.steps
}

// addRandomDeletionScenario writes some records, runs one random fault pattern on them, heals the network, and accesses them again.
func (g *deletionScheduleGenerator) addRandomDeletionScenario() {
	if g.recordKey == "" || g.chanceInTen(6) {
		g.nextID++
		g.recordKey, g.recordClasses = fmt.Sprint("m", g.nextID), workload.ClassNames(workload.MergeableClasses())
		g.Shuffle(len(g.recordClasses), func(i, j int) { g.recordClasses[i], g.recordClasses[j] = g.recordClasses[j], g.recordClasses[i] })
		g.recordClasses = g.recordClasses[:2+g.IntN(3)]
	}
	for range 1 + g.IntN(3) {
		g.writeRecords(g.randomRegion(), "")
	}
	if g.chanceInTen(3) {
		g.growRecordsToManyRows(g.randomRegion())
	}
	g.pauseRandomly(500)
	scenes := []func(){g.raceDeletionsWithWrites, g.raceDeletionsWithWrites, g.raceExpiryWithExtension, g.raceExpiryWithExtension, g.restoreBackupPredatingDeletion, g.raceWithExpiry, g.raceWithExpiry, g.addRateLimiterWorkload, g.addRateLimiterWorkload, g.raceDeletionOfTTLRecords}
	if g.topologyArgs[3] != longPeerRetention {
		scenes = append(scenes, slices.Repeat([]func(){g.forceSnapshotExchange}, 8)...)
	}
	scenes[g.IntN(len(scenes))]()
	g.addStep("heal")
	g.endOutage()
	g.pauseRandomly(300, 3000, 30000)
	g.readRecords(g.randomRegion())
	if g.chanceInTen(5) {
		g.writeRecords(g.randomRegion(), g.pick("", "if"))
	}
	g.pauseRandomly(1000)
}

// raceDeletionsWithWrites adds concurrent deletions and writes during a partition, which may last longer than tombstones are usually kept.
func (g *deletionScheduleGenerator) raceDeletionsWithWrites() {
	g.partitionVictim()
	g.skewClock()
	g.addMixedRequests()
	if g.chanceInTen(4) {
		g.addTriggeredFault()
		g.addStep("heal %s %s", g.victimRegion, g.victimsPeer)
	}
	g.pauseRandomly(300, 3000, 40000)
	g.addMixedRequests()
	if g.chanceInTen(4) {
		g.crashVictim()
		g.addMixedRequests()
	}
	g.resetClocks()
}

// partitionVictim cuts or disturbs some or all network links of the victim region, at random.
func (g *deletionScheduleGenerator) partitionVictim() {
	switch g.IntN(4) {
	case 0, 1:
		g.addStep("partition %s %s", g.victimRegion, g.pick("", string(blackhole)))
	case 2:
		for _, name := range g.regions[1:] {
			g.addStep("partition %s>%s", name, g.victimRegion)
		}
	default:
		g.isolateVictim()
	}
}

// restoreBackupPredatingDeletion restores the victim from a backup that predates a deletion, which its peers may have
// garbage-collected. The victim then writes while it is partitioned.
func (g *deletionScheduleGenerator) restoreBackupPredatingDeletion() {
	if g.skewsClocks {
		g.raceDeletionsWithWrites()
		return
	}
	g.addStep("copy %s", g.victimRegion)
	g.deleteRecords(g.randomRegion())
	g.now += []time.Duration{time.Second, 35 * time.Second, 35 * time.Second}[g.IntN(3)]
	g.addStep("partition %s", g.victimRegion)
	g.addStep("restore %s %s", g.victimRegion, g.pick("database", "dump", "machine", "machine"))
	g.now += 7 * time.Second
	g.writeRecords(g.victimRegion, "")
	if g.chanceInTen(6) {
		g.addMixedRequests()
	}
	if g.chanceInTen(3) {
		g.addStep("heal %s %s", g.victimRegion, g.victimsPeer)
		g.pauseRandomly(300, 3000)
		g.addMixedRequests()
	}
}

// forceSnapshotExchange partitions the victim region for so long that each side must catch up from the other side's
// snapshot. Either side may still have the tombstones of deletions, or may have garbage-collected them.
func (g *deletionScheduleGenerator) forceSnapshotExchange() {
	if g.chanceInTen(3) {
		g.deleteRecords(g.randomRegion())
		g.pauseRandomly(300, 15000)
	}
	g.addStep("partition %s", g.victimRegion)
	g.addMixedRequests()
	for range 20 {
		g.addStep("ask w%s %s incr a 1", g.victimsPeer, g.victimsPeer)
		g.addStep("ask w%s %s incr a 1", g.victimRegion, g.victimRegion)
		g.now += 20 * time.Millisecond
	}
	g.now += 25 * time.Second
	if g.chanceInTen(5) {
		g.addMixedRequests()
	}
	g.pauseRandomly(300, 30000)
}

// raceExpiryWithExtension sets an expiry on the records, and usually extends it during a partition. The region that set
// the expiry may then learn of the extension only after the expiry has passed.
func (g *deletionScheduleGenerator) raceExpiryWithExtension() {
	end := g.now + time.Duration(4+g.IntN(4))*time.Second
	setter := g.randomRegion()
	g.writeRecords(setter, fmt.Sprint("until=", end))
	if g.chanceInTen(1) {
		g.writeRecords(g.randomRegion(), fmt.Sprint("until=", end+time.Duration(g.IntN(2))*time.Second))
	}
	g.now += 500 * time.Millisecond
	if g.chanceInTen(8) {
		g.addStep("partition %s", g.pick(setter, g.randomRegion()))
	}
	g.skewClock()
	if g.chanceInTen(7) {
		g.pauseRandomly(500, 500, 6000)
		g.writeRecords(g.randomRegion(), g.pick("", "if ")+g.pick("until=never", "until=9000h", fmt.Sprint("until=", end+20*time.Second)))
	}
	g.readRecords(g.randomRegion())
	g.now = max(g.now, end+time.Duration(g.IntN(3000)-500)*time.Millisecond)
	g.addRequestsAfterExpiry()
	g.resetClocks()
}

// addRequestsAfterExpiry adds writes, reads and possibly a crash after the records have expired.
func (g *deletionScheduleGenerator) addRequestsAfterExpiry() {
	for range g.IntN(3) {
		g.writeRecords(g.randomRegion(), g.pick("", "", "if"))
		g.pauseRandomly(100, 2000)
	}
	if g.chanceInTen(2) {
		g.crashVictim()
	}
	g.pauseRandomly(3000, 10000, 40000)
	g.readRecords(g.randomRegion())
}

// crashVictim restarts the victim, possibly with empty disks.
func (g *deletionScheduleGenerator) crashVictim() {
	if g.skewsClocks || g.chanceInTen(5) {
		g.addStep("kill %s", g.victimRegion)
	} else {
		g.addStep("destroy %s", g.victimRegion)
	}
	g.pauseRandomly(50, 1500)
	g.addStep("start %s", g.victimRegion)
	g.pauseRandomly(1500, 8000, 8000)
}

// skewClock skews the clock of a random region if the schedule allows that. resetClocks undoes it.
func (g *deletionScheduleGenerator) skewClock() {
	if g.skewsClocks {
		g.addStep("skew %s %s", g.randomRegion(), g.pick("1h", "-1h", "3s", "-3s", "200ms"))
	}
}

func (g *deletionScheduleGenerator) resetClocks() {
	for _, name := range g.regions {
		if g.skewsClocks {
			g.addStep("skew %s 0s", name)
		}
	}
}
