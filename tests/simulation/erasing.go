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
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 6)), regions: strings.Split(base[0].Words[2], ",")}
	for n := range 1 + g.IntN(3) {
		name := fmt.Sprint("person", n)
		for range 2 + g.IntN(4) {
			g.now = g.randomTimeNearStep(base)
			g.writePersonalData(name)
		}
		g.now = g.randomTimeNearStep(base)
		g.addStep("erase %s %s", g.pick(g.regions...), name)
		if g.chanceInTen(3) {
			at := g.pick(g.regions...)
			g.addStep("when %s erases %s %s", at, g.pick("sever", "partition", "kill"), at)
		}
		for range 1 + g.IntN(5) {
			g.pauseRandomly(100, 2000, 8000)
			g.writePersonalData(name)
		}
	}
	return mergeSteps(base, g.steps)
}

// randomTimeNearStep returns a random time within two seconds of one of steps.
func (g *scheduleGenerator) randomTimeNearStep(steps []Step) time.Duration {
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

// writePersonalData adds writes of the named person's data in random regions, some of them concurrent.
func (g *scheduleGenerator) writePersonalData(name string) {
	for range 1 + g.IntN(3) {
		what := g.pick("profile", "profile", "prefs", "prefs", "unset", "counter", "tags", "text", "delete", "cart", "claim", "claim", "release", "batch")
		for range 1 + g.IntN(2) {
			g.addStep("tell %s %s %s", g.pick(g.regions...), name, what)
		}
		g.pauseRandomly(5, 300)
	}
}
