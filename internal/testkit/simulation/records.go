package simulation

import (
	"fmt"
	"time"
)

// randomRegion returns a random region.
func (g *deletionGenerator) randomRegion() string { return g.pick(g.regions...) }

// mixedRequests adds a few deletions, writes and reads of the current records in random regions.
func (g *deletionGenerator) mixedRequests() {
	for range 2 + g.IntN(3) {
		switch at := g.randomRegion(); g.IntN(7) {
		case 0, 1, 2:
			g.deleteRecords(at)
		case 3:
			g.readRecords(at)
		default:
			g.write(at, g.pick("", "", "if"))
		}
		g.pause(5, 50, 300)
	}
}

// deleteRecords schedules deletions of the scenario's records in the given region. In half of the cases it then writes
// them again.
func (g *deletionGenerator) deleteRecords(at string) {
	for _, class := range g.classes {
		g.addRequest(at, class, fmt.Sprintf("delete %s %s", class, g.key))
	}
	if g.chanceInTen(5) {
		g.write(at, "")
	}
}

// readRecords schedules reads of the scenario's records in the given region.
func (g *deletionGenerator) readRecords(at string) {
	for _, class := range g.classes {
		g.addRequest(at, class, fmt.Sprintf("read %s %s", class, g.key))
	}
}

// writeRecords schedules writes to the scenario's records in the given region. It appends options to each request.
func (g *deletionGenerator) write(at, options string) {
	for _, class := range g.classes {
		g.nextID++
		g.addRequest(at, class, g.randomWrite(class)+" "+options)
	}
}

// addRequest schedules a request to the given region. Each pair of region and data class has its own client, so
// consecutive requests may overlap and share a log entry.
func (g *deletionGenerator) addRequest(at, class, words string) {
	g.add("ask %s-%s %s %s", at, class, at, words)
	g.now += time.Duration(g.IntN(3)) * time.Millisecond
}
