package nemesis

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

// draw returns the plan of a seed. Of five worlds one has a single region, and two have an absence, one of them with a pin.
// An older build and a wrong clock set no bound on garbage collection, so their worlds have neither.
func draw(seed uint64, world *topology.Topology, other string) plan {
	if seed%5 == 0 && other == "" {
		return generateAlone(seed, world.Names()[0])
	}
	p := generate(seed, world, other)
	if (seed%5 == 2 || seed%5 == 3) && other == "" && !p.has("skew") {
		return p.withAbsence(world.Names(), seed%5 == 2)
	}
	return p
}

// generate makes the plan of a seed for a world. It aims: single faults at random moments find nothing. What
// broke promises was a region that lost its disks, or got older ones, while every other one was committing, coming
// back or cut off. So an act opens windows, such as a commit that hangs, and strikes inside them.
//
// Only one region loses what is on its disks, as often as it may: with X-Ack: peer nothing is lost then.
//
// Other is another build of a region's program, to which some are upgraded and put back; "" if there is none.
func generate(seed uint64, world *topology.Topology, other string) plan {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), regions: world.Names(), linked: world.Linked(), other: other, busy: map[string]bool{}}
	g.victim = pick(g, g.regions)
	p := plan{
		title: fmt.Sprintf("pangea nemesis -seed %d", seed),
		load:  load{seed: seed, rate: float64(pick(g, []int{40, 100, 200})), keys: uint64(pick(g, []int{3, 12, 60})), mix: wholeMix(), ack: pick(g, []string{"peer", "peer", "local"})},
	}
	if other != "" {
		p.title += " -other " + other
	}
	for range 2 + g.IntN(2) {
		if other != "" {
			upgrade(g)
		}
		if world.Witness != nil && g.IntN(2) == 0 {
			silence(g)
		}
		acts := []func(*generator){(*generator).siege, (*generator).siege, (*generator).act, (*generator).reshape}
		if len(g.regions) < 3 {
			acts = acts[:3] // a region that is alone promises nothing about its disks
		}
		pick(g, acts)(g)
	}
	p.steps = g.steps
	p.sort()
	p.load.atomic = 25
	if other == "" { // an older build has no stock and no feed
		p.load.buyers, p.load.watchers = 2, 4
	}
	// A restored region may write against a deletion that the others have garbage-collected, if its clock is behind or it does not detect the restore.
	if (!p.has("skew") || len(p.lost()) == 0) && !p.mayHideRestore(g.regions) {
		p.load.deletions, p.load.expiries, p.load.wide = 20, 20, pick(g, []int{0, 3000})
	}
	return p
}

type generator struct {
	*rand.Rand
	regions []string
	linked  []string // these, and the witness if there is one
	other   string   // build of a region
	victim  string   // whose disks may be lost
	now     time.Duration
	busy    map[string]bool // parts that this act kills, pauses or replaces
	steps   []step
}

// siege has each other region in some trouble when something happens to the victim, and ends each trouble by
// itself.
func (g *generator) siege() {
	g.busy = map[string]bool{g.victim: true}
	begun := g.now
	if g.IntN(3) > 0 {
		g.do(g.between(0, time.Second), "save %s", g.victim)
	}
	end := begun
	for _, other := range g.regions {
		if other != g.victim && g.IntN(5) > 0 {
			g.now = begun + g.between(time.Second, 3*time.Second)
			end = max(end, g.trouble(other, g.length()))
		}
	}
	g.now = begun + g.between(2*time.Second, 5*time.Second)
	g.busy = map[string]bool{}
	end = max(end, pick(g, []func(*generator) time.Duration{lose, lose, lose, lose, restart, jump})(g))
	g.now = end + g.between(0, 3*time.Second)
}

// trouble keeps a region from knowing, or from storing, what the victim writes.
func (g *generator) trouble(region string, d time.Duration) time.Duration {
	switch g.IntN(6) {
	case 0:
		g.do(0, "partition %s>%s -mode %s", g.victim, region, pick(g, modes))
		g.do(d, "heal %s %s", g.victim, region)
	case 1:
		g.do(0, "partition %s %s -mode %s", g.victim, region, pick(g, modes))
		g.do(d, "heal %s %s", g.victim, region)
	case 2, 3:
		g.do(0, "stall %s -mode write", region)
		g.do(d, "heal %s", region)
	case 4:
		g.do(0, "stall %s -mode answer", region)
		g.do(d, "heal %s", region)
	default:
		part := pick(g, []string{"region-", "postgres-"}) + region
		g.do(0, "%s %s", pick(g, []string{"kill", "pause"}), part)
		g.do(d, "start %s -now", part)
	}
	return g.now + d
}

// act opens one to three windows anywhere, strikes inside them, and closes them again.
func (g *generator) act() {
	g.busy = map[string]bool{}
	begun, end := g.now, g.now
	for range 1 + g.IntN(3) {
		g.now = begun + g.between(0, 1500*time.Millisecond)
		window := pick(g, windows)
		end = max(end, window(g, g.length()))
	}
	for range 1 + g.IntN(2) {
		g.now = begun + g.between(300*time.Millisecond, 4*time.Second)
		strike := pick(g, strikes)
		end = max(end, strike(g))
	}
	// The next act may begin before this one has ended.
	g.now = begun + time.Duration(float64(end-begun)*(0.6+0.6*g.Float64()))
}

// length of a window: from a moment to longer than a region waits for a silent one.
func (g *generator) length() time.Duration {
	const least, most = 0.3, 12.0
	return time.Duration(least * math.Pow(most/least, g.Float64()) * float64(time.Second))
}

func (g *generator) between(low, high time.Duration) time.Duration {
	return low + time.Duration(g.Int64N(int64(high-low)))
}

func (g *generator) do(after time.Duration, format string, words ...any) {
	g.steps = append(g.steps, step{(g.now + after).Round(10 * time.Millisecond), fmt.Sprintf(format, words...)})
}

// free takes a part that nothing else is done to in this act; "" if there is none.
func (g *generator) free(prefix string, regions ...string) string {
	for _, i := range g.Perm(len(regions)) {
		if part := prefix + regions[i]; !g.busy[regions[i]] {
			g.busy[regions[i]] = true
			return part
		}
	}
	return ""
}

func pick[T any](g *generator, from []T) T { return from[g.IntN(len(from))] }
