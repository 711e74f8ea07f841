package simulation

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// Indexes agree with the rows after every commit, whatever is deleted, erased, restored or redefined.
func TestSimulation_Indexes(t *testing.T) {
	t.Parallel()
	total := map[string]int{}
	for seed := range uint64(4) {
		steps := []func(uint64) []Step{DeletionSchedule, MixedFaultSchedule}[seed%2](seed)
		if seed%3 == 0 {
			steps = WithErasures(seed, steps)
		}
		steps = WithIndexes(seed, steps)
		counts, err := Run(t, seed, steps, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatalf("with seed %d: %v\n%s", seed, err, FormatSchedule(steps))
		}
		for promise, n := range counts {
			total[promise] += n
		}
	}
	for _, class := range []string{"profile", "prefs", "counter", "tags"} {
		n := total["index entry of "+class]
		if t.Logf("%s: %d checks of entries", class, n); n == 0 {
			t.Errorf("no index of the class %s has had an entry", class)
		}
	}
}

// WithIndexes gives each region of the schedule base indexes of all classes, and adds, changes or removes some near its
// steps. It also writes profiles that are objects, and prefs with several indexed fields.
func WithIndexes(seed uint64, base []Step) []Step {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 13)), regions: strings.Split(base[0].Words[2], ",")}
	initial := []string{"profile * f", "prefs * f", "prefs * f0 f1", "counter *", "tags *", "profile indexed*1 /o/b:bool /f", "prefs *2 /f0"}
	for _, at := range g.regions {
		for i, definition := range initial {
			g.addStep("index %s i%d %s", at, i, definition)
		}
	}
	for range 8 {
		g.now = g.randomTimeNearStep(base)
		at := g.pick(g.regions...)
		g.addStep("index %s i%d %s", at, g.IntN(8), g.pick("", "profile indexed* n:number f", "prefs * f2", "prefs * g", "tags s*", g.pick(initial...)))
		if g.chanceInTen(2) {
			g.addStep("when %s commits sever %[1]s", at)
		}
		for range 4 {
			g.nextID++
			at, key, expiry := g.pick(g.regions...), g.pick("indexed1", "indexed2"), g.pick("", "", "until="+(g.now+3*time.Second).String())
			switch g.IntN(5) {
			case 0:
				g.addStep("probe %s delete %s %s", at, g.pick("profile", "prefs"), key)
			case 1, 2:
				g.addStep(`probe %s put %s {"f":"i%d","n":%d,"o":{"b":%t}} %s`, at, key, g.nextID, g.IntN(5)-2, g.chanceInTen(5), expiry)
			default:
				g.addStep("probe %s patch %s %s i%d %s", at, key, g.pick("f0", "f1", "a,b,c,d,f,f0,f1,f2"), g.nextID, expiry)
			}
			g.pauseRandomly(5, 500)
		}
	}
	return mergeSteps(base, g.steps)
}
