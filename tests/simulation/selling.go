package simulation

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// WithStockSales adds writes to stocks to the schedule base, mostly just before or after one of its steps. The amounts are
// small, so that stocks run out and units are transferred between regions.
func WithStockSales(seed uint64, base []Step) []Step {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(seed, 7)), regions: strings.Split(base[0].Words[2], ",")}
	keys := []string{"lamp", "desk"}[:1+g.IntN(2)]
	g.now = base[0].At + time.Second
	for _, key := range keys {
		g.addStep("stock %s add %s %d", g.pick(g.regions...), key, 1+g.IntN(60))
	}
	for range 4 + g.IntN(12) {
		g.now = g.randomTimeNearStep(base)
		g.addStockSales(g.pick(keys...))
	}
	for _, s := range base {
		if at := s.Words[len(s.Words)-1]; s.Words[0] == "copy" && slices.Contains(g.regions, at) { // after each backup, add a sale that a restore would lose
			g.now = s.At + 10*time.Millisecond
			g.addStep("stock %s take %s 1", at, g.pick(keys...))
		}
	}
	return mergeSteps(base, g.steps)
}

// addStockSales adds writes to the stock key in random regions, some of them concurrent.
func (g *scheduleGenerator) addStockSales(key string) {
	for range 1 + g.IntN(5) {
		at := g.pick(g.regions...)
		switch n := g.IntN(40); {
		case n == 0 && g.chanceInTen(5):
			g.addStep("stock %s freeze", at)
		case n < 3:
			g.addStep("stock %s drop %s 0", slices.Min(g.regions), key)
		case n < 8:
			g.addStep("stock %s add %s %d", at, key, 1+g.IntN(12))
		case n < 10:
			g.addStep("when %s donates %s %s", at, g.pick("sever", "partition", "kill"), at)
		default:
			g.addStep("stock %s %s %s %d", at, g.pick("take", "take", "take", "order"), key, 1+g.IntN(1+g.IntN(12)))
		}
		if g.chanceInTen(2) {
			g.pauseRandomly(5, 300)
		}
	}
}
