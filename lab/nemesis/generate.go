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
func planForSeed(seed uint64, world *topology.Topology, otherBuildPath string) faultPlan {
	if seed%5 == 0 && otherBuildPath == "" {
		return generateSingleRegionPlan(seed, world.RegionNames()[0])
	}
	p := generatePlan(seed, world, otherBuildPath)
	if (seed%5 == 2 || seed%5 == 3) && otherBuildPath == "" && !p.hasCommand("skew") {
		return p.withFinalOutage(world.RegionNames(), seed%5 == 2)
	}
	return p
}

// generatePlan derives a fault plan from a random seed. Faults overlap on purpose, because isolated faults rarely
// expose bugs. If otherBuildPath is set, regions are temporarily switched to that binary.
//
// At most one region loses its disks, so every write that a peer has acknowledged must survive.
func generatePlan(seed uint64, world *topology.Topology, otherBuildPath string) faultPlan {
	g := &planGenerator{Rand: rand.New(rand.NewPCG(seed, 0)), regions: world.RegionNames(), linkEndpoints: world.LinkEndpointNames(), otherBuildPath: otherBuildPath, faultedRegions: map[string]bool{}}
	g.victimRegion = pickRandom(g, g.regions)
	p := faultPlan{
		title: fmt.Sprintf("pangea nemesis -seed %d", seed),
		load:  loadConfig{seed: seed, rate: float64(pickRandom(g, []int{40, 100, 200})), keysPerClass: uint64(pickRandom(g, []int{3, 12, 60})), classMix: defaultClassMix(), ackMode: pickRandom(g, []string{"peer", "peer", "local"})},
	}
	if otherBuildPath != "" {
		p.title += " -other " + otherBuildPath
	}
	for range 2 + g.IntN(2) {
		if otherBuildPath != "" {
			swapRegionBinary(g)
		}
		if world.Witness != nil && g.IntN(2) == 0 {
			disableWitness(g)
		}
		acts := []func(*planGenerator){(*planGenerator).addFaultsAroundVictim, (*planGenerator).addFaultsAroundVictim, (*planGenerator).addRandomFaults, (*planGenerator).changeMembership}
		if len(g.regions) < 3 {
			acts = acts[:3] // omit membership changes, which would leave one region without a replica
		}
		pickRandom(g, acts)(g)
	}
	p.steps = g.steps
	p.sort()
	p.load.atomicBatchPercent = 25
	if otherBuildPath == "" { // an older build supports neither stocks (bounded counters) nor the change feed
		p.load.buyersPerRegion, p.load.feedWatcherCount = 2, 4
	}
	// Omit deletions if a restored region may have a skewed clock or may not notice the restore. Such a region can
	// legitimately resurrect a deleted record once its peers have purged the tombstone.
	if (!p.hasCommand("skew") || len(p.regionsLosingDisks()) == 0) && !p.restoreMayGoUndetected(g.regions) {
		p.load.deletionPercent, p.load.expiryPercent, p.load.maxPrefsFields = 20, 20, pickRandom(g, []int{0, 3000})
	}
	return p
}

type planGenerator struct {
	*rand.Rand
	regions        []string
	linkEndpoints  []string // nodes whose links can fail: the regions, and the witness (tie-breaking voter) if there is one
	otherBuildPath string   // the path of another build of the region program, or ""
	victimRegion   string   // the only region whose disks may be lost
	planTime       time.Duration
	faultedRegions map[string]bool // the regions that the current round already kills, pauses or replaces
	steps          []planStep
}

