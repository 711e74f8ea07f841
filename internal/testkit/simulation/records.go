package simulation

import (
	"fmt"
	"time"
)

// randomRegion returns a random region.
func (g *living) anywhere() string { return g.one(g.regions...) }

// mixedRequests adds a few deletions, writes and reads of the current records in random regions.
func (g *living) mingle() {
	for range 2 + g.IntN(3) {
		switch at := g.anywhere(); g.IntN(7) {
		case 0, 1, 2:
			g.refill(at)
		case 3:
			g.look(at)
		default:
			g.write(at, g.one("", "", "if"))
		}
		g.pause(5, 50, 300)
	}
}

// deleteRecords deletes the current records at region at, and in half of the cases writes them again.
func (g *living) refill(at string) {
	for _, class := range g.classes {
		g.ask(at, class, fmt.Sprintf("delete %s %s", class, g.key))
	}
	if g.maybe(5) {
		g.write(at, "")
	}
}

// readRecords reads the current records at region at.
func (g *living) look(at string) {
	for _, class := range g.classes {
		g.ask(at, class, fmt.Sprintf("read %s %s", class, g.key))
	}
}

// write writes the current records at region at. It appends options to each request.
func (g *living) write(at, options string) {
	for _, class := range g.classes {
		g.next++
		g.ask(at, class, g.change(class)+" "+options)
	}
}

// addRequest adds a request from the client dedicated to region at and class. Consecutive requests may be close enough
// to share a log entry.
func (g *living) ask(at, class, words string) {
	g.add("ask %s-%s %s %s", at, class, at, words)
	g.now += time.Duration(g.IntN(3)) * time.Millisecond
}
