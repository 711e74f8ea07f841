package simulation

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// Partitions returns a schedule in which the world splits in two during a change of topology.yaml. Clients claim
// handles on both sides, one region loses its disks, and the world splits again along other lines.
func Parts(seed uint64) []Step {
	g := newVoting(seed, 9, 2, 3, 3, 3, 4, 5)
	for _, name := range g.parties() {
		g.add("configure %s %s", name, strings.Join(g.file, " "))
		g.pause(10)
	}
	g.now += 3000e6
	g.claim(2)
	was := g.parties()
	g.file = slices.Clone(g.file)
	switch kind := g.IntN(5); {
	case kind == 0:
		g.reassign()
	case kind == 1:
		g.toggleWitness()
	default:
		for range 1 + g.IntN(min(2, 6-len(g.regions))) {
			g.admit()
		}
	}
	for _, name := range slices.Backward(g.parties()) { // new regions get the file first
		g.hand(name, "change", slices.Contains(was, name))
		g.pause(10, 50)
	}
	if g.maybe(5) {
		g.pause(2500)
	} else {
		at := g.one(g.regions...)
		g.add("when %s votes partition %s", at, at)
		g.pause(200, 1200)
	}
	lost := g.one(g.regions...)
	for round := range 2 + g.IntN(3) {
		g.divide()
		if round == 0 || g.maybe(3) {
			g.lose(lost)
		}
	}
	g.now += 5000e6
	g.claim(3)
	return g.steps
}

// splitWorld partitions the voters into two random groups, and adds handle requests on both sides.
func (g *voting) divide() {
	one, other := []string{}, []string{}
	for _, name := range g.parties() {
		if g.maybe(5) {
			one = append(one, name)
		} else {
			other = append(other, name)
		}
	}
	g.add("heal")
	for _, a := range one {
		for _, b := range other {
			g.add("partition %s %s", a, b)
		}
	}
	g.pause(300, 3000, 6000)
	for range 6 {
		g.claim(1)
		g.pause(100, 1500)
	}
}

// crash destroys or kills the named region, sometimes destroys the witness too, and restarts them.
func (g *voting) lose(name string) {
	g.add("%s %s", g.one("destroy", "destroy", "destroy", "kill"), name)
	if g.hasWitness() && g.maybe(3) {
		g.replace(region.Witness, "destroy witness")
	}
	g.pause(20, 2000)
	g.add("start %s", name)
}
