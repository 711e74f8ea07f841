package nemesis

import (
	"cmp"
	"time"

	"github.com/pangea-db/pangea/region"
)

// sustainedFaults lists the faults that last a while, such as partitions. Each function adds a fault of about the
// duration d to the plan, and returns its end time.
var sustainedFaults = []func(g *planGenerator, d time.Duration) time.Duration{
	cutLink, cutLink, slowLink, stallCommits, stallCommits, pauseProcess, fillDisk,
}

// oneShotFaults lists the brief faults, such as restarts. Each function adds one to the plan and returns its end time.
var oneShotFaults = []func(g *planGenerator) time.Duration{
	restartRegion, restartRegion, restartDatabase, loseDisks, loseDisks, loseDisks, skewClock, flapLink, restartRouter,
}

var partitionModes = []string{"refuse", "blackhole"} // the ways in which a link can fail

// cutLink partitions two regions in one or both directions, or one region from all others.
func cutLink(g *planGenerator, d time.Duration) time.Duration {
	mode := pickRandom(g, partitionModes)
	i := g.Perm(len(g.linkEndpoints))
	a, b := g.linkEndpoints[i[0]], g.linkEndpoints[i[1]]
	switch g.IntN(3) {
	case 0:
		g.addStep(0, "partition %s -mode %s", a, mode)
		g.addStep(d, "heal %s", a)
	case 1:
		g.addStep(0, "partition %s>%s -mode %s", a, b, mode)
		g.addStep(d, "heal %s %s", a, b)
	default:
		g.addStep(0, "partition %s %s -mode %s", a, b, mode)
		g.addStep(d, "heal %s %s", a, b)
	}
	return g.planTime + d
}

// flapLink cuts and heals a link repeatedly, so that connections break at arbitrary bytes.
func flapLink(g *planGenerator) time.Duration {
	i := g.Perm(len(g.linkEndpoints))
	a, b := g.linkEndpoints[i[0]], g.linkEndpoints[i[1]]
	at := time.Duration(0)
	for range 2 + g.IntN(5) {
		g.addStep(at, "partition %s %s", a, b)
		at += g.randomDuration(50*time.Millisecond, 800*time.Millisecond)
		g.addStep(at, "heal %s %s", a, b)
		at += g.randomDuration(50*time.Millisecond, 800*time.Millisecond)
	}
	return g.planTime + at
}

func slowLink(g *planGenerator, d time.Duration) time.Duration {
	i := g.Perm(len(g.linkEndpoints))
	a, b := g.linkEndpoints[i[0]], g.linkEndpoints[i[1]]
	if g.IntN(2) == 0 {
		g.addStep(0, "latency %s %s %dms", a, b, 200+g.IntN(1500))
	} else {
		g.addStep(0, "bandwidth %s %s %dKB/s", a, b, 4+g.IntN(60))
	}
	g.addStep(d, "heal %s %s", a, b)
	return g.planTime + d
}

// stallCommits delays the commits of a region's database, or their acknowledgements.
func stallCommits(g *planGenerator, d time.Duration) time.Duration {
	region := g.reserveFaultTarget("", g.regions...)
	if region == "" {
		return g.planTime
	}
	g.addStep(0, "stall %s -mode %s", region, pickRandom(g, []string{"write", "write", "answer", "slow"}))
	g.addStep(d, "heal %s", region)
	return g.planTime + d
}

// fillDisk uses up the disk space of a region's database.
func fillDisk(g *planGenerator, d time.Duration) time.Duration {
	region := g.reserveFaultTarget("", g.regions...)
	if region == "" {
		return g.planTime
	}
	g.addStep(0, "fill %s", region)
	g.addStep(d, "heal %s", region)
	g.addStep(d, "start %s -now", region) // restart the region, because Postgres exits when it has no space for its WAL
	return g.planTime + d
}

// pauseProcess suspends the process of a region or of its database.
func pauseProcess(g *planGenerator, d time.Duration) time.Duration {
	part := g.reserveFaultTarget(pickRandom(g, []string{"region-", "postgres-"}), g.regions...)
	if part == "" {
		return g.planTime
	}
	g.addStep(0, "pause %s", part)
	g.addStep(d, "resume %s -now", part)
	return g.planTime + d
}

func restartRegion(g *planGenerator) time.Duration { return g.killAndRestart("region-") }

func restartDatabase(g *planGenerator) time.Duration { return g.killAndRestart("postgres-") }

func restartRouter(g *planGenerator) time.Duration { return g.killAndRestart("router-") }

func (g *planGenerator) killAndRestart(kind string) time.Duration {
	part := g.reserveFaultTarget(kind, g.regions...)
	if part == "" {
		return g.planTime
	}
	away := g.randomDuration(0, 3*time.Second)
	g.addStep(0, "kill %s", part)
	g.addStep(away, "start %s -now", part)
	return g.planTime + away
}

