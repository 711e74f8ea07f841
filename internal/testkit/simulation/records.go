package simulation

import (
	"fmt"
	"time"
)

// anywhere is any region.
func (g *living) anywhere() string { return g.one(g.regions...) }

// mingle is a few deletions, writes and reads of the records, in any regions.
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

// refill has a region delete the records, and maybe write them again.
func (g *living) refill(at string) {
	for _, class := range g.classes {
		g.ask(at, class, fmt.Sprintf("delete %s %s", class, g.key))
	}
	if g.maybe(5) {
		g.write(at, "")
	}
}

// look has a region show the records.
func (g *living) look(at string) {
	for _, class := range g.classes {
		g.ask(at, class, fmt.Sprintf("read %s %s", class, g.key))
	}
}

// write has a region write to the records. Options are the last words of each request.
func (g *living) write(at, options string) {
	for _, class := range g.classes {
		g.next++
		g.ask(at, class, g.change(class)+" "+options)
	}
}

// ask has the client that a region has for a class send a request. Some are so close together that they share an entry.
func (g *living) ask(at, class, words string) {
	g.add("ask %s-%s %s %s", at, class, at, words)
	g.now += time.Duration(g.IntN(3)) * time.Millisecond
}
