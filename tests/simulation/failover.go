package simulation

import (
	"math/rand/v2"
	"strings"
	"time"
)

// WithDatabaseFailovers adds lossless failovers of databases to the schedule base. Some interrupt a commit.
func WithDatabaseFailovers(seed uint64, base []Step) []Step {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 61)), regions: strings.Split(base[0].Words[2], ",")}
	for range 1 + g.IntN(4) {
		g.now = g.randomTimeNearStep(base)
		at := g.pick(g.regions...)
		if g.chanceInTen(6) {
			g.addStep("failover %s", at)
		}
		if g.chanceInTen(6) {
			g.addStep("when %s %s failover %[1]s", at, g.pick("commits", "committed", "votes"))
		}
	}
	return mergeSteps(base, g.steps)
}

// promoteStandby replaces a region's database by one with the same tables and another identity.
func (w *World) promoteStandby(words []string) {
	d := w.machine(words[0]).database
	d.updateAndNotify(func() { d.restartCount++; d.instanceID++ })
}

// failOverDatabase is promoteStandby amid other faults. A region that restarts or is isolated then freezes its stock.
func (w *World) failOverDatabase(words []string) {
	w.stockMayBeFrozen, w.machine(words[0]).stockFrozenAt = true, time.Now()
	w.promoteStandby(words)
}
