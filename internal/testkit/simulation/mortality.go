package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// deletionGenerator builds schedules in which records are deleted, are written again, and expire.
type living struct {
	*generator
	key     string   // the key of the records in the current scenario
	classes []string // the classes that have a record under key
	removal string   // "remove" if tags are removed
	skews   bool     // whether clocks may be skewed; otherwise the victim may lose its disks. Convergence is not guaranteed with both
}

// Deletions returns a schedule in which deletions and expiries race with writes and with each other, and some regions
// miss them.
func Lives(seed uint64) []Step {
	g := &living{generator: &generator{Rand: rand.New(rand.NewPCG(seed, 4)), regions: []string{"us", "eu", "ap"}}, removal: "remove"}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	g.victim, g.witness, g.skews = g.regions[0], g.regions[1], g.maybe(3)
	all := strings.Join(g.regions, ",")
	g.file = []string{all, all, "6", g.one(never, never, never, "12s")}
	for _, name := range g.regions {
		g.add("configure %s %s", name, strings.Join(g.file, " "))
		g.pause(10, 500)
	}
	g.now += 2 * time.Second
	for range 1 + g.IntN(2) {
		g.scene()
	}
	return g.steps
}

// scenario writes some records, runs one random fault pattern on them, heals the network, and accesses them again.
func (g *living) scene() {
	if g.key == "" || g.maybe(6) {
		g.next++
		g.key, g.classes = fmt.Sprint("m", g.next), workload.Names(workload.Mergeable())
		g.Shuffle(len(g.classes), func(i, j int) { g.classes[i], g.classes[j] = g.classes[j], g.classes[i] })
		g.classes = g.classes[:2+g.IntN(3)]
	}
	for range 1 + g.IntN(3) {
		g.write(g.anywhere(), "")
	}
	if g.maybe(3) {
		g.widen(g.anywhere())
	}
	g.pause(500)
	scenes := []func(){g.race, g.race, g.lapse, g.lapse, g.relapse, g.brink, g.brink, g.windows, g.windows, g.survive}
	if g.file[3] != never {
		scenes = append(scenes, slices.Repeat([]func(){g.rejoin}, 8)...)
	}
	scenes[g.IntN(len(scenes))]()
	g.add("heal")
	g.relieve()
	g.pause(300, 3000, 30000)
	g.look(g.anywhere())
	if g.maybe(5) {
		g.write(g.anywhere(), g.one("", "if"))
	}
	g.pause(1000)
}

// race adds concurrent deletions and writes during a partition, which may last longer than tombstones are usually kept.
func (g *living) race() {
	g.separate()
	g.falsify()
	g.mingle()
	if g.maybe(4) {
		g.trap()
		g.add("heal %s %s", g.victim, g.witness)
	}
	g.pause(300, 3000, 40000)
	g.mingle()
	if g.maybe(4) {
		g.hurt()
		g.mingle()
	}
	g.rectify()
}

// separate partitions the victim completely, blocks only its incoming data, or calls isolate.
func (g *living) separate() {
	switch g.IntN(4) {
	case 0, 1:
		g.add("partition %s %s", g.victim, g.one("", string(blackhole)))
	case 2:
		for _, name := range g.regions[1:] {
			g.add("partition %s>%s", name, g.victim)
		}
	default:
		g.isolate()
	}
}

// restoreBeforeDeletion restores the victim from a backup that predates a deletion, which its peers may have
// garbage-collected. The victim then writes while it is partitioned.
func (g *living) relapse() {
	if g.skews {
		g.race()
		return
	}
	g.add("copy %s", g.victim)
	g.refill(g.anywhere())
	g.now += []time.Duration{time.Second, 35 * time.Second, 35 * time.Second}[g.IntN(3)]
	g.add("partition %s", g.victim)
	g.add("restore %s %s", g.victim, g.one("database", "dump", "machine", "machine"))
	g.now += 7 * time.Second
	g.write(g.victim, "")
	if g.maybe(6) {
		g.mingle()
	}
	if g.maybe(3) {
		g.add("heal %s %s", g.victim, g.witness)
		g.pause(300, 3000)
		g.mingle()
	}
}

// rejoin partitions the victim until each side must install the other's snapshot. Either side may have tombstones, or
// have garbage-collected them.
func (g *living) rejoin() {
	if g.maybe(3) {
		g.refill(g.anywhere())
		g.pause(300, 15000)
	}
	g.add("partition %s", g.victim)
	g.mingle()
	for range 20 {
		g.add("ask w%s %s incr a 1", g.witness, g.witness)
		g.add("ask w%s %s incr a 1", g.victim, g.victim)
		g.now += 20 * time.Millisecond
	}
	g.now += 25 * time.Second
	if g.maybe(5) {
		g.mingle()
	}
	g.pause(300, 30000)
}

// expireWithExtension sets an expiry on the records. The region that set it may not receive an extension before the
// expiry passes.
func (g *living) lapse() {
	end := g.now + time.Duration(4+g.IntN(4))*time.Second
	setter := g.anywhere()
	g.write(setter, fmt.Sprint("until=", end))
	if g.maybe(1) {
		g.write(g.anywhere(), fmt.Sprint("until=", end+time.Duration(g.IntN(2))*time.Second))
	}
	g.now += 500 * time.Millisecond
	if g.maybe(8) {
		g.add("partition %s", g.one(setter, g.anywhere()))
	}
	g.falsify()
	if g.maybe(7) {
		g.pause(500, 500, 6000)
		g.write(g.anywhere(), g.one("", "if ")+g.one("until=never", "until=9000h", fmt.Sprint("until=", end+20*time.Second)))
	}
	g.look(g.anywhere())
	g.now = max(g.now, end+time.Duration(g.IntN(3000)-500)*time.Millisecond)
	g.outlive()
	g.rectify()
}

// afterExpiry adds writes, reads and possibly a crash after the records have expired.
func (g *living) outlive() {
	for range g.IntN(3) {
		g.write(g.anywhere(), g.one("", "", "if"))
		g.pause(100, 2000)
	}
	if g.maybe(2) {
		g.hurt()
	}
	g.pause(3000, 10000, 40000)
	g.look(g.anywhere())
}

// crashVictim restarts the victim, possibly with empty disks.
func (g *living) hurt() {
	if g.skews || g.maybe(5) {
		g.add("kill %s", g.victim)
	} else {
		g.add("destroy %s", g.victim)
	}
	g.pause(50, 1500)
	g.add("start %s", g.victim)
	g.pause(1500, 8000, 8000)
}

// skewClock skews the clock of a random region if the schedule allows that. resetClocks undoes it.
func (g *living) falsify() {
	if g.skews {
		g.add("skew %s %s", g.anywhere(), g.one("1h", "-1h", "3s", "-3s", "200ms"))
	}
}

func (g *living) rectify() {
	for _, name := range g.regions {
		if g.skews {
			g.add("skew %s 0s", name)
		}
	}
}
