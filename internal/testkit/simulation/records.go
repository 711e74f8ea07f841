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

// deleteRecords deletes the current records at region at, and in half of the cases writes them again.
func (g *deletionGenerator) deleteRecords(at string) {
	for _, class := range g.classes {
		g.addRequest(at, class, fmt.Sprintf("delete %s %s", class, g.key))
	}
	if g.chanceInTen(5) {
		g.write(at, "")
	}
}

// readRecords reads the current records at region at.
func (g *deletionGenerator) readRecords(at string) {
	for _, class := range g.classes {
		g.addRequest(at, class, fmt.Sprintf("read %s %s", class, g.key))
	}
}

// write writes the current records at region at. It appends options to each request.
func (g *deletionGenerator) write(at, options string) {
	for _, class := range g.classes {
		g.nextID++
		g.addRequest(at, class, g.randomWrite(class)+" "+options)
	}
}

// addRequest adds a request from the client dedicated to region at and class. Consecutive requests may be close enough
// to share a log entry.
func (g *deletionGenerator) addRequest(at, class, words string) {
	g.add("ask %s-%s %s %s", at, class, at, words)
	g.now += time.Duration(g.IntN(3)) * time.Millisecond
}
