package simulation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// WithErasures adds writes of personal data and their erasures to the schedule base. Most are placed just before or
// after one of its steps.
func WithErasures(seed uint64, base []Step) []Step {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 6)), regions: strings.Split(base[0].Words[2], ",")}
	for n := range 1 + g.IntN(3) {
		name := fmt.Sprint("person", n)
		for range 2 + g.IntN(4) {
			g.now = g.timeNear(base)
			g.writePerson(name)
		}
		g.now = g.timeNear(base)
		g.add("erase %s %s", g.pick(g.regions...), name)
		if g.chanceInTen(3) {
			at := g.pick(g.regions...)
			g.add("when %s erases %s %s", at, g.pick("sever", "partition", "kill"), at)
		}
		for range 1 + g.IntN(5) {
			g.pause(100, 2000, 8000)
			g.writePerson(name)
		}
	}
	return mergeSteps(base, g.steps)
}

// timeNear returns a random time within two seconds of one of steps.
func (g *generator) timeNear(steps []Step) time.Duration {
	return max(0, steps[g.IntN(len(steps))].At+time.Duration(g.IntN(4000)-2000)*time.Millisecond)
}

// mergeSteps merges additional steps into the schedule base in time order. It delays any that would precede the initial
// "configure" steps, which start the regions.
func mergeSteps(base, more []Step) []Step {
	founded := slices.IndexFunc(base, func(s Step) bool { return s.Words[0] != "configure" })
	if founded < 0 {
		return base
	}
	for i := range more {
		more[i].At = max(more[i].At, base[founded].At)
	}
	steps := slices.Concat(base, more)
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// writePerson adds writes of the named person's data in random regions, some of them concurrent.
func (g *generator) writePerson(name string) {
	for range 1 + g.IntN(3) {
		what := g.pick("profile", "profile", "prefs", "prefs", "unset", "counter", "tags", "text", "delete", "cart", "claim", "claim", "release", "batch")
		for range 1 + g.IntN(2) {
			g.add("tell %s %s %s", g.pick(g.regions...), name, what)
		}
		g.pause(5, 300)
	}
}
