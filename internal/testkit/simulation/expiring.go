package simulation

import (
	"fmt"
	"strings"
	"time"
)

// raceWithExpiry adds writes and deletions within a round trip of a record's expiry. Some writes repeat that expiry,
// and some set another.
func (g *deletionGenerator) raceWithExpiry() {
	end := g.now + 2*time.Second
	same := fmt.Sprint("until=", end)
	g.write(g.randomRegion(), same)
	if g.chanceInTen(3) {
		g.now += 500 * time.Millisecond
		g.separate()
	}
	options := []string{"", same, same}
	if g.chanceInTen(4) {
		options = append(options, "if", "until=never", fmt.Sprint("until=", end+time.Second), "delete")
	}
	for g.now = end - time.Duration(20+g.IntN(100))*time.Millisecond; g.now < end-10*time.Millisecond; g.pause(60) {
		if option := g.pick(options...); option == "delete" {
			g.deleteRecords(g.randomRegion())
		} else {
			g.write(g.randomRegion(), option)
		}
	}
	g.now = max(g.now, end+2*time.Millisecond)
	for range 1 + g.IntN(3) {
		g.write(g.randomRegion(), g.pick("", "", "until=9000h"))
		g.pause(60)
	}
	g.afterExpiry()
}

// rateLimit uses the records as a rate limiter does: each write sets the expiry to the end of the current time window.
func (g *deletionGenerator) rateLimit() {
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
			if g.chanceInTen(3) {
				g.readRecords(g.randomRegion())
			} else {
				g.write(g.randomRegion(), fmt.Sprint("until=", end))
			}
		}
	}
	g.now += 300 * time.Millisecond
	g.write(g.randomRegion(), "until=9000h")
	g.removal = "remove"
}

// raceWithExpiringDeletion makes a write race with the deletion of records that have an expiry.
func (g *deletionGenerator) raceWithExpiringDeletion() {
	end := g.now + 3*time.Second
	g.write(g.randomRegion(), fmt.Sprint("until=", end))
	g.now += 500 * time.Millisecond
	g.write(g.victim, g.pick("", fmt.Sprint("until=", end)))
	g.deleteRecords(g.partner)
	g.pause(1500)
	g.readRecords(g.randomRegion())
	g.now = end + time.Second
}

// addManyRows adds so many fields, tags and words to the current records that deleting their rows takes several
// transactions.
func (g *deletionGenerator) widen(at string) {
	fields := make([]string, 2*maxDropped+g.IntN(4*maxDropped))
	for i := range fields {
		fields[i] = fmt.Sprint("w", i)
	}
	g.nextID++
	g.addRequest(at, "prefs", fmt.Sprintf("patch %s %s v%d", g.key, strings.Join(fields, ","), g.nextID))
	for i := range maxDropped + 2 {
		g.addRequest(at, "text", fmt.Sprintf("splice %s 0 0 x", g.key))
		g.addRequest(at, "tags", fmt.Sprintf("add %s w%d", g.key, i))
	}
	g.pause(100)
}

// maxRowsDroppedPerTx limits how many rows of deleted records one transaction drops. It is far below the production
// limit, so that deleting a few dozen fields already takes several transactions.
const maxDropped = 6
