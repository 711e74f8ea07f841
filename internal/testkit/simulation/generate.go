package simulation

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// generator draws schedules that aim where it hurts: a region, the victim, is in touch with one other, the
// witness, or with nobody, and writes. Something happens to it while the witness, or the rest, draws a
// conclusion. Afterwards the regions write to the same keys.
type generator struct {
	*rand.Rand
	now   time.Duration
	steps []Step

	regions []string
	victim  string // the only one whose disks may be lost: a write with X-Ack: peer is on two
	witness string
	file    []string // the words of topology.yaml
	added   string   // a region that topology.yaml has later; "" if there is none
	next    int      // makes values and keys unique
	down    bool     // the victim does not run
	lasts   int      // seconds for which somebody is hindered
	relief  string   // what ends that; "" if it ends by itself
}

// Generate draws the schedule of a seed.
func Generate(seed uint64) []Step {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 1)), regions: []string{"us", "eu", "ap"}}
	if g.IntN(4) == 0 {
		g.regions = append(g.regions, "sa")
	}
	g.Shuffle(len(g.regions), func(i, j int) { g.regions[i], g.regions[j] = g.regions[j], g.regions[i] })
	g.victim, g.witness = g.regions[0], g.regions[1]
	present := g.regions
	if g.maybe(2) {
		g.added = present[len(present)-1]
		present = present[:len(present)-1]
	}
	all := strings.Join(present, ",")
	g.file = []string{all, all, "6", g.one("24h", "24h", "24h", "12s")}
	for _, name := range present {
		g.add("configure %s %s", name, strings.Join(g.file, " "))
		g.pause(10, 5000)
	}
	g.now += time.Second
	g.add("ask 0 %s patch o g v0", g.witness)
	g.writes(2)
	g.now += 300 * time.Millisecond
	g.add("copy %s", g.victim)
	for range 1 + g.IntN(3) {
		g.round()
	}
	return g.steps
}

// add adds a step at the present time.
func (g *generator) add(format string, args ...any) {
	g.steps = append(g.steps, Step{g.now, strings.Fields(fmt.Sprintf(format, args...))})
}

// one returns one of some words.
func (g *generator) one(words ...string) string { return words[g.IntN(len(words))] }

// other is a region beside the victim.
func (g *generator) other() string { return g.regions[1+g.IntN(len(g.regions)-1)] }

// maybe is true n times in ten.
func (g *generator) maybe(n int) bool { return g.IntN(10) < n }

// pause lets time pass: for a message, for some reports, until silence is noticed, or until a region forgets.
func (g *generator) pause(longest ...int) {
	g.now += time.Millisecond * time.Duration(1+g.IntN(longest[g.IntN(len(longest))]))
}

// round has something happen to the victim, while what it wrote is known to the witness only, or on its way
// there.
func (g *generator) round() {
	if g.maybe(1) {
		g.erase()
	}
	key := g.prepare()
	late := g.maybe(5)
	if late {
		g.add("partition %s %s", g.victim, g.one("", "", string(blackhole)))
	} else {
		g.isolate()
	}
	g.pause(20, 200)
	g.contest(key, g.victim, g.regions[len(g.regions)-1])
	g.writes(2)
	g.pause(200, 1500)
	if g.maybe(7) {
		g.trap()
	}
	if late && g.maybe(8) {
		g.add("heal %s %s", g.victim, g.witness)
		g.pause(1500)
	}
	g.writes(2)
	g.pause(50, 300, 1500, 7000)
	g.strike()
	g.pause(50, 1500)
	if g.maybe(8) {
		g.add("heal")
	}
	if g.down && g.maybe(9) {
		g.add("start %s", g.victim)
		g.down = false
	}
	g.pause(1500, 3000, 8000)
	g.writes(4)
	g.duel(1)
	g.pause(300, 3000)
	g.relieve()
}

// prepare writes to keys of which nothing but a contest makes use, and returns their number.
func (g *generator) prepare() int {
	g.next++
	g.add("ask p%d %s patch o f%d v", g.next, g.witness, g.next)
	g.add("ask p%d %s add s t%d", g.next, g.witness, g.next)
	g.now += 300 * time.Millisecond
	return g.next
}

// contest has a region write to these keys, and then another one, which may not know of that, the opposite.
func (g *generator) contest(key int, one, other string) {
	g.add("ask p%d %s patch o f%d w", key, one, key)
	g.add("ask p%d %s add s t%d", key, one, key)
	for handle := range 6 {
		g.add("ask c%d-%d %s claim h%d u%d", key, handle, one, handle, key)
	}
	g.pause(100, 300)
	g.add("ask q%d %s patch o f%d null", key, other, key)
	g.add("ask q%d %s remove s t%d", key, other, key)
}

// writes are up to n requests, most of them to the same keys, at the victim and elsewhere.
func (g *generator) writes(n int) {
	for range 1 + g.IntN(n) {
		at := g.one(g.victim, g.witness, g.other())
		g.next++
		g.add("ask %d %s %s", g.IntN(3), at, g.question())
		g.pause(5, 40)
	}
}
