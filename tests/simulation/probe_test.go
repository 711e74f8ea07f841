package simulation

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Conditions, ETags, sets, durations and handles in plain batches keep their promises during deletions, partitions,
// restores and snapshots.
func TestSimulation_Probes(t *testing.T) {
	t.Parallel()
	total := map[string]int{}
	for seed := range uint64(6) {
		schedules := []func(uint64) []Step{DeletionSchedule, MixedFaultSchedule, DeletionSchedule, ElectionSchedule}
		steps := WithProbes(seed, schedules[seed%4](seed))
		counts, err := Run(t, seed, steps, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatalf("with seed %d: %v\n%s", seed, err, FormatSchedule(steps))
		}
		for promise, n := range counts {
			total[promise] += n
		}
	}
	for _, promise := range []string{"ETag at a vector", "ETag of a value", "condition", "size and page", "duration", "handle line"} {
		if t.Logf("%s: %d checks", promise, total[promise]); total[promise] == 0 {
			t.Errorf("no checks of %q", promise)
		}
	}
}

// WithProbes adds probes near the steps of the schedule base, and sends half of its claims and releases as lines of
// plain batches.
func WithProbes(seed uint64, base []Step) []Step {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 12)), regions: strings.Split(base[0].Words[2], ",")}
	base = slices.Clone(base)
	for i, s := range base {
		if s.Words[0] == "ask" && (s.Words[3] == "claim" || s.Words[3] == "release") && g.chanceInTen(5) {
			base[i].Words = append(slices.Clone(s.Words), "line")
		}
	}
	for range 8 {
		g.now = g.randomTimeNearStep(base)
		class, at := g.pick("profile", "prefs", "prefs", "tags"), g.pick(g.regions...)
		for range 3 + g.IntN(8) {
			g.addStep("probe %s %s", g.pick(at, g.pick(g.regions...)), g.randomProbe(class))
			if g.chanceInTen(7) {
				g.pauseRandomly(5, 150, 1000)
			}
		}
	}
	return mergeSteps(base, g.steps)
}

func (g *scheduleGenerator) randomProbe(class string) string {
	g.nextID++
	condition := g.pick("", "unchanged", "unchanged")
	switch n := g.IntN(10); {
	case n == 0:
		return "delete " + class + " probed"
	case n == 1:
		return "expire " + class + " probed " + g.pick("for=1s", "for=5s", "for=9000h")
	case class == "profile":
		return fmt.Sprintf("put probed probe%d %s %s", g.nextID, condition, g.pick("", "", "for=2s"))
	case class == "tags":
		return fmt.Sprintf("%s probed t%d", g.pick("add", "add", "add", "remove"), g.IntN(9))
	case n == 2:
		return fmt.Sprintf("patch probed f%d null", g.IntN(3))
	case n == 3: // more fields than a deletion drops at once
		return fmt.Sprintf("patch probed a,b,c,d,e,f,g,h probe%d", g.nextID)
	}
	return fmt.Sprintf("patch probed f%d probe%d %s", g.IntN(3), g.nextID, condition)
}
