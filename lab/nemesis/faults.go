package nemesis

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// lastingFaults create conditions in which a region may draw a wrong conclusion. Each function adds a fault that lasts
// about d to the plan, and returns its end time.
var windows = []func(g *generator, d time.Duration) time.Duration{
	cut, cut, slowLink, hang, hang, pause, fill,
}

// suddenFaults are injected while lastingFaults are active. Each function returns the end time of its fault.
var strikes = []func(g *generator) time.Duration{
	restart, restart, restartDatabase, lose, lose, lose, jump, flap, router,
}

var modes = []string{"refuse", "blackhole"} // the ways in which a link can fail

// cutLink partitions two regions in one or both directions, or one region from all others.
func cut(g *generator, d time.Duration) time.Duration {
	mode := pick(g, modes)
	i := g.Perm(len(g.linked))
	a, b := g.linked[i[0]], g.linked[i[1]]
	switch g.IntN(3) {
	case 0:
		g.do(0, "partition %s -mode %s", a, mode)
		g.do(d, "heal %s", a)
	case 1:
		g.do(0, "partition %s>%s -mode %s", a, b, mode)
		g.do(d, "heal %s %s", a, b)
	default:
		g.do(0, "partition %s %s -mode %s", a, b, mode)
		g.do(d, "heal %s %s", a, b)
	}
	return g.now + d
}

// flapLink cuts and heals a link repeatedly, so that connections break at arbitrary bytes.
func flap(g *generator) time.Duration {
	i := g.Perm(len(g.linked))
	a, b := g.linked[i[0]], g.linked[i[1]]
	at := time.Duration(0)
	for range 2 + g.IntN(5) {
		g.do(at, "partition %s %s", a, b)
		at += g.between(50*time.Millisecond, 800*time.Millisecond)
		g.do(at, "heal %s %s", a, b)
		at += g.between(50*time.Millisecond, 800*time.Millisecond)
	}
	return g.now + at
}

func slowLink(g *generator, d time.Duration) time.Duration {
	i := g.Perm(len(g.linked))
	a, b := g.linked[i[0]], g.linked[i[1]]
	if g.IntN(2) == 0 {
		g.do(0, "latency %s %s %dms", a, b, 200+g.IntN(1500))
	} else {
		g.do(0, "bandwidth %s %s %dKB/s", a, b, 4+g.IntN(60))
	}
	g.do(d, "heal %s %s", a, b)
	return g.now + d
}

// stallCommits delays the commits of a region's database, or their acknowledgements.
func hang(g *generator, d time.Duration) time.Duration {
	region := g.free("", g.regions...)
	if region == "" {
		return g.now
	}
	g.do(0, "stall %s -mode %s", region, pick(g, []string{"write", "write", "answer", "slow"}))
	g.do(d, "heal %s", region)
	return g.now + d
}

// fillDisk uses up the disk space of a region's database.
func fill(g *generator, d time.Duration) time.Duration {
	region := g.free("", g.regions...)
	if region == "" {
		return g.now
	}
	g.do(0, "fill %s", region)
	g.do(d, "heal %s", region)
	g.do(d, "start %s -now", region) // Postgres exits when it has no space for its WAL
	return g.now + d
}

// pauseProcess suspends the process of a region or of its database.
func pause(g *generator, d time.Duration) time.Duration {
	part := g.free(pick(g, []string{"region-", "postgres-"}), g.regions...)
	if part == "" {
		return g.now
	}
	g.do(0, "pause %s", part)
	g.do(d, "resume %s -now", part)
	return g.now + d
}

func restart(g *generator) time.Duration { return g.kill("region-") }

func restartDatabase(g *generator) time.Duration { return g.kill("postgres-") }

func router(g *generator) time.Duration { return g.kill("router-") }

func (g *generator) kill(kind string) time.Duration {
	part := g.free(kind, g.regions...)
	if part == "" {
		return g.now
	}
	away := g.between(0, 3*time.Second)
	g.do(0, "kill %s", part)
	g.do(away, "start %s -now", part)
	return g.now + away
}

