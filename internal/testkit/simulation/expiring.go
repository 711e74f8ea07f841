package simulation

import (
	"fmt"
	"strings"
	"time"
)

// raceWithExpiry adds writes and deletions within a round trip of a record's expiry. Some writes repeat that expiry,
// and some set another.
func (g *living) brink() {
	end := g.now + 2*time.Second
	same := fmt.Sprint("until=", end)
	g.write(g.anywhere(), same)
	if g.maybe(3) {
		g.now += 500 * time.Millisecond
		g.separate()
	}
	options := []string{"", same, same}
	if g.maybe(4) {
		options = append(options, "if", "until=never", fmt.Sprint("until=", end+time.Second), "delete")
	}
	for g.now = end - time.Duration(20+g.IntN(100))*time.Millisecond; g.now < end-10*time.Millisecond; g.pause(60) {
		if option := g.one(options...); option == "delete" {
			g.refill(g.anywhere())
		} else {
			g.write(g.anywhere(), option)
		}
	}
	g.now = max(g.now, end+2*time.Millisecond)
	for range 1 + g.IntN(3) {
		g.write(g.anywhere(), g.one("", "", "until=9000h"))
		g.pause(60)
	}
	g.outlive()
}

// rateLimit uses the records as a rate limiter does: each write sets the expiry to the end of the current time window.
func (g *living) windows() {
	length := time.Duration(1+g.IntN(2)) * time.Second
	g.removal = ""
	for range 3 + g.IntN(3) {
		end := g.now.Truncate(length) + length
		switch g.IntN(8) {
		case 0:
			g.separate()
		case 1, 2:
			g.add("heal")
		}
		for ; g.now < end; g.pause(60, 700, 700) {
			if g.maybe(3) {
				g.look(g.anywhere())
			} else {
				g.write(g.anywhere(), fmt.Sprint("until=", end))
			}
		}
	}
	g.now += 300 * time.Millisecond
	g.write(g.anywhere(), "until=9000h")
	g.removal = "remove"
}

// raceWithExpiringDeletion makes a write race with the deletion of records that have an expiry.
func (g *living) survive() {
	end := g.now + 3*time.Second
	g.write(g.anywhere(), fmt.Sprint("until=", end))
	g.now += 500 * time.Millisecond
	g.write(g.victim, g.one("", fmt.Sprint("until=", end)))
	g.refill(g.witness)
	g.pause(1500)
	g.look(g.anywhere())
	g.now = end + time.Second
}

// widen gives the records more rows than one transaction drops.
func (g *living) widen(at string) {
	fields := make([]string, 2*maxDropped+g.IntN(4*maxDropped))
	for i := range fields {
		fields[i] = fmt.Sprint("w", i)
	}
	g.next++
	g.ask(at, "prefs", fmt.Sprintf("patch %s %s v%d", g.key, strings.Join(fields, ","), g.next))
	for i := range maxDropped + 2 {
		g.ask(at, "text", fmt.Sprintf("splice %s 0 0 x", g.key))
		g.ask(at, "tags", fmt.Sprintf("add %s w%d", g.key, i))
	}
	g.pause(100)
}

// maxDropped replaces state.MaxDropped, so that a few dozen fields are a wide record.
const maxDropped = 6
