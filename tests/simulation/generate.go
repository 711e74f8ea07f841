package simulation

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// scheduleGenerator builds fault schedules around one region, the victim. The victim accepts writes while it reaches at
// most one peer, and then fails. Afterwards all regions write to the same keys.
type scheduleGenerator struct {
	*rand.Rand
	now   time.Duration
	steps []Step

	regions       []string
	victimRegion  string // the only region whose disks may be lost, so that writes with X-Ack: peer survive
	victimsPeer   string
	topologyArgs  []string // topology.yaml, in the form that parseTopologyArgs parses
	regionToAdd   string   // a region that will be added to topology.yaml later, or ""
	nextID        int      // a counter that makes values and keys unique
	victimDown    bool     // whether the victim is stopped
	outageSeconds int      // the length in seconds of the outage that storageOutageCommand began
	repairCommand string   // the command that ends the current storage outage; "" if the outage ends by itself
}

// MixedFaultSchedule returns a random schedule of partitions, crashes, disk losses, restores and topology changes.
func MixedFaultSchedule(seed uint64) []Step {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 1)), regions: []string{"us", "eu", "ap"}}
	if g.IntN(4) == 0 {
		g.regions = append(g.regions, "sa")
	}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	g.victimRegion, g.victimsPeer = g.regions[0], g.regions[1]
	present := g.regions
	if g.chanceInTen(2) {
		g.regionToAdd = present[len(present)-1]
		present = present[:len(present)-1]
	}
	all := strings.Join(present, ",")
	g.topologyArgs = []string{all, all, "6", g.pick("24h", "24h", "24h", "12s")}
	for _, name := range present {
		g.addStep("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pauseRandomly(10, 5000)
	}
	g.now += time.Second
	g.addStep("ask 0 %s patch o g v0", g.victimsPeer)
	g.addRandomRequests(2)
	g.now += 300 * time.Millisecond
	g.addStep("copy %s", g.victimRegion)
	for range 1 + g.IntN(3) {
		g.addFaultRound()
	}
	return g.steps
}

// addStep appends a step at the generator's current time.
func (g *scheduleGenerator) addStep(format string, args ...any) {
	g.steps = append(g.steps, Step{g.now, strings.Fields(fmt.Sprintf(format, args...))})
}

// pick returns one of words at random.
func (g *scheduleGenerator) pick(words ...string) string { return words[g.IntN(len(words))] }

// randomPeer returns a random region other than the victim.
func (g *scheduleGenerator) randomPeer() string { return g.regions[1+g.IntN(len(g.regions)-1)] }

// chanceInTen returns true with a probability of n/10.
func (g *scheduleGenerator) chanceInTen(n int) bool { return g.IntN(10) < n }

// pauseRandomly advances the time by a random duration, up to a limit picked at random from limitsMillis.
func (g *scheduleGenerator) pauseRandomly(limitsMillis ...int) {
	g.now += time.Millisecond * time.Duration(1+g.IntN(limitsMillis[g.IntN(len(limitsMillis))]))
}

// addFaultRound schedules one round of writes, faults and repairs. The main fault hits the victim region while its
// latest writes are known to only one peer, or are still in transit.
func (g *scheduleGenerator) addFaultRound() {
	if g.chanceInTen(1) {
		g.collectTextGarbage()
	}
	key := g.prepareConflict()
	late := g.chanceInTen(5)
	if late {
		g.addStep("partition %s %s", g.victimRegion, g.pick("", "", string(blackhole)))
	} else {
		g.isolateVictim()
	}
	g.pauseRandomly(20, 200)
	g.writeConflict(key, g.victimRegion, g.regions[len(g.regions)-1])
	g.addRandomRequests(2)
	g.pauseRandomly(200, 1500)
	if g.chanceInTen(7) {
		g.addTriggeredFault()
	}
	if late && g.chanceInTen(8) {
		g.addStep("heal %s %s", g.victimRegion, g.victimsPeer)
		g.pauseRandomly(1500)
	}
	g.addRandomRequests(2)
	g.pauseRandomly(50, 300, 1500, 7000)
	g.addRandomMajorFault()
	g.pauseRandomly(50, 1500)
	if g.chanceInTen(8) {
		g.addStep("heal")
	}
	if g.victimDown && g.chanceInTen(9) {
		g.addStep("start %s", g.victimRegion)
		g.victimDown = false
	}
	g.pauseRandomly(1500, 3000, 8000)
	g.addRandomRequests(4)
	g.writeEverywhere(1)
	g.pauseRandomly(300, 3000)
	g.endOutage()
}

// prepareConflict writes a new field and a new tag for use by writeConflict, and returns the number in their names.
func (g *scheduleGenerator) prepareConflict() int {
	g.nextID++
	g.addStep("ask p%d %s patch o f%d v", g.nextID, g.victimsPeer, g.nextID)
	g.addStep("ask p%d %s add s t%d", g.nextID, g.victimsPeer, g.nextID)
	g.now += 300 * time.Millisecond
	return g.nextID
}

// writeConflict schedules conflicting writes in two regions. The first sets a field and a tag, and claims some handles.
// The second removes that field and tag, possibly concurrently.
func (g *scheduleGenerator) writeConflict(key int, firstRegion, secondRegion string) {
	g.addStep("ask p%d %s patch o f%d w", key, firstRegion, key)
	g.addStep("ask p%d %s add s t%d", key, firstRegion, key)
	for handle := range 6 {
		g.addStep("ask c%d-%d %s claim h%d u%d", key, handle, firstRegion, handle, key)
	}
	g.pauseRandomly(100, 300)
	g.addStep("ask q%d %s patch o f%d null", key, secondRegion, key)
	g.addStep("ask q%d %s remove s t%d", key, secondRegion, key)
}

// addRandomRequests adds up to n requests for a few shared keys, at the victim and in other regions.
func (g *scheduleGenerator) addRandomRequests(n int) {
	for range 1 + g.IntN(n) {
		at := g.pick(g.victimRegion, g.victimsPeer, g.randomPeer())
		g.nextID++
		g.addStep("ask %d %s %s", g.IntN(3), at, g.randomRequest())
		g.pauseRandomly(5, 40)
	}
}
