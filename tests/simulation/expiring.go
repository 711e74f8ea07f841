package simulation

import (
	"fmt"
	"strings"
	"time"
)

// raceWithExpiry adds writes and deletions within a round trip of a record's expiry. Some writes repeat that expiry,
// and some set another.
func (g *deletionScheduleGenerator) raceWithExpiry() {
	end := g.now + 2*time.Second
	same := fmt.Sprint("until=", end)
	g.writeRecords(g.randomRegion(), same)
	if g.chanceInTen(3) {
		g.now += 500 * time.Millisecond
		g.partitionVictim()
	}
	options := []string{"", same, same}
	if g.chanceInTen(4) {
		options = append(options, "if", "until=never", fmt.Sprint("until=", end+time.Second), "delete")
	}
	for g.now = end - time.Duration(20+g.IntN(100))*time.Millisecond; g.now < end-10*time.Millisecond; g.pauseRandomly(60) {
		if option := g.pick(options...); option == "delete" {
			g.deleteRecords(g.randomRegion())
		} else {
			g.writeRecords(g.randomRegion(), option)
		}
	}
	g.now = max(g.now, end+2*time.Millisecond)
	for range 1 + g.IntN(3) {
		g.writeRecords(g.randomRegion(), g.pick("", "", "until=9000h"))
		g.pauseRandomly(60)
	}
	g.addRequestsAfterExpiry()
}

// addRateLimiterWorkload uses the records as a rate limiter does: each write sets the expiry to the end of the current time window.
func (g *deletionScheduleGenerator) addRateLimiterWorkload() {
	length := time.Duration(1+g.IntN(2)) * time.Second
	g.tagRemovalVerb = ""
	for range 3 + g.IntN(3) {
		end := g.now.Truncate(length) + length
		switch g.IntN(8) {
		case 0:
			g.partitionVictim()
		case 1, 2:
			g.addStep("heal")
		}
		for ; g.now < end; g.pauseRandomly(60, 700, 700) {
			if g.chanceInTen(3) {
				g.readRecords(g.randomRegion())
			} else {
				g.writeRecords(g.randomRegion(), fmt.Sprint("until=", end))
			}
		}
	}
	g.now += 300 * time.Millisecond
	g.writeRecords(g.randomRegion(), "until=9000h")
	g.tagRemovalVerb = "remove"
}

// raceDeletionOfTTLRecords makes a write race with the deletion of records that have an expiry.
func (g *deletionScheduleGenerator) raceDeletionOfTTLRecords() {
	end := g.now + 3*time.Second
	g.writeRecords(g.randomRegion(), fmt.Sprint("until=", end))
	g.now += 500 * time.Millisecond
	g.writeRecords(g.victimRegion, g.pick("", fmt.Sprint("until=", end)))
	g.deleteRecords(g.victimsPeer)
	g.pauseRandomly(1500)
	g.readRecords(g.randomRegion())
	g.now = end + time.Second
}

// growRecordsToManyRows adds so many fields, tags and words to the current records that deleting their rows takes several
// transactions.
func (g *deletionScheduleGenerator) growRecordsToManyRows(at string) {
	fields := make([]string, 2*maxRowsDroppedPerTx+g.IntN(4*maxRowsDroppedPerTx))
	for i := range fields {
		fields[i] = fmt.Sprint("w", i)
	}
	g.nextID++
	g.addRequest(at, "prefs", fmt.Sprintf("patch %s %s v%d", g.recordKey, strings.Join(fields, ","), g.nextID))
	for i := range maxRowsDroppedPerTx + 2 {
		g.addRequest(at, "text", fmt.Sprintf("splice %s 0 0 x", g.recordKey))
		g.addRequest(at, "tags", fmt.Sprintf("add %s w%d", g.recordKey, i))
	}
	g.pauseRandomly(100)
}

// maxRowsDroppedPerTx limits how many rows of deleted records one transaction drops. It is far below the production
// limit, so that deleting a few dozen fields already takes several transactions.
const maxRowsDroppedPerTx = 6
