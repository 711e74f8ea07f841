package simulation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Erasing adds people to a schedule. Its regions write about them at any time, and one of them erases each, often in a hurry: just
// before or after another step.
func Erasing(seed uint64, base []Step) []Step {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 6)), regions: strings.Split(base[0].Words[2], ",")}
	for n := range 1 + g.IntN(3) {
		name := fmt.Sprint("person", n)
		for range 2 + g.IntN(4) {
			g.now = g.near(base)
			g.tell(name)
		}
		g.now = g.near(base)
		g.add("erase %s %s", g.one(g.regions...), name)
		if g.maybe(3) {
			at := g.one(g.regions...)
			g.add("when %s erases %s %s", at, g.one("sever", "partition", "kill"), at)
		}
		for range 1 + g.IntN(5) {
			g.pause(100, 2000, 8000)
			g.tell(name)
		}
	}
	return merged(base, g.steps)
}

// near is a time around one of the steps.
func (g *generator) near(steps []Step) time.Duration {
	return max(0, steps[g.IntN(len(steps))].At+time.Duration(g.IntN(4000)-2000)*time.Millisecond)
}

// merged adds steps to a schedule, after those that found its world.
func merged(base, more []Step) []Step {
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

// tell has regions write about a person, some of them at once.
func (g *generator) tell(name string) {
	for range 1 + g.IntN(3) {
		what := g.one("profile", "profile", "prefs", "prefs", "unset", "counter", "tags", "text", "delete", "cart", "claim", "claim", "release", "batch")
		for range 1 + g.IntN(2) {
			g.add("tell %s %s %s", g.one(g.regions...), name, what)
		}
		g.pause(5, 300)
	}
}
