package nemesis

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

// planForSeed returns the fault plan for a random seed. The seed also selects a variant:
//
//   - One plan in five uses a single region.
//   - Two in five check garbage collection while a region is down. Half of these also pin keys to one region.
//
// Plans with an older build or a skewed clock get neither variant, because garbage collection then has no time bound.
func planForSeed(seed uint64, world *topology.Topology, other string) plan {
	if seed%5 == 0 && other == "" {
		return generateSingleRegion(seed, world.RegionNames()[0])
	}
	p := generate(seed, world, other)
	if (seed%5 == 2 || seed%5 == 3) && other == "" && !p.hasVerb("skew") {
		return p.withAbsence(world.RegionNames(), seed%5 == 2)
	}
	return p
}

// generate derives a fault plan for the topology world from a random seed. The faults overlap on purpose, because
// single faults at random times find nothing. Past bugs needed a region that lost its disks or was restored while its
// peers were committing, recovering or cut off. Each round therefore starts lasting faults, such as a stalled commit,
// and injects sudden faults during them.
//
// Only one region, the victim, ever loses its disks, so no write with X-Ack: peer may be lost.
//
// The parameter other is the path of another build to which regions are temporarily switched, or "".
func generate(seed uint64, world *topology.Topology, other string) plan {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), regions: world.RegionNames(), linked: world.LinkEndpointNames(), otherBuild: other, busy: map[string]bool{}}
	g.victim = pick(g, g.regions)
	p := plan{
		title: fmt.Sprintf("pangea nemesis -seed %d", seed),
		load:  load{seed: seed, rate: float64(pick(g, []int{40, 100, 200})), keys: uint64(pick(g, []int{3, 12, 60})), mix: defaultMix(), ack: pick(g, []string{"peer", "peer", "local"})},
	}
	if other != "" {
		p.title += " -other " + other
	}
	for range 2 + g.IntN(2) {
		if other != "" {
			upgrade(g)
		}
		if world.Witness != nil && g.IntN(2) == 0 {
			disableWitness(g)
		}
		acts := []func(*generator){(*generator).targetedRound, (*generator).targetedRound, (*generator).randomRound, (*generator).changeMembership}
		if len(g.regions) < 3 {
			acts = acts[:3] // no membership changes: a single remaining region cannot survive the loss of its disks
		}
		pick(g, acts)(g)
	}
	p.steps = g.steps
	p.sort()
	p.load.atomic = 25
	if other == "" { // an older build supports neither stocks (bounded counters) nor the change feed
		p.load.buyers, p.load.watchers = 2, 4
	}
	// Enable deletions only if no fault can legitimately resurrect a record. A restored region may write to a deleted
	// record whose tombstone its peers have already garbage-collected. That can happen if its clock is behind, or if it
	// does not detect the restore.
	if (!p.hasVerb("skew") || len(p.regionsLosingDisks()) == 0) && !p.mayHideRestore(g.regions) {
		p.load.deletions, p.load.expiries, p.load.wide = 20, 20, pick(g, []int{0, 3000})
	}
	return p
}

type generator struct {
	*rand.Rand
	regions    []string
	linked     []string // nodes whose links can fail: the regions, and the witness (tie-breaking voter) if there is one
	otherBuild string   // the path of another build of the region program, or ""
	victim     string   // the only region whose disks may be lost
	now        time.Duration
	busy       map[string]bool // the regions that the current round already kills, pauses or replaces
	steps      []step
}

// targetedRound adds faults that keep most peers from receiving or storing the victim region's writes, each for a
// random duration. During those faults the victim loses its disks, restarts, or has its clock skewed.
func (g *generator) targetedRound() {
	g.busy = map[string]bool{g.victim: true}
	begun := g.now
	if g.IntN(3) > 0 {
		g.addStep(g.randomDuration(0, time.Second), "save %s", g.victim)
	}
	end := begun
	for _, other := range g.regions {
		if other != g.victim && g.IntN(5) > 0 {
			g.now = begun + g.randomDuration(time.Second, 3*time.Second)
			end = max(end, g.impairPeer(other, g.faultDuration()))
		}
	}
	g.now = begun + g.randomDuration(2*time.Second, 5*time.Second)
	g.busy = map[string]bool{}
	end = max(end, pick(g, []func(*generator) time.Duration{loseDisks, loseDisks, loseDisks, loseDisks, restart, skewClock})(g))
	g.now = end + g.randomDuration(0, 3*time.Second)
}

// impairPeer adds a fault that keeps region from receiving or storing the victim region's writes for the duration d. It
// returns the fault's end time.
func (g *generator) impairPeer(region string, d time.Duration) time.Duration {
	switch g.IntN(6) {
	case 0:
		g.addStep(0, "partition %s>%s -mode %s", g.victim, region, pick(g, partitionModes))
		g.addStep(d, "heal %s %s", g.victim, region)
	case 1:
		g.addStep(0, "partition %s %s -mode %s", g.victim, region, pick(g, partitionModes))
		g.addStep(d, "heal %s %s", g.victim, region)
	case 2, 3:
		g.addStep(0, "stall %s -mode write", region)
		g.addStep(d, "heal %s", region)
	case 4:
		g.addStep(0, "stall %s -mode answer", region)
		g.addStep(d, "heal %s", region)
	default:
		part := pick(g, []string{"region-", "postgres-"}) + region
		g.addStep(0, "%s %s", pick(g, []string{"kill", "pause"}), part)
		g.addStep(d, "start %s -now", part)
	}
	return g.now + d
}

// randomRound starts one to three lasting faults in any regions, and injects sudden faults during them.
func (g *generator) randomRound() {
	g.busy = map[string]bool{}
	begun, end := g.now, g.now
	for range 1 + g.IntN(3) {
		g.now = begun + g.randomDuration(0, 1500*time.Millisecond)
		window := pick(g, lastingFaults)
		end = max(end, window(g, g.faultDuration()))
	}
	for range 1 + g.IntN(2) {
		g.now = begun + g.randomDuration(300*time.Millisecond, 4*time.Second)
		strike := pick(g, suddenFaults)
		end = max(end, strike(g))
	}
	// The next round may begin before this one has ended.
	g.now = begun + time.Duration(float64(end-begun)*(0.6+0.6*g.Float64()))
}

// faultDuration returns a random, log-uniform duration from 0.3 s to 12 s. The upper limit exceeds the time for which a
// region waits for an unreachable peer.
func (g *generator) faultDuration() time.Duration {
	const least, most = 0.3, 12.0
	return time.Duration(least * math.Pow(most/least, g.Float64()) * float64(time.Second))
}

func (g *generator) randomDuration(low, high time.Duration) time.Duration {
	return low + time.Duration(g.Int64N(int64(high-low)))
}

func (g *generator) addStep(after time.Duration, format string, words ...any) {
	g.steps = append(g.steps, step{(g.now + after).Round(10 * time.Millisecond), fmt.Sprintf(format, words...)})
}

// reservePart picks one of regions that has no fault in this round yet, and marks it as having one. It returns prefix
// followed by the region's name, such as "postgres-eu", or "" if every region already has a fault.
func (g *generator) reservePart(prefix string, regions ...string) string {
	for _, i := range g.Perm(len(regions)) {
		if part := prefix + regions[i]; !g.busy[regions[i]] {
			g.busy[regions[i]] = true
			return part
		}
	}
	return ""
}

func pick[T any](g *generator, from []T) T { return from[g.IntN(len(from))] }