// addFaultsAroundVictim first keeps most peers from replicating the writes of one region, the victim. Meanwhile the
// victim loses its disks, restarts, or has its clock skewed.
func (g *planGenerator) addFaultsAroundVictim() {
	g.faultedRegions = map[string]bool{g.victimRegion: true}
	begun := g.planTime
	if g.IntN(3) > 0 {
		g.addStep(g.randomDuration(0, time.Second), "save %s", g.victimRegion)
	}
	end := begun
	for _, other := range g.regions {
		if other != g.victimRegion && g.IntN(5) > 0 {
			g.planTime = begun + g.randomDuration(time.Second, 3*time.Second)
			end = max(end, g.impairPeer(other, g.faultDuration()))
		}
	}
	g.planTime = begun + g.randomDuration(2*time.Second, 5*time.Second)
	g.faultedRegions = map[string]bool{}
	end = max(end, pickRandom(g, []func(*planGenerator) time.Duration{loseDisks, loseDisks, loseDisks, loseDisks, restartRegion, skewClock})(g))
	g.planTime = end + g.randomDuration(0, 3*time.Second)
}

// impairPeer adds a fault that keeps region from receiving or storing the victim region's writes for the duration d. It
// returns the fault's end time.
func (g *planGenerator) impairPeer(region string, d time.Duration) time.Duration {
	switch g.IntN(6) {
	case 0:
		g.addStep(0, "partition %s>%s -mode %s", g.victimRegion, region, pickRandom(g, partitionModes))
		g.addStep(d, "heal %s %s", g.victimRegion, region)
	case 1:
		g.addStep(0, "partition %s %s -mode %s", g.victimRegion, region, pickRandom(g, partitionModes))
		g.addStep(d, "heal %s %s", g.victimRegion, region)
	case 2, 3:
		g.addStep(0, "stall %s -mode write", region)
		g.addStep(d, "heal %s", region)
	case 4:
		g.addStep(0, "stall %s -mode answer", region)
		g.addStep(d, "heal %s", region)
	default:
		part := pickRandom(g, []string{"region-", "postgres-"}) + region
		g.addStep(0, "%s %s", pickRandom(g, []string{"kill", "pause"}), part)
		g.addStep(d, "start %s -now", part)
	}
	return g.planTime + d
}

// addRandomFaults starts one to three sustained faults in any regions, and injects one-shot faults during them.
func (g *planGenerator) addRandomFaults() {
	g.faultedRegions = map[string]bool{}
	begun, end := g.planTime, g.planTime
	for range 1 + g.IntN(3) {
		g.planTime = begun + g.randomDuration(0, 1500*time.Millisecond)
		window := pickRandom(g, sustainedFaults)
		end = max(end, window(g, g.faultDuration()))
	}
	for range 1 + g.IntN(2) {
		g.planTime = begun + g.randomDuration(300*time.Millisecond, 4*time.Second)
		strike := pickRandom(g, oneShotFaults)
		end = max(end, strike(g))
	}
	// The next round may begin before this one has ended.
	g.planTime = begun + time.Duration(float64(end-begun)*(0.6+0.6*g.Float64()))
}

// faultDuration returns a random, log-uniform duration from 0.3 s to 12 s. The upper limit exceeds the time for which a
// region waits for an unreachable peer.
func (g *planGenerator) faultDuration() time.Duration {
	const least, most = 0.3, 12.0
	return time.Duration(least * math.Pow(most/least, g.Float64()) * float64(time.Second))
}

func (g *planGenerator) randomDuration(low, high time.Duration) time.Duration {
	return low + time.Duration(g.Int64N(int64(high-low)))
}

func (g *planGenerator) addStep(after time.Duration, format string, words ...any) {
	g.steps = append(g.steps, planStep{(g.planTime + after).Round(10 * time.Millisecond), fmt.Sprintf(format, words...)})
}

// reserveFaultTarget picks one of regions that has no fault in this round yet, and marks it as having one. It returns prefix
// followed by the region's name, such as "postgres-eu", or "" if every region already has a fault.
func (g *planGenerator) reserveFaultTarget(prefix string, regions ...string) string {
	for _, i := range g.Perm(len(regions)) {
		if part := prefix + regions[i]; !g.faultedRegions[regions[i]] {
			g.faultedRegions[regions[i]] = true
			return part
		}
	}
	return ""
}

func pickRandom[T any](g *planGenerator, from []T) T { return from[g.IntN(len(from))] }
