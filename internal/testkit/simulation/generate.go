package simulation

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// scheduleGenerator builds schedules with targeted faults. One region, the victim, writes while it reaches at most one
// peer. A fault then hits the victim while the other regions act on incomplete knowledge. Afterwards all regions write
// to the same keys.
type generator struct {
	*rand.Rand
	now   time.Duration
	steps []Step

	regions       []string
	victim        string // the only region whose disks may be lost, so that writes with X-Ack: peer survive
	partner       string
	topologyArgs  []string // topology.yaml, in the form that topologyOf parses
	regionToAdd   string   // a region that will be added to topology.yaml later, or ""
	nextID        int      // a counter that makes values and keys unique
	victimDown    bool     // whether the victim is stopped
	outageSeconds int      // the length in seconds of the outage that blockStorage began
	repairCommand string   // the command that ends the current storage outage; "" if the outage ends by itself
}

// Generate returns the general-purpose fault schedule of seed.
func Generate(seed uint64) []Step {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 1)), regions: []string{"us", "eu", "ap"}}
	if g.IntN(4) == 0 {
		g.regions = append(g.regions, "sa")
	}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	g.victim, g.partner = g.regions[0], g.regions[1]
	present := g.regions
	if g.chanceInTen(2) {
		g.regionToAdd = present[len(present)-1]
		present = present[:len(present)-1]
	}
	all := strings.Join(present, ",")
	g.topologyArgs = []string{all, all, "6", g.pick("24h", "24h", "24h", "12s")}
	for _, name := range present {
		g.add("configure %s %s", name, strings.Join(g.topologyArgs, " "))
		g.pause(10, 5000)
	}
	g.now += time.Second
	g.add("ask 0 %s patch o g v0", g.partner)
	g.randomRequests(2)
	g.now += 300 * time.Millisecond
	g.add("copy %s", g.victim)
	for range 1 + g.IntN(3) {
		g.round()
	}
	return g.steps
}

// add appends a step at the generator's current time.
func (g *generator) add(format string, args ...any) {
	g.steps = append(g.steps, Step{g.now, strings.Fields(fmt.Sprintf(format, args...))})
}

// pick returns one of words at random.
func (g *generator) pick(words ...string) string { return words[g.IntN(len(words))] }

// randomPeer returns a random region other than the victim.
func (g *generator) randomPeer() string { return g.regions[1+g.IntN(len(g.regions)-1)] }

// chanceInTen returns true with a probability of n/10.
func (g *generator) chanceInTen(n int) bool { return g.IntN(10) < n }

// pause advances the time by a random duration. Its upper bound, in milliseconds, is picked at random from longest.
func (g *generator) pause(longest ...int) {
	g.now += time.Millisecond * time.Duration(1+g.IntN(longest[g.IntN(len(longest))]))
}

// addFaultRound schedules one round of writes, faults and repairs. The main fault hits the victim region while its
// latest writes are known to only one peer, or are still in transit.
func (g *generator) round() {
	if g.chanceInTen(1) {
		g.collectTextGarbage()
	}
	key := g.prepareConflict()
	late := g.chanceInTen(5)
	if late {
		g.add("partition %s %s", g.victim, g.pick("", "", string(blackhole)))
	} else {
		g.isolate()
	}
	g.pause(20, 200)
	g.writeConflict(key, g.victim, g.regions[len(g.regions)-1])
	g.randomRequests(2)
	g.pause(200, 1500)
	if g.chanceInTen(7) {
		g.triggeredFault()
	}
	if late && g.chanceInTen(8) {
		g.add("heal %s %s", g.victim, g.partner)
		g.pause(1500)
	}
	g.randomRequests(2)
	g.pause(50, 300, 1500, 7000)
	g.mainFault()
	g.pause(50, 1500)
	if g.chanceInTen(8) {
		g.add("heal")
	}
	if g.victimDown && g.chanceInTen(9) {
		g.add("start %s", g.victim)
		g.victimDown = false
	}
	g.pause(1500, 3000, 8000)
	g.randomRequests(4)
	g.writeEverywhere(1)
	g.pause(300, 3000)
	g.endOutage()
}

// prepareConflict writes a new field and a new tag for use by writeConflict, and returns the number in their names.
func (g *generator) prepareConflict() int {
	g.nextID++
	g.add("ask p%d %s patch o f%d v", g.nextID, g.partner, g.nextID)
	g.add("ask p%d %s add s t%d", g.nextID, g.partner, g.nextID)
	g.now += 300 * time.Millisecond
	return g.nextID
}

// writeConflict schedules conflicting writes in two regions. The first region sets the field and the tag whose names
// contain the number key, and claims some handles. The second region then removes the field and the tag, possibly
// concurrently.
func (g *generator) writeConflict(key int, one, other string) {
	g.add("ask p%d %s patch o f%d w", key, one, key)
	g.add("ask p%d %s add s t%d", key, one, key)
	for handle := range 6 {
		g.add("ask c%d-%d %s claim h%d u%d", key, handle, one, handle, key)
	}
	g.pause(100, 300)
	g.add("ask q%d %s patch o f%d null", key, other, key)
	g.add("ask q%d %s remove s t%d", key, other, key)
}

// randomRequests adds up to n requests for a few shared keys, at the victim and in other regions.
func (g *generator) randomRequests(n int) {
	for range 1 + g.IntN(n) {
		at := g.pick(g.victim, g.partner, g.randomPeer())
		g.nextID++
		g.add("ask %d %s %s", g.IntN(3), at, g.randomRequest())
		g.pause(5, 40)
	}
}
