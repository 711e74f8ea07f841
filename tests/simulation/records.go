package simulation

import (
	"fmt"
	"time"
)

// randomRegion returns a random region.
func (g *deletionScheduleGenerator) randomRegion() string { return g.pick(g.regions...) }

// addMixedRequests adds a few deletions, writes and reads of the current records in random regions.
func (g *deletionScheduleGenerator) addMixedRequests() {
	for range 2 + g.IntN(3) {
		switch at := g.randomRegion(); g.IntN(7) {
		case 0, 1, 2:
			g.deleteRecords(at)
		case 3:
			g.readRecords(at)
		default:
			g.writeRecords(at, g.pick("", "", "if"))
		}
		g.pauseRandomly(5, 50, 300)
	}
}

// deleteRecords schedules deletions of the scenario's records in the given region. In half of the cases it then writes
// them again.
func (g *deletionScheduleGenerator) deleteRecords(at string) {
	for _, class := range g.recordClasses {
		g.addRequest(at, class, fmt.Sprintf("delete %s %s", class, g.recordKey))
	}
	if g.chanceInTen(5) {
		g.writeRecords(at, "")
	}
}

// readRecords schedules reads of the scenario's records in the given region.
func (g *deletionScheduleGenerator) readRecords(at string) {
	for _, class := range g.recordClasses {
		g.addRequest(at, class, fmt.Sprintf("read %s %s", class, g.recordKey))
	}
}

// writeRecords schedules writes to the scenario's records in the given region. It appends options to each request.
func (g *deletionScheduleGenerator) writeRecords(at, options string) {
	for _, class := range g.recordClasses {
		g.nextID++
		g.addRequest(at, class, g.randomWrite(class)+" "+options)
	}
}

// addRequest schedules a request to the given region. Each pair of region and data class has its own client, so
// consecutive requests may overlap and share a log entry.
func (g *deletionScheduleGenerator) addRequest(at, class, words string) {
	g.addStep("ask %s-%s %s %s", at, class, at, words)
	g.now += time.Duration(g.IntN(3)) * time.Millisecond
}