// loseDisks destroys, restores or corrupts the disks of the victim region.
func lose(g *generator) time.Duration {
	if g.free("", g.victim) == "" {
		return g.now
	}
	how := []string{
		"restore %s", "restore %s", "restore %s", "restore %s -machine", "restore %s -machine", "restore %s -machine",
		"harm %s -mode delete", "harm %s -mode cut", "harm %s -mode garble", "harm %s -mode old",
	}
	away := time.Duration(0)
	if g.IntN(3) > 0 {
		g.do(0, pick(g, how), g.victim)
	} else {
		away = g.between(0, 2*time.Second)
		g.do(0, "destroy %s", g.victim)
		g.do(away, "start %s -now", g.victim)
	}
	if g.IntN(2) == 0 {
		return g.disturb(away)
	}
	return g.now + away
}

// interruptRecovery injects more faults while the victim region recovers.
func (g *generator) disturb(after time.Duration) time.Duration {
	g.do(after, "await %s %s -within 3s", g.victim, pick(g, []string{"joins", "salvages", "behind", "unready"}))
	other := g.free("", g.regions...)
	if other == "" {
		other = g.victim
	}
	for range 1 + g.IntN(2) {
		g.do(after, "%s", pick(g, []string{
			"kill region-" + other, "kill postgres-" + other, "stall " + other + " -mode write", "stall " + other + " -mode answer",
			"partition " + other, "partition " + other + " -mode blackhole", "destroy " + g.victim,
		}))
	}
	after += g.length() / 2
	g.do(after, "heal %s", other)
	g.do(after, "start %s -now", other)
	g.do(after, "start %s -now", g.victim)
	return g.now + after
}

// upgrade runs a region with another build for some time.
func upgrade(g *generator) time.Duration {
	region := g.free("", g.regions...)
	if region == "" {
		return g.now
	}
	d := g.length()
	g.do(0, "swap %s %s", region, g.other)
	g.do(d, "swap %s", region)
	return g.now + d
}

// disableWitness partitions, pauses or kills the witness for some time.
func silence(g *generator) {
	after := g.between(0, 4*time.Second)
	end := after + g.length()
	switch g.IntN(3) {
	case 0:
		g.do(after, "partition %s -mode %s", region.Witness, pick(g, modes))
		g.do(end, "heal %s", region.Witness)
	case 1:
		g.do(after, "pause %s", region.Witness)
		g.do(end, "start %s", region.Witness)
	default:
		g.do(after, "kill %s", region.Witness)
		g.do(end, "start %s", region.Witness)
	}
}

// skewClock sets a region's clock forward or back for a random duration.
func jump(g *generator) time.Duration {
	region, d := pick(g, g.regions), g.length()
	by := pick(g, []time.Duration{-time.Hour, -5 * time.Second, -200 * time.Millisecond, 200 * time.Millisecond, 5 * time.Second, time.Hour})
	g.do(0, "skew %s %v", region, by)
	g.do(d, "skew %s 0s", region)
	return g.now + d
}

// changeMembership removes a region from the world and adds it again, usually while another region is impaired.
func (g *generator) reshape() {
	begun, d := g.now, g.between(5*time.Second, 15*time.Second)
	switch region := pick(g, g.regions); g.IntN(4) {
	case 0, 1:
		g.do(0, "world remove %s", region)
		g.do(d, "world add %s", region)
	case 2:
		g.do(0, "world replace %s", g.victim)
	default:
		g.do(0, "destroy %s", g.victim)
		g.do(d/3, "world recover %s", g.victim)
		g.do(d, "world add %s", g.victim)
	}
	g.busy = map[string]bool{g.victim: true}
	if other := g.free("", g.regions...); other != "" && g.IntN(4) > 0 {
		g.now += g.between(0, d)
		d = max(d, g.trouble(other, g.length())-begun)
	}
	g.now = begun + d
}