// loseDisks destroys, restores or corrupts the disks of the victim region.
func loseDisks(g *planGenerator) time.Duration {
	if g.reserveFaultTarget("", g.victimRegion) == "" {
		return g.planTime
	}
	how := []string{
		"restore %s", "restore %s", "restore %s", "restore %s -machine", "restore %s -machine", "restore %s -machine",
		"harm %s -mode delete", "harm %s -mode cut", "harm %s -mode garble", "harm %s -mode old",
	}
	away := time.Duration(0)
	if g.IntN(3) > 0 {
		g.addStep(0, pickRandom(g, how), g.victimRegion)
	} else {
		away = g.randomDuration(0, 2*time.Second)
		g.addStep(0, "destroy %s", g.victimRegion)
		g.addStep(away, "start %s -now", g.victimRegion)
	}
	if g.IntN(2) == 0 {
		return g.interruptRecovery(away)
	}
	return g.planTime + away
}

// interruptRecovery injects more faults while the victim region recovers.
func (g *planGenerator) interruptRecovery(after time.Duration) time.Duration {
	g.addStep(after, "await %s %s -within 3s", g.victimRegion, pickRandom(g, []string{"joins", "salvages", "behind", "unready"}))
	other := g.reserveFaultTarget("", g.regions...)
	other = cmp.Or(other, g.victimRegion)
	for range 1 + g.IntN(2) {
		g.addStep(after, "%s", pickRandom(g, []string{
			"kill region-" + other, "kill postgres-" + other, "stall " + other + " -mode write", "stall " + other + " -mode answer",
			"partition " + other, "partition " + other + " -mode blackhole", "destroy " + g.victimRegion,
		}))
	}
	after += g.faultDuration() / 2
	g.addStep(after, "heal %s", other)
	g.addStep(after, "start %s -now", other)
	g.addStep(after, "start %s -now", g.victimRegion)
	return g.planTime + after
}

// swapRegionBinary adds plan steps that switch a random region to another build of the program, and later switch it back.
func swapRegionBinary(g *planGenerator) time.Duration {
	region := g.reserveFaultTarget("", g.regions...)
	if region == "" {
		return g.planTime
	}
	d := g.faultDuration()
	g.addStep(0, "swap %s %s", region, g.otherBuildPath)
	g.addStep(d, "swap %s", region)
	return g.planTime + d
}

// disableWitness adds plan steps that temporarily partition, pause or kill the witness, the tie-breaking voter of a
// two-region cluster.
func disableWitness(g *planGenerator) {
	after := g.randomDuration(0, 4*time.Second)
	end := after + g.faultDuration()
	switch g.IntN(3) {
	case 0:
		g.addStep(after, "partition %s -mode %s", region.Witness, pickRandom(g, partitionModes))
		g.addStep(end, "heal %s", region.Witness)
	case 1:
		g.addStep(after, "pause %s", region.Witness)
		g.addStep(end, "start %s", region.Witness)
	default:
		g.addStep(after, "kill %s", region.Witness)
		g.addStep(end, "start %s", region.Witness)
	}
}

// skewClock sets a region's clock forward or back for a random duration.
func skewClock(g *planGenerator) time.Duration {
	region, d := pickRandom(g, g.regions), g.faultDuration()
	by := pickRandom(g, []time.Duration{-time.Hour, -5 * time.Second, -200 * time.Millisecond, 200 * time.Millisecond, 5 * time.Second, time.Hour})
	g.addStep(0, "skew %s %v", region, by)
	g.addStep(d, "skew %s 0s", region)
	return g.planTime + d
}

// changeMembership removes a region from the world and adds it again, usually while another region is impaired.
func (g *planGenerator) changeMembership() {
	begun, d := g.planTime, g.randomDuration(5*time.Second, 15*time.Second)
	switch region := pickRandom(g, g.regions); g.IntN(4) {
	case 0, 1:
		g.addStep(0, "world remove %s", region)
		g.addStep(d, "world add %s", region)
	case 2:
		g.addStep(0, "world replace %s", g.victimRegion)
	default:
		g.addStep(0, "destroy %s", g.victimRegion)
		g.addStep(d/3, "world recover %s", g.victimRegion)
		g.addStep(d, "world add %s", g.victimRegion)
	}
	g.faultedRegions = map[string]bool{g.victimRegion: true}
	if other := g.reserveFaultTarget("", g.regions...); other != "" && g.IntN(4) > 0 {
		g.planTime += g.randomDuration(0, d)
		d = max(d, g.impairPeer(other, g.faultDuration())-begun)
	}
	g.planTime = begun + d
}
